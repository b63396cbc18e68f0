//! ZooKeeper's client protocol, for a live cluster.
