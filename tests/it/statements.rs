//! What the page says about a run is true of that run.
