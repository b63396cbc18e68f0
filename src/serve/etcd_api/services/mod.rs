//! The RPCs: their names, and the dispatch from encoded requests to their handlers.

pub mod cluster;
pub mod kv;
pub mod lease;
pub mod maintenance;
pub mod watch;
pub mod watches;

use futures_util::stream::BoxStream;
use prost::Message;
use prost::bytes::Bytes;
use tonic::Status;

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
}

/// Each method with its gRPC path after `/etcdserverpb.`, and its gateway path after `/v3/`.
const METHODS: &[(Method, &str, &str)] = &[
    (Method::Unary(Unary::Range), "KV/Range", "kv/range"),
    (Method::Unary(Unary::Put), "KV/Put", "kv/put"),
    (Method::Unary(Unary::DeleteRange), "KV/DeleteRange", "kv/deleterange"),
    (Method::Unary(Unary::Txn), "KV/Txn", "kv/txn"),
    (Method::Unary(Unary::Compact), "KV/Compact", "kv/compaction"),
    (Method::Watch, "Watch/Watch", "watch"),
    (Method::Unary(Unary::LeaseGrant), "Lease/LeaseGrant", "lease/grant"),
    (Method::Unary(Unary::LeaseRevoke), "Lease/LeaseRevoke", "lease/revoke"),
    (Method::Unary(Unary::LeaseRevoke), "Lease/LeaseRevoke", "kv/lease/revoke"),
    (Method::LeaseKeepAlive, "Lease/LeaseKeepAlive", "lease/keepalive"),
    (Method::Unary(Unary::LeaseTimeToLive), "Lease/LeaseTimeToLive", "lease/timetolive"),
    (Method::Unary(Unary::LeaseTimeToLive), "Lease/LeaseTimeToLive", "kv/lease/timetolive"),
    (Method::Unary(Unary::LeaseLeases), "Lease/LeaseLeases", "lease/leases"),
    (Method::Unary(Unary::LeaseLeases), "Lease/LeaseLeases", "kv/lease/leases"),
    (Method::Unary(Unary::MemberAdd), "Cluster/MemberAdd", "cluster/member/add"),
    (Method::Unary(Unary::MemberRemove), "Cluster/MemberRemove", "cluster/member/remove"),
    (Method::Unary(Unary::MemberUpdate), "Cluster/MemberUpdate", "cluster/member/update"),
    (Method::Unary(Unary::MemberList), "Cluster/MemberList", "cluster/member/list"),
    (Method::Unary(Unary::MemberPromote), "Cluster/MemberPromote", "cluster/member/promote"),
    (Method::Unary(Unary::Alarm), "Maintenance/Alarm", "maintenance/alarm"),
    (Method::Unary(Unary::Status), "Maintenance/Status", "maintenance/status"),
    (Method::Unary(Unary::Defragment), "Maintenance/Defragment", "maintenance/defragment"),
    (Method::Unary(Unary::MoveLeader), "Maintenance/MoveLeader", "maintenance/transfer-leadership"),
];

impl Method {
    /// Finds the method of a path such as `/etcdserverpb.KV/Put`.
    pub fn from_grpc_path(path: &str) -> Option<Method> {
        let name = path.strip_prefix("/etcdserverpb.")?;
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
    })
}
