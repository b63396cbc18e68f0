//! The Maintenance service, and the health check.

use etcd::relay::Call;
use etcd::store::{Alarm, AlarmKind, Keys, Range, Request, ResponseBody};
use tonic::Status;

use crate::link::Caller;
use crate::members::{member_id, response_header, server_of};
use crate::proto::maintenance::{
    ALARM_ACTIVATE, ALARM_CORRUPT, ALARM_DEACTIVATE, ALARM_GET, ALARM_NO_SPACE, ALARM_NONE, AlarmMember, AlarmRequest,
    AlarmResponse, MoveLeaderRequest, StatusResponse,
};
use crate::proto::{Empty, HeaderResponse};
use crate::{VERSION, errors};

pub async fn alarm(caller: &Caller, request: AlarmRequest) -> Result<AlarmResponse, Status> {
    let kind = match request.alarm {
        ALARM_NONE => None,
        ALARM_NO_SPACE => Some(AlarmKind::NoSpace),
        ALARM_CORRUPT => Some(AlarmKind::Corrupt),
        other => return Err(Status::invalid_argument(format!("unknown alarm type {other}"))),
    };
    let member = Some(server_of(request.member_id)).filter(|server| caller.link.cluster.members().contains(server));
    let call = match (request.action, kind) {
        (ALARM_ACTIVATE, Some(kind)) => Request::AlarmRaise(Alarm { member, kind }),
        (ALARM_DEACTIVATE, Some(kind)) => Request::AlarmClear(Alarm { member, kind }),
        (ALARM_GET | ALARM_ACTIVATE | ALARM_DEACTIVATE, _) => Request::AlarmList,
        (other, _) => return Err(Status::invalid_argument(format!("unknown alarm action {other}"))),
    };
    let (header, ResponseBody::Alarms(mut alarms)) = caller.request(call).await? else {
        return Err(errors::unexpected_response());
    };
    // Without a type, a query matches every alarm and a change matches none.
    alarms.retain(|alarm| kind.map_or(request.action == ALARM_GET, |kind| alarm.kind == kind));
    Ok(AlarmResponse { header: response_header(header), alarms: alarms.iter().map(alarm_member).collect() })
}

fn alarm_member(alarm: &Alarm) -> AlarmMember {
    let kind = match alarm.kind {
        AlarmKind::NoSpace => ALARM_NO_SPACE,
        AlarmKind::Corrupt => ALARM_CORRUPT,
    };
    AlarmMember { member_id: alarm.member.map_or(0, member_id), alarm: kind }
}

fn alarm_name(alarm: &Alarm) -> &'static str {
    match alarm.kind {
        AlarmKind::NoSpace => "NOSPACE",
        AlarmKind::Corrupt => "CORRUPT",
    }
}

/// An alarm in protobuf's text format, as `Status` lists it.
fn alarm_text(alarm: &Alarm) -> String {
    let member = alarm.member.map(|server| format!("memberID:{} ", member_id(server)));
    format!("{}alarm:{} ", member.unwrap_or_default(), alarm_name(alarm))
}

pub async fn status(caller: &Caller, _: Empty) -> Result<StatusResponse, Status> {
    let (header, ResponseBody::Status(status)) = caller.request(Request::Status).await? else {
        return Err(errors::unexpected_response());
    };
    let no_leader = status.leader.is_none().then(|| etcd::errors::NO_LEADER.to_owned());
    Ok(StatusResponse {
        header: response_header(header),
        version: VERSION.to_owned(),
        db_size: status.db_size as i64,
        leader: status.leader.map_or(0, member_id),
        raft_index: status.committed,
        raft_term: status.term.into(),
        raft_applied_index: status.applied,
        errors: no_leader.into_iter().chain(status.alarms.iter().map(alarm_text)).collect(),
        db_size_in_use: status.db_size_in_use as i64,
        is_learner: status.is_learner,
        storage_version: VERSION.to_owned(),
        db_size_quota: caller.link.cluster.settings().number("quota") as i64,
        downgrade_info: Some(Empty {}),
    })
}

/// Like etcd's, the response has no header.
pub async fn defragment(caller: &Caller, _: Empty) -> Result<HeaderResponse, Status> {
    caller.request(Request::Defragment).await.map(|_| HeaderResponse::default())
}

/// Like etcd's, the response has no header.
pub async fn move_leader(caller: &Caller, request: MoveLeaderRequest) -> Result<HeaderResponse, Status> {
    caller.call(Call::MoveLeader(server_of(request.target_id))).await.map(|_| HeaderResponse::default())
}

/// Runs the checks of `/health`: no alarm, a leader, and a read. `query` is the URL's query string.
///
/// # Errors
/// The reason for which the member is unhealthy.
pub async fn check_health(caller: &Caller, query: &str) -> Result<(), String> {
    let has_parameter = |parameter: &str| query.split('&').any(|given| given == parameter);
    let is_serializable = has_parameter("serializable=true");
    let range_error = |error: Status| format!("RANGE ERROR:{}", error.message());
    if let (_, ResponseBody::Status(status)) = caller.request(Request::Status).await.map_err(range_error)? {
        let mut alarms = status.alarms.iter().map(alarm_name);
        if let Some(name) = alarms.find(|name| !has_parameter(&format!("exclude={name}"))) {
            return Err(format!("ALARM {name}"));
        }
        if status.leader.is_none() && !is_serializable {
            return Err("RAFT NO LEADER".to_owned());
        }
    }
    let read = Range { keys: Keys::exact("health"), is_serializable, ..Range::default() };
    caller.request(Request::range(read)).await.map(drop).map_err(range_error)
}
