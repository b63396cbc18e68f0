//! etcd's v3 API, over gRPC and the JSON gateway, for a live cluster.
