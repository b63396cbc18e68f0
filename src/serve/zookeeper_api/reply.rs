//! Encodes replies and watch events (`FinalRequestProcessor`, `MultiResponse`).

use std::cmp::Ordering;

use bytes::BytesMut;
use zab::Zxid;
use zookeeper::tree::{ErrorCode, EventType, Response, Stat};

use crate::jute::{Writer, write_frame};
use crate::op_code as op;

/// The error of the operations after the one at which a multi failed.
const RUNTIME_INCONSISTENCY: i32 = -2;
const MARSHALLING_ERROR: i32 = -5;
/// `KeeperState.SyncConnected`.
const SYNC_CONNECTED: i32 = 3;

/// The format of a reply, which depends on its request.
#[derive(Debug, PartialEq)]
pub enum Layout {
    Plain,
    /// The reply repeats the path.
    Sync(String),
    /// The reply is an `ErrorResponse` without an error.
    AddWatch,
    /// The reply is a `MarshallingError`, whatever the response.
    MarshallingError,
    /// The type of each operation, with the error of one that was not relayed.
    Multi(Vec<(i32, Option<ErrorCode>)>),
}

/// Encodes the frames for one client.
pub struct Encoder {
    pub output: BytesMut,
    /// The Unix time of simulated time zero, in milliseconds.
    pub started_at_ms: i64,
}

fn error_number(error: ErrorCode) -> i32 {
    match error {
        ErrorCode::Unimplemented => -6,
        ErrorCode::BadArguments => -8,
        ErrorCode::NoNode => -101,
        ErrorCode::BadVersion => -103,
        ErrorCode::NoChildrenForEphemerals => -108,
        ErrorCode::NodeExists | ErrorCode::SequenceNumberReused => -110,
        ErrorCode::NotEmpty => -111,
        ErrorCode::SessionExpired => -112,
        ErrorCode::InvalidAcl => -114,
        ErrorCode::NotReadOnly => -119,
        ErrorCode::NoWatcher => -121,
        ErrorCode::ReconfigDisabled => -123,
    }
}

impl Encoder {
    pub fn reply(&mut self, xid: i32, zxid: Zxid, response: &Response, layout: &Layout) {
        let started_at_ms = self.started_at_ms;
        write_frame(&mut self.output, |writer| {
            writer.int(xid).long(zxid.to_u64().cast_signed());
            match (response, layout) {
                (_, Layout::MarshallingError) => writer.int(MARSHALLING_ERROR),
                (Response::Refused(error), _) => writer.int(error_number(*error)),
                (_, Layout::Plain) => write_result(writer.int(0), response, started_at_ms),
                (_, Layout::Sync(path)) => writer.int(0).string(path),
                (_, Layout::AddWatch) => writer.int(0).int(0),
                (_, Layout::Multi(operations)) => write_multi(writer.int(0), response, operations, started_at_ms),
            };
        });
    }

    /// A `WatcherEvent`. One without a zxid has -1 in its header (`WatchedEvent.NO_ZXID`).
    pub fn event(&mut self, path: &str, event_type: EventType, zxid: Zxid) {
        let zxid = if zxid == Zxid::ZERO { -1 } else { zxid.to_u64().cast_signed() };
        let event_type = match event_type {
            EventType::NodeCreated => 1,
            EventType::NodeDeleted => 2,
            EventType::NodeDataChanged => 3,
            EventType::NodeChildrenChanged => 4,
        };
        write_frame(&mut self.output, |writer| {
            writer.int(op::NOTIFICATION_XID).long(zxid).int(0).int(event_type).int(SYNC_CONNECTED).string(path);
        });
    }
}

fn write_multi<'a, 'b>(
    writer: &'a mut Writer<'b>,
    response: &Response,
    operations: &[(i32, Option<ErrorCode>)],
    started_at_ms: i64,
) -> &'a mut Writer<'b> {
    let mut results = if let Response::Multi(results) = response { results.iter() } else { [].iter() };
    for (position, (op_code, error)) in (0_u32..).zip(operations) {
        let result = match (response, error) {
            (Response::Aborted { index, error }, _) => Err(match position.cmp(index) {
                Ordering::Less => 0,
                Ordering::Equal => error_number(*error),
                Ordering::Greater => RUNTIME_INCONSISTENCY,
            }),
            (_, Some(error)) => Err(error_number(*error)),
            (_, None) => match results.next() {
                Some(Response::Refused(error)) => Err(error_number(*error)),
                result => result.ok_or(RUNTIME_INCONSISTENCY),
            },
        };
        match result {
            Ok(result) => {
                let op_code = if matches!(result, Response::CreatedWithStat(..)) { op::CREATE2 } else { *op_code };
                write_result(writer.int(op_code).bool(false).int(0), result, started_at_ms)
            }
            Err(error) => writer.int(op::ERROR).bool(false).int(error).int(error),
        };
    }
    writer.int(-1).bool(true).int(-1)
}

fn write_result<'a, 'b>(writer: &'a mut Writer<'b>, response: &Response, started_at_ms: i64) -> &'a mut Writer<'b> {
    let (writer, stat) = match response {
        Response::Created(path) => return writer.string(path),
        Response::Children(names) => return writer.strings(names),
        Response::Count(count) => return writer.int(count.cast_signed()),
        Response::Stat(stat) => (writer, stat),
        Response::CreatedWithStat(path, stat) => (writer.string(path), stat),
        Response::ChildrenWithStat(names, stat) => (writer.strings(names), stat),
        Response::Data { data, stat } => (writer.buffer(data.to_bytes().as_deref()), stat),
        Response::Acl(acl, stat) => {
            let entries = acl.entries();
            writer.int(entries.len() as i32);
            for entry in entries {
                writer.int(entry.permissions.into()).string(&entry.scheme).string(&entry.id);
            }
            (writer, stat)
        }
        _ => return writer,
    };
    write_stat(writer, stat, started_at_ms)
}

fn write_stat<'a, 'b>(writer: &'a mut Writer<'b>, stat: &Stat, started_at_ms: i64) -> &'a mut Writer<'b> {
    // The znodes that no transaction created or changed have time zero.
    let unix_time = |zxid: u64, time: u64| if zxid == 0 { 0 } else { started_at_ms + time.cast_signed() };
    writer
        .long(stat.czxid.cast_signed())
        .long(stat.mzxid.cast_signed())
        .long(unix_time(stat.czxid, stat.ctime))
        .long(unix_time(stat.mzxid, stat.mtime))
        .int(stat.version.cast_signed())
        .int(stat.cversion.cast_signed())
        .int(stat.aversion.0.cast_signed())
        .long(stat.ephemeral_owner.unwrap_or(0).cast_signed())
        .int(stat.data_length.cast_signed())
        .int(stat.num_children.cast_signed())
        .long(stat.pzxid.cast_signed())
}
