//! The messages of the Lock and Election services (`v3lockpb`, `v3electionpb`).

use super::ResponseHeader;
use super::kv::KeyValue;

messages! {
    LockRequest {
        1 name: Vec<u8> [bytes = "vec"],
        2 lease: i64 [int64],
    }

    LockResponse {
        1 header: Option<ResponseHeader> [message, optional],
        2 key: Vec<u8> [bytes = "vec"],
    }

    UnlockRequest {
        1 key: Vec<u8> [bytes = "vec"],
    }

    CampaignRequest {
        1 name: Vec<u8> [bytes = "vec"],
        2 lease: i64 [int64],
        3 value: Vec<u8> [bytes = "vec"],
    }

    CampaignResponse {
        1 header: Option<ResponseHeader> [message, optional],
        2 leader: Option<LeaderKey> [message, optional],
    }

    /// `rev` is the key's create revision.
    LeaderKey {
        1 name: Vec<u8> [bytes = "vec"],
        2 key: Vec<u8> [bytes = "vec"],
        3 rev: i64 [int64],
        4 lease: i64 [int64],
    }

    LeaderRequest {
        1 name: Vec<u8> [bytes = "vec"],
    }

    LeaderResponse {
        1 header: Option<ResponseHeader> [message, optional],
        2 kv: Option<KeyValue> [message, optional],
    }

    ProclaimRequest {
        1 leader: Option<LeaderKey> [message, optional],
        2 value: Vec<u8> [bytes = "vec"],
    }

    ResignRequest {
        1 leader: Option<LeaderKey> [message, optional],
    }
}
