//! Decodes a client's frames, and rejects invalid arguments as `PrepRequestProcessor` does.

use std::collections::HashSet;

use machines::Bytes;
use machines::key_value::Word;
use sim::Omissible;
use zab::{Call, Zxid};
use zookeeper::tree::{
    Acl, AclEntry, CreateMode, Data, DataTree, ErrorCode, MAX_TTL_MS, ROOT, Request, Response, validate_path,
};
use zookeeper::watches::{WatchMode, WatcherType};

use crate::jute::{Malformed, Reader};
use crate::op_code as op;
use crate::reply::Layout;

/// A frame after the handshake.
#[derive(Debug, PartialEq)]
pub enum Packet {
    Ping,
    /// `addAuth`, which succeeds and has no effect.
    Auth,
    /// A request for the server.
    Relayed(Call<DataTree>, Layout),
    /// A request whose response does not depend on the tree.
    Answered(Response, Layout),
}

/// A well-formed request, or the error for its arguments.
type Checked = Result<Request, ErrorCode>;

/// Returns a frame's xid and content. As upstream, bytes after the record are ignored.
pub fn decode(frame: &[u8]) -> Result<(i32, Packet), Malformed> {
    let reader = &mut Reader(frame);
    let (xid, op_code) = (reader.int()?, reader.int()?);
    let packet = match op_code {
        op::PING => Packet::Ping,
        op::AUTH => {
            let (_type, _scheme, _credentials) = (reader.int()?, reader.buffer()?, reader.buffer()?);
            Packet::Auth
        }
        op::SYNC => Packet::Relayed(Call::Sync, Layout::Sync(reader.string()?)),
        op::MULTI | op::MULTI_READ => decode_multi(op_code == op::MULTI_READ, reader)?,
        op::GET_EPHEMERALS => match reader.string()? {
            prefix if matches!(prefix.trim(), "" | ROOT) => relayed(Request::Ephemerals { prefix: ROOT.into() }),
            prefix if prefix.starts_with(ROOT) => relayed(Request::Ephemerals { prefix: prefix.into() }),
            _ => Packet::Answered(Response::Children(Vec::new()), Layout::Plain),
        },
        // `check` exists only within a multi.
        op::CHECK => refused(ErrorCode::Unimplemented),
        _ => decode_operation(op_code, reader, false)?.map_or_else(refused, relayed),
    };
    Ok((xid, packet))
}

fn relayed(request: Request) -> Packet {
    let layout = if matches!(request, Request::AddWatch { .. }) { Layout::AddWatch } else { Layout::Plain };
    Packet::Relayed(Call::Op(request.into()), layout)
}

fn refused(error: ErrorCode) -> Packet {
    Packet::Answered(Response::Refused(error), Layout::Plain)
}

/// `MultiOperationRecord.deserialize`.
fn decode_multi(is_read: bool, reader: &mut Reader<'_>) -> Result<Packet, Malformed> {
    let (mut op_codes, mut parts) = (Vec::new(), Vec::new());
    loop {
        let (op_code, is_done, _error) = (reader.int()?, reader.bool()?, reader.int()?);
        let is_allowed = match op_code {
            _ if is_done => break,
            op::GET_DATA | op::GET_CHILDREN => is_read,
            op::CREATE | op::CREATE2 | op::CREATE_CONTAINER | op::CREATE_TTL => !is_read,
            op::DELETE | op::SET_DATA | op::CHECK => !is_read,
            _ => false,
        };
        if !is_allowed {
            return Err(Malformed);
        }
        op_codes.push(op_code);
        if matches!(op_code, op::CREATE | op::CREATE2 | op::CREATE_CONTAINER) && !has_flags_without_ttl(reader)? {
            return Ok(Packet::Answered(Response::Done, Layout::MarshallingError));
        }
        let mut part = decode_operation(op_code, reader, true)?;
        // As upstream, the reads of a multi set no watches.
        if let Ok(Request::Get { watch, .. } | Request::Children { watch, .. }) = &mut part {
            *watch = false;
        }
        parts.push(part);
    }
    let errors: Vec<Option<ErrorCode>> = parts.iter().map(|part| part.as_ref().err().copied()).collect();
    let first_error = (0..).zip(&errors).find_map(|(index, error)| Some(Response::Aborted { index, error: (*error)? }));
    let valid: Vec<Request> = parts.into_iter().flatten().collect();
    let layout = Layout::Multi(op_codes.into_iter().zip(errors).collect());
    Ok(match first_error {
        Some(aborted) if !is_read => Packet::Answered(aborted, layout),
        _ if valid.is_empty() => Packet::Answered(Response::Multi(Vec::new()), layout),
        _ if is_read => Packet::Relayed(Call::Op(Request::MultiRead(valid).into()), layout),
        _ => Packet::Relayed(Call::Op(Request::Multi(valid).into()), layout),
    })
}

/// Whether the flags of the next `CreateRequest` are valid without a TTL. It does not consume the request.
fn has_flags_without_ttl(reader: &Reader<'_>) -> Result<bool, Malformed> {
    let reader = &mut Reader(reader.0);
    let (_path, _data, _acl) = (reader.buffer()?, reader.buffer()?, acl(reader)?);
    Ok(matches!(reader.int()?, 0..=4))
}

fn decode_operation(op_code: i32, reader: &mut Reader<'_>, is_in_multi: bool) -> Result<Checked, Malformed> {
    // No znode has an invalid path, so reads and deletions find none.
    let (missing, invalid) = (ErrorCode::NoNode, ErrorCode::BadArguments);
    Ok(match op_code {
        op::CREATE | op::CREATE2 | op::CREATE_CONTAINER | op::CREATE_TTL => {
            decode_create(op_code, reader, is_in_multi)?
        }
        op::DELETE => {
            let (path, version) = (reader.string()?, version(reader)?);
            let error = if path.contains('/') && !path.contains('\0') { missing } else { invalid };
            checked_path(path, error).map(|path| Request::Delete { path, version })
        }
        op::SET_DATA => {
            let (path, data, version) = (path(reader, invalid)?, data(reader)?, version(reader)?);
            path.map(|path| Request::Set { path, data, version })
        }
        op::CHECK => {
            let (path, version) = (path(reader, invalid)?, reader.int()?.cast_unsigned());
            path.map(|path| Request::Check { path, version })
        }
        op::EXISTS | op::GET_DATA | op::GET_CHILDREN | op::GET_CHILDREN2 => {
            let (path, watch) = (reader.string()?, reader.bool()?);
            // The root's events have the path "/", so they never trigger a watch on the empty path.
            let watch = watch && !path.is_empty();
            let error = if op_code == op::EXISTS && path.contains('\0') { invalid } else { missing };
            path_to_read(path, error).map(|path| match op_code {
                op::EXISTS => Request::Exists { path, watch },
                op::GET_DATA => Request::Get { path, watch },
                _ => Request::Children { path, watch, with_stat: Omissible(op_code == op::GET_CHILDREN2) },
            })
        }
        op::GET_ACL => path_to_read(reader.string()?, missing).map(|path| Request::GetAcl { path }),
        op::SET_ACL => {
            let (path, acl, version) = (path(reader, invalid)?, acl(reader)?, version(reader)?);
            path.and_then(|path| Ok(Request::SetAcl { path, acl: acl?, version }))
        }
        op::GET_ALL_CHILDREN_NUMBER => path(reader, missing)?.map(|path| Request::Descendants { path }),
        op::ADD_WATCH => match (path(reader, invalid)?, reader.int()?) {
            (path, mode @ (0 | 1)) => path.map(|path| Request::AddWatch { path, is_recursive: mode == 1 }),
            _ => Err(invalid),
        },
        op::CHECK_WATCHES | op::REMOVE_WATCHES => {
            let (path, only_checks) = (path(reader, ErrorCode::NoWatcher)?, op_code == op::CHECK_WATCHES);
            let watcher_type = match reader.int()? {
                1 => WatcherType::Children,
                2 => WatcherType::Data,
                3 => WatcherType::Any,
                4 => WatcherType::Persistent,
                5 => WatcherType::Recursive,
                _ => return Ok(Err(invalid)),
            };
            path.map(|path| Request::RemoveWatches { path, watcher_type, only_checks })
        }
        op::SET_WATCHES | op::SET_WATCHES2 => {
            let last_zxid_seen = zxid(reader)?;
            let modes =
                [WatchMode::Data, WatchMode::Exist, WatchMode::Children, WatchMode::Persistent, WatchMode::Recursive];
            let mut watches = Vec::new();
            for mode in modes.into_iter().filter(|mode| op_code == op::SET_WATCHES2 || mode.is_one_time()) {
                let paths = reader.vector(|reader| path(reader, missing))?;
                watches.extend(paths.into_iter().flatten().map(|path| (path, mode)));
            }
            Ok(Request::SetWatches { last_zxid_seen, watches })
        }
        op::CLOSE_SESSION => Ok(Request::CloseSession { session: 0 }),
        // `reconfigEnabled` is off by default.
        op::RECONFIG => Err(ErrorCode::ReconfigDisabled),
        _ => Err(ErrorCode::Unimplemented),
    })
}

fn decode_create(op_code: i32, reader: &mut Reader<'_>, is_in_multi: bool) -> Result<Checked, Malformed> {
    let (path, data, acl, flags) = (reader.string()?, data(reader)?, acl(reader)?, reader.int()?);
    let ttl = if op_code == op::CREATE_TTL { u64::try_from(reader.long()?).ok() } else { None };
    // `CreateMode.fromFlag` and `EphemeralType.validateTTL`.
    let mode = match (flags, ttl) {
        // The request's type makes a container. Only a multi derives the type from the flags (`Op.Create.getOpcode`).
        (0 | 1 | 4, None) if op_code == op::CREATE_CONTAINER => CreateMode::Container,
        // The model has no sequential containers.
        _ if op_code == op::CREATE_CONTAINER => return Ok(Err(ErrorCode::BadArguments)),
        (4, None) if is_in_multi => CreateMode::Container,
        (0 | 2 | 4, None) => CreateMode::Persistent,
        (1 | 3, None) => CreateMode::Ephemeral,
        (5 | 6, Some(ttl @ 1..=MAX_TTL_MS)) => CreateMode::Ttl(ttl),
        _ => return Ok(Err(ErrorCode::BadArguments)),
    };
    let (is_sequential, with_stat) = (matches!(flags, 2 | 3 | 6), Omissible(op_code != op::CREATE));
    Ok(check_create(&path, is_sequential, acl).map(|acl| Request::Create {
        path: path.into(),
        data,
        mode,
        is_sequential,
        acl: Omissible(acl),
        with_stat,
    }))
}

/// Checks a new znode's path and ACL in the order of `pRequest2TxnCreate`, which looks the parent up before it
/// validates the path.
fn check_create(path: &str, is_sequential: bool, acl: Result<Acl, ErrorCode>) -> Result<Acl, ErrorCode> {
    let (parent, _) = path.rsplit_once('/').filter(|_| !path.contains('\0')).ok_or(ErrorCode::BadArguments)?;
    let acl = acl?;
    path_to_read(parent.to_owned(), ErrorCode::NoNode)?;
    validate_path(path, is_sequential).map_err(|_| ErrorCode::BadArguments)?;
    Ok(acl)
}

/// Checks a path that the server only looks up. `DataTree` also has the root under the empty path.
fn path_to_read(path: String, error: ErrorCode) -> Result<Word, ErrorCode> {
    if path.is_empty() { Ok(ROOT.into()) } else { checked_path(path, error) }
}

fn checked_path(path: String, error: ErrorCode) -> Result<Word, ErrorCode> {
    validate_path(&path, false).map(|()| path.into()).map_err(|_| error)
}

/// Reads a path, or `error` for an invalid one.
fn path(reader: &mut Reader<'_>, error: ErrorCode) -> Result<Result<Word, ErrorCode>, Malformed> {
    Ok(checked_path(reader.string()?, error))
}

fn data(reader: &mut Reader<'_>) -> Result<Data, Malformed> {
    Ok(reader.buffer()?.map_or(Data::Null, |bytes| Bytes::from(bytes).into()))
}

fn version(reader: &mut Reader<'_>) -> Result<Option<u32>, Malformed> {
    reader.int().map(|version| (version != -1).then_some(version.cast_unsigned()))
}

/// Reads a zxid. A negative one is older than all others.
pub fn zxid(reader: &mut Reader<'_>) -> Result<Zxid, Malformed> {
    Ok(Zxid::from_u64(reader.long()?.try_into().unwrap_or(0)))
}

/// Reads an ACL without duplicates. It needs an entry, and schemes that a server knows (`fixupACL`).
fn acl(reader: &mut Reader<'_>) -> Result<Result<Acl, ErrorCode>, Malformed> {
    let mut entries = reader.vector(|reader| {
        let permissions = reader.int()? as u8 & AclEntry::ALL;
        Ok(AclEntry { permissions, scheme: reader.string()?.into(), id: reader.string()?.into() })
    })?;
    let mut seen = HashSet::new();
    entries.retain(|entry| seen.insert(entry.clone()));
    let is_known = |entry: &AclEntry| {
        matches!((&*entry.scheme, &*entry.id), ("world", "anyone") | ("auth" | "digest" | "ip" | "sasl" | "x509", _))
    };
    let is_valid = !entries.is_empty() && entries.iter().all(is_known);
    Ok(if is_valid { Ok(Acl::new(entries)) } else { Err(ErrorCode::InvalidAcl) })
}

#[cfg(test)]
mod tests {
    use bytes::BytesMut;

    use super::*;
    use crate::jute::{LENGTH_BYTES, Writer, write_frame};

    fn packet(op_code: i32, write_record: impl FnOnce(&mut Writer<'_>)) -> Packet {
        let mut output = BytesMut::new();
        write_frame(&mut output, |writer| write_record(writer.int(1).int(op_code)));
        decode(&output[LENGTH_BYTES..]).expect("the frame is well-formed").1
    }

    fn write_create(writer: &mut Writer<'_>, path: &str, flags: i32) {
        writer.string(path).buffer(None).int(1).int(31).string("world").string("anyone").int(flags);
    }

    fn create(op_code: i32, path: &str, flags: i32) -> Packet {
        packet(op_code, |writer| write_create(writer, path, flags))
    }

    #[test]
    fn an_invalid_path_gets_the_answer_of_a_real_server() {
        let read = |op_code, path: &str, watch| packet(op_code, |writer| _ = writer.string(path).bool(watch));
        for op_code in [op::EXISTS, op::GET_DATA, op::GET_CHILDREN, op::GET_CHILDREN2, op::GET_ACL] {
            assert_eq!(read(op_code, "", true), read(op_code, ROOT, false));
        }
        assert_eq!(read(op::EXISTS, "/a\0", false), refused(ErrorCode::BadArguments));
        assert_eq!(read(op::GET_DATA, "/a\0", false), refused(ErrorCode::NoNode));
        for path in ["/t//a", "t/a", "/./a"] {
            assert_eq!(create(op::CREATE, path, 0), refused(ErrorCode::NoNode), "{path}");
        }
        for path in ["", "a", "//a", "/.", "/t\0/a"] {
            assert_eq!(create(op::CREATE, path, 0), refused(ErrorCode::BadArguments), "{path}");
        }
    }

    #[test]
    fn the_request_type_decides_whether_a_znode_is_a_container() {
        assert_eq!(create(op::CREATE_CONTAINER, "/a", 1), create(op::CREATE_CONTAINER, "/a", 4));
        assert_eq!(create(op::CREATE_CONTAINER, "/a", 2), refused(ErrorCode::BadArguments));
        assert_eq!(create(op::CREATE2, "/a", 4), create(op::CREATE2, "/a", 0));
        assert_ne!(create(op::CREATE2, "/a", 4), create(op::CREATE_CONTAINER, "/a", 4));
    }

    #[test]
    fn a_multi_derives_the_request_type_from_the_flags() {
        let multi = |flags| {
            packet(op::MULTI, |writer| {
                write_create(writer.int(op::CREATE2).bool(false).int(-1), "/a", flags);
                writer.int(-1).bool(true).int(-1);
            })
        };
        assert_ne!(multi(4), multi(0));
        for flags in [-1, 6, 7] {
            assert_eq!(multi(flags), Packet::Answered(Response::Done, Layout::MarshallingError));
        }
    }
}
