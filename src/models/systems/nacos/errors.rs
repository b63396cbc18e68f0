//! Nacos's error messages, without their variable parts (service names, addresses, durations).

pub const NOT_CONNECTED_STARTING: &str = "Client not connected, current status:STARTING";
pub const NOT_CONNECTED_UNHEALTHY: &str = "Client not connected, current status:UNHEALTHY";
pub const TIMEOUT: &str = "java.util.concurrent.TimeoutException";
pub const UNAVAILABLE: &str = "io.grpc.StatusRuntimeException: UNAVAILABLE";
/// 1.x naming requests.
pub const ALL_SERVERS_TRIED: &str = "failed to req API after all servers tried";
/// 1.x configuration requests.
pub const NO_AVAILABLE_SERVER: &str = "no available server";
pub const INVALID_REDIRECT: &str = "receive invalid redirect request from peer";

pub const INVALID_DATA_ID: &str = "dataId invalid";
pub const INVALID_WEIGHT: &str = "instance format invalid: The weights range from 0.0 to 10000.0";
pub const INVALID_BEAT: &str =
    "Instance 'heart beat interval' must less than 'heart beat timeout' and 'ip delete timeout'.";
pub const SERVICE_IS_PERSISTENT: &str = "Current service is persistent service, can't register ephemeral instance.";
pub const SERVICE_IS_EPHEMERAL: &str = "Current service is ephemeral service, can't register persistent instance.";
pub const SERVICE_NOT_FOUND: &str = "service not found";
pub const SNAPSHOT_NOT_LOADED: &str = "Distro snapshot load failed";
pub const LOCK_NOT_HELD: &str = "lock not held";

pub const NO_NAMING_LEADER: &str = "The Raft Group [naming_persistent_service_v2] did not find the Leader node";
pub const NO_CONFIG_LEADER: &str = "The Raft Group [nacos_config] did not find the Leader node";
pub const NO_LOCK_LEADER: &str = "The Raft Group [lock_acquire_service_v2] did not find the Leader node";
pub const NOT_LEADER: &str = "Could not find leader";
pub const LEADER_STEPPED_DOWN: &str = "Leader stepped down";
pub const METADATA_FAILED: &str = "do metadata operation failed";

pub const NO_JDBC_CONNECTION: &str = "Failed to obtain JDBC Connection";
pub const LINK_FAILURE: &str = "Communications link failure";
pub const DUMP_FAILED: &str = "Nacos Server did not start because dumpservice bean construction failure";

/// The error of a failed request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Failure {
    pub message: &'static str,
    /// Whether the request may have taken effect, or still may.
    pub may_apply: bool,
}

impl Failure {
    /// A failure of a request that has had no effect.
    pub const fn rejected(message: &'static str) -> Failure {
        Failure { message, may_apply: false }
    }

    /// A failure of a request that may have taken effect.
    pub const fn indeterminate(message: &'static str) -> Failure {
        Failure { message, may_apply: true }
    }
}
