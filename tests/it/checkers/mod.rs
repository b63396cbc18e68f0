//! Tests the checkers against brute force, against histories with known verdicts, and with invalid input.

mod anomalies;
mod arbitrary;
mod hard;
mod incremental;
mod input;
mod input_files;
mod oracle;
mod samples;
mod small;
mod spellings;
