//! The messages of the Cluster service.

use super::ResponseHeader;

messages! {
    Member {
        1 id "ID": u64 [uint64],
        2 name: String [string],
        3 peer_urls "peerURLs": Vec<String> [string, repeated],
        4 client_urls "clientURLs": Vec<String> [string, repeated],
        5 is_learner "isLearner": bool [bool],
    }

    /// `MemberRemoveRequest` and `MemberPromoteRequest`.
    MemberId {
        1 id "ID": u64 [uint64],
    }

    MemberListRequest {
        1 linearizable: bool [bool],
    }

    MemberAddRequest {
        1 peer_urls "peerURLs": Vec<String> [string, repeated],
        2 is_learner "isLearner": bool [bool],
    }

    MemberAddResponse {
        1 header: Option<ResponseHeader> [message, optional],
        2 member: Option<Member> [message, optional],
        3 members: Vec<Member> [message, repeated],
    }

    MemberUpdateRequest {
        1 id "ID": u64 [uint64],
        2 peer_urls "peerURLs": Vec<String> [string, repeated],
    }

    /// The response to `MemberList`, `MemberRemove`, `MemberUpdate` and `MemberPromote`.
    MembersResponse {
        1 header: Option<ResponseHeader> [message, optional],
        2 members: Vec<Member> [message, repeated],
    }
}
