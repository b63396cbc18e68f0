//! The messages of the Maintenance service.

use super::{Empty, ResponseHeader};
use crate::json::Names;

const ALARM_ACTIONS: Names = &["GET", "ACTIVATE", "DEACTIVATE"];
pub const ALARM_GET: i32 = 0;
pub const ALARM_ACTIVATE: i32 = 1;
pub const ALARM_DEACTIVATE: i32 = 2;

const ALARM_TYPES: Names = &["NONE", "NOSPACE", "CORRUPT"];
pub const ALARM_NONE: i32 = 0;
pub const ALARM_NO_SPACE: i32 = 1;
pub const ALARM_CORRUPT: i32 = 2;

messages! {
    AlarmRequest {
        1 action: i32 [int32] in ALARM_ACTIONS,
        2 member_id "memberID": u64 [uint64],
        3 alarm: i32 [int32] in ALARM_TYPES,
    }

    AlarmMember {
        1 member_id "memberID": u64 [uint64],
        2 alarm: i32 [int32] in ALARM_TYPES,
    }

    AlarmResponse {
        1 header: Option<ResponseHeader> [message, optional],
        2 alarms: Vec<AlarmMember> [message, repeated],
    }

    MoveLeaderRequest {
        1 target_id "targetID": u64 [uint64],
    }

    StatusResponse {
        1 header: Option<ResponseHeader> [message, optional],
        2 version: String [string],
        3 db_size "dbSize": i64 [int64],
        4 leader: u64 [uint64],
        5 raft_index "raftIndex": u64 [uint64],
        6 raft_term "raftTerm": u64 [uint64],
        7 raft_applied_index "raftAppliedIndex": u64 [uint64],
        8 errors: Vec<String> [string, repeated],
        9 db_size_in_use "dbSizeInUse": i64 [int64],
        10 is_learner "isLearner": bool [bool],
        11 storage_version "storageVersion": String [string],
        12 db_size_quota "dbSizeQuota": i64 [int64],
        13 downgrade_info "downgradeInfo": Option<Empty> [message, optional],
    }
}
