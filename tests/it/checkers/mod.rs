//! Judges held to brute force, to recordings with known verdicts, and to bad input.

mod anomalies;
mod draw;
mod growing;
mod hard;
mod input;
mod input_files;
mod oracle;
mod samples;
mod small;
mod spellings;
