//! The RPCs: their names, and the dispatch from encoded requests to their handlers.

pub mod auth;
pub mod cluster;
mod concurrency;
pub mod election;
pub mod kv;
pub mod lease;
mod lock;
pub mod maintenance;
pub mod watch;
pub mod watches;

use futures_util::stream::BoxStream;
use prost::Message;
use prost::bytes::Bytes;
use tonic::Status;

use self::auth::Auth;
use crate::json::Field;
use crate::link::Caller;

/// The encoded messages of one direction of an RPC. An error is the last item.
pub type Messages = BoxStream<'static, Result<Bytes, Status>>;

/// The encoding of messages.
#[derive(Clone, Copy)]
pub enum Format {
    Protobuf,
    Json,
}

impl Format {
    pub fn decode<T: Message + Field + Default>(self, bytes: Bytes) -> Result<T, Status> {
        match self {
            Format::Protobuf => T::decode(bytes)
                .map_err(|error| Status::internal(format!("grpc: error unmarshalling request: {error}"))),
            Format::Json => T::read(&parse_json(&bytes)?, &[]).map_err(Status::invalid_argument),
        }
    }

    pub fn encode<T: Message + Field>(self, message: &T) -> Bytes {
        match self {
            Format::Protobuf => message.encode_to_vec().into(),
            Format::Json => {
                let mut text = String::new();
                message.write(&[], &mut text);
                text.into()
            }
        }
    }
}

fn parse_json(bytes: &[u8]) -> Result<serde_json::Value, Status> {
    serde_json::from_slice(bytes).map_err(|error| Status::invalid_argument(error.to_string()))
}

/// An RPC.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Method {
    Unary(Unary),
    Watch,
    LeaseKeepAlive,
    Observe,
}

/// An RPC with one request and one response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unary {
    Range,
    Put,
    DeleteRange,
    Txn,
    Compact,
    LeaseGrant,
    LeaseRevoke,
    LeaseTimeToLive,
    LeaseLeases,
    MemberAdd,
    MemberRemove,
    MemberUpdate,
    MemberList,
    MemberPromote,
    Alarm,
    Status,
    Defragment,
    MoveLeader,
    Lock,
    Unlock,
    Campaign,
    Proclaim,
    Leader,
    Resign,
    Auth(Auth),
}

/// Each method with its gRPC path after `/`, and its gateway path after `/v3/`.
const METHODS: &[(Method, &str, &str)] = &[
    (Method::Unary(Unary::Range), "etcdserverpb.KV/Range", "kv/range"),
    (Method::Unary(Unary::Put), "etcdserverpb.KV/Put", "kv/put"),
    (Method::Unary(Unary::DeleteRange), "etcdserverpb.KV/DeleteRange", "kv/deleterange"),
    (Method::Unary(Unary::Txn), "etcdserverpb.KV/Txn", "kv/txn"),
    (Method::Unary(Unary::Compact), "etcdserverpb.KV/Compact", "kv/compaction"),
    (Method::Watch, "etcdserverpb.Watch/Watch", "watch"),
    (Method::Unary(Unary::LeaseGrant), "etcdserverpb.Lease/LeaseGrant", "lease/grant"),
    (Method::Unary(Unary::LeaseRevoke), "etcdserverpb.Lease/LeaseRevoke", "lease/revoke"),
    (Method::Unary(Unary::LeaseRevoke), "etcdserverpb.Lease/LeaseRevoke", "kv/lease/revoke"),
    (Method::LeaseKeepAlive, "etcdserverpb.Lease/LeaseKeepAlive", "lease/keepalive"),
    (Method::Unary(Unary::LeaseTimeToLive), "etcdserverpb.Lease/LeaseTimeToLive", "lease/timetolive"),
    (Method::Unary(Unary::LeaseTimeToLive), "etcdserverpb.Lease/LeaseTimeToLive", "kv/lease/timetolive"),
    (Method::Unary(Unary::LeaseLeases), "etcdserverpb.Lease/LeaseLeases", "lease/leases"),
    (Method::Unary(Unary::LeaseLeases), "etcdserverpb.Lease/LeaseLeases", "kv/lease/leases"),
    (Method::Unary(Unary::MemberAdd), "etcdserverpb.Cluster/MemberAdd", "cluster/member/add"),
    (Method::Unary(Unary::MemberRemove), "etcdserverpb.Cluster/MemberRemove", "cluster/member/remove"),
    (Method::Unary(Unary::MemberUpdate), "etcdserverpb.Cluster/MemberUpdate", "cluster/member/update"),
    (Method::Unary(Unary::MemberList), "etcdserverpb.Cluster/MemberList", "cluster/member/list"),
    (Method::Unary(Unary::MemberPromote), "etcdserverpb.Cluster/MemberPromote", "cluster/member/promote"),
    (Method::Unary(Unary::Alarm), "etcdserverpb.Maintenance/Alarm", "maintenance/alarm"),
    (Method::Unary(Unary::Status), "etcdserverpb.Maintenance/Status", "maintenance/status"),
    (Method::Unary(Unary::Defragment), "etcdserverpb.Maintenance/Defragment", "maintenance/defragment"),
    (Method::Unary(Unary::MoveLeader), "etcdserverpb.Maintenance/MoveLeader", "maintenance/transfer-leadership"),
    (Method::Unary(Unary::Lock), "v3lockpb.Lock/Lock", "lock/lock"),
    (Method::Unary(Unary::Unlock), "v3lockpb.Lock/Unlock", "lock/unlock"),
    (Method::Unary(Unary::Campaign), "v3electionpb.Election/Campaign", "election/campaign"),
    (Method::Unary(Unary::Proclaim), "v3electionpb.Election/Proclaim", "election/proclaim"),
    (Method::Unary(Unary::Leader), "v3electionpb.Election/Leader", "election/leader"),
    (Method::Unary(Unary::Resign), "v3electionpb.Election/Resign", "election/resign"),
    (Method::Observe, "v3electionpb.Election/Observe", "election/observe"),
    (Method::Unary(Unary::Auth(Auth::Enable)), "etcdserverpb.Auth/AuthEnable", "auth/enable"),
    (Method::Unary(Unary::Auth(Auth::Disable)), "etcdserverpb.Auth/AuthDisable", "auth/disable"),
    (Method::Unary(Unary::Auth(Auth::Status)), "etcdserverpb.Auth/AuthStatus", "auth/status"),
    (Method::Unary(Unary::Auth(Auth::Authenticate)), "etcdserverpb.Auth/Authenticate", "auth/authenticate"),
    (Method::Unary(Unary::Auth(Auth::UserAdd)), "etcdserverpb.Auth/UserAdd", "auth/user/add"),
    (Method::Unary(Unary::Auth(Auth::UserGet)), "etcdserverpb.Auth/UserGet", "auth/user/get"),
    (Method::Unary(Unary::Auth(Auth::UserList)), "etcdserverpb.Auth/UserList", "auth/user/list"),
    (Method::Unary(Unary::Auth(Auth::UserDelete)), "etcdserverpb.Auth/UserDelete", "auth/user/delete"),
    (
        Method::Unary(Unary::Auth(Auth::UserChangePassword)),
        "etcdserverpb.Auth/UserChangePassword",
        "auth/user/changepw",
    ),
    (Method::Unary(Unary::Auth(Auth::UserGrantRole)), "etcdserverpb.Auth/UserGrantRole", "auth/user/grant"),
    (Method::Unary(Unary::Auth(Auth::UserRevokeRole)), "etcdserverpb.Auth/UserRevokeRole", "auth/user/revoke"),
    (Method::Unary(Unary::Auth(Auth::RoleAdd)), "etcdserverpb.Auth/RoleAdd", "auth/role/add"),
    (Method::Unary(Unary::Auth(Auth::RoleGet)), "etcdserverpb.Auth/RoleGet", "auth/role/get"),
    (Method::Unary(Unary::Auth(Auth::RoleList)), "etcdserverpb.Auth/RoleList", "auth/role/list"),
    (Method::Unary(Unary::Auth(Auth::RoleDelete)), "etcdserverpb.Auth/RoleDelete", "auth/role/delete"),
    (Method::Unary(Unary::Auth(Auth::RoleGrantPermission)), "etcdserverpb.Auth/RoleGrantPermission", "auth/role/grant"),
    (
        Method::Unary(Unary::Auth(Auth::RoleRevokePermission)),
        "etcdserverpb.Auth/RoleRevokePermission",
        "auth/role/revoke",
    ),
];

impl Method {
    /// Finds the method of a path such as `/etcdserverpb.KV/Put`.
    pub fn from_grpc_path(path: &str) -> Option<Method> {
        let name = path.strip_prefix('/')?;
        METHODS.iter().find(|(_, known, _)| *known == name).map(|(method, ..)| *method)
    }

    /// Finds the method of a gateway path without its version, such as `kv/put`.
    pub fn from_gateway_path(path: &str) -> Option<Method> {
        METHODS.iter().find(|(.., known)| *known == path).map(|(method, ..)| *method)
    }
}

/// Serves a unary RPC.
pub async fn call(method: Unary, caller: &Caller, format: Format, request: Bytes) -> Result<Bytes, Status> {
    let _permit = caller.link.admit(request.len())?;
    macro_rules! handle {
        ($handler:path) => {
            format.encode(&$handler(caller, format.decode(request)?).await?)
        };
    }
    Ok(match method {
        Unary::Range => handle!(kv::range),
        Unary::Put => handle!(kv::put),
        Unary::DeleteRange => handle!(kv::delete_range),
        Unary::Txn => handle!(kv::txn),
        Unary::Compact => handle!(kv::compact),
        Unary::LeaseGrant => handle!(lease::grant),
        Unary::LeaseRevoke => handle!(lease::revoke),
        Unary::LeaseTimeToLive => handle!(lease::time_to_live),
        Unary::LeaseLeases => handle!(lease::leases),
        Unary::MemberAdd => handle!(cluster::add),
        Unary::MemberRemove => handle!(cluster::remove),
        Unary::MemberUpdate => handle!(cluster::update),
        Unary::MemberList => handle!(cluster::list),
        Unary::MemberPromote => handle!(cluster::promote),
        Unary::Alarm => handle!(maintenance::alarm),
        Unary::Status => handle!(maintenance::status),
        Unary::Defragment => handle!(maintenance::defragment),
        Unary::MoveLeader => handle!(maintenance::move_leader),
        Unary::Lock => handle!(lock::lock),
        Unary::Unlock => handle!(lock::unlock),
        Unary::Campaign => handle!(election::campaign),
        Unary::Proclaim => handle!(election::proclaim),
        Unary::Leader => handle!(election::leader),
        Unary::Resign => handle!(election::resign),
        Unary::Auth(method) => auth::call(method, caller, format, request).await?,
    })
}
