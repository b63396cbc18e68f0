//! The messages of the Lease service.

use super::ResponseHeader;

messages! {
    /// `LeaseRevokeRequest`, `LeaseKeepAliveRequest` and `LeaseStatus`.
    LeaseId {
        1 id "ID": i64 [int64],
    }

    LeaseGrantRequest {
        1 ttl "TTL": i64 [int64],
        2 id "ID": i64 [int64],
    }

    /// `LeaseGrantResponse` and `LeaseKeepAliveResponse`.
    LeaseResponse {
        1 header: Option<ResponseHeader> [message, optional],
        2 id "ID": i64 [int64],
        3 ttl "TTL": i64 [int64],
    }

    LeaseTimeToLiveRequest {
        1 id "ID": i64 [int64],
        2 keys: bool [bool],
    }

    LeaseTimeToLiveResponse {
        1 header: Option<ResponseHeader> [message, optional],
        2 id "ID": i64 [int64],
        3 ttl "TTL": i64 [int64],
        4 granted_ttl "grantedTTL": i64 [int64],
        5 keys: Vec<Vec<u8>> [bytes = "vec", repeated],
    }

    LeaseLeasesResponse {
        1 header: Option<ResponseHeader> [message, optional],
        2 leases: Vec<LeaseId> [message, repeated],
    }
}
