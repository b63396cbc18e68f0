//! Runs a simulated cluster in wall-clock time, for real clients.
