//! The background workload and the pace of a cluster that is left running.
