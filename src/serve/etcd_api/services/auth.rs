//! The Auth service with authentication off (`server/auth/store.go`).
//!
//! Users and roles then have no effect on other requests, so all ports share one table outside the simulation.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::PoisonError;

use etcd::store::{Keys, Range, Request};
use prost::bytes::Bytes;
use tonic::Status;

use super::Format;
use crate::link::Caller;
use crate::members::response_header;
use crate::proto::auth::{
    AuthStatusResponse, GrantPermissionRequest, GrantRoleRequest, NameRequest, PERMISSION_READ_WRITE, Permission,
    PermissionsResponse, RevokePermissionRequest, RevokeRoleRequest, RoleRequest, RolesResponse, UsersResponse,
};
use crate::proto::{HeaderResponse, ResponseHeader};

/// The name of the administrator, and of the role that needs no `RoleAdd`.
const ROOT: &str = "root";
const USER_NOT_FOUND: &str = "etcdserver: user name not found";
const ROLE_NOT_FOUND: &str = "etcdserver: role name not found";

/// A method of the Auth service.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Auth {
    Enable,
    Disable,
    Status,
    Authenticate,
    UserAdd,
    UserGet,
    UserList,
    UserDelete,
    UserChangePassword,
    UserGrantRole,
    UserRevokeRole,
    RoleAdd,
    RoleGet,
    RoleList,
    RoleDelete,
    RoleGrantPermission,
    RoleRevokePermission,
}

/// The type of each permission, by `key` and `range_end`.
type Permissions = BTreeMap<(Vec<u8>, Vec<u8>), i32>;

/// The users and roles. Passwords are not kept.
#[derive(Default)]
pub struct AuthStore {
    /// The roles of each user.
    users: BTreeMap<String, BTreeSet<String>>,
    roles: BTreeMap<String, Permissions>,
    /// The auth revision is one more than this.
    change_count: u64,
}

/// Serves a method after a linearizable read, because in etcd each of them needs a quorum.
pub async fn call(method: Auth, caller: &Caller, format: Format, request: Bytes) -> Result<Bytes, Status> {
    let read = Range { keys: Keys::exact("auth"), count_only: true, ..Range::default() };
    let (header, _) = caller.request(Request::range(read)).await?;
    let mut store = caller.link.auth_store.lock().unwrap_or_else(PoisonError::into_inner);
    store.execute(method, response_header(header), format, request)
}

fn require(condition: bool, error: &str) -> Result<(), Status> {
    if condition { Ok(()) } else { Err(Status::failed_precondition(error)) }
}

impl AuthStore {
    pub fn execute(
        &mut self,
        method: Auth,
        header: Option<ResponseHeader>,
        format: Format,
        request: Bytes,
    ) -> Result<Bytes, Status> {
        let name = || format.decode(request.clone()).map(|NameRequest { name }| name);
        let role = || format.decode(request.clone()).map(|RoleRequest { role }| role);
        match method {
            Auth::Authenticate => return Err(Status::failed_precondition("etcdserver: authentication is not enabled")),
            Auth::Enable => {
                require(self.users.contains_key(ROOT), "etcdserver: root user does not exist")?;
                require(self.user(ROOT)?.contains(ROOT), "etcdserver: root user does not have root role")?;
                return Err(Status::unimplemented("netsplit cannot enable authentication"));
            }
            Auth::Disable => return Ok(format.encode(&HeaderResponse { header })),
            Auth::Status => {
                return Ok(format.encode(&AuthStatusResponse { header, auth_revision: self.change_count + 1 }));
            }
            Auth::UserList => {
                return Ok(format.encode(&UsersResponse { header, users: self.users.keys().cloned().collect() }));
            }
            Auth::RoleList => {
                return Ok(format.encode(&RolesResponse { header, roles: self.roles.keys().cloned().collect() }));
            }
            Auth::UserGet => {
                let roles = self.user(&name()?)?.iter().cloned().collect();
                return Ok(format.encode(&RolesResponse { header, roles }));
            }
            Auth::RoleGet => {
                return Ok(format.encode(&PermissionsResponse { header, perm: self.permissions(&role()?)? }));
            }
            Auth::UserAdd => insert_new(&mut self.users, "user", name()?)?,
            Auth::RoleAdd => insert_new(&mut self.roles, "role", name()?)?,
            Auth::UserChangePassword => require(self.users.contains_key(&name()?), USER_NOT_FOUND)?,
            Auth::UserDelete => require(self.users.remove(&name()?).is_some(), USER_NOT_FOUND)?,
            Auth::RoleDelete => {
                let role = role()?;
                require(self.roles.remove(&role).is_some(), ROLE_NOT_FOUND)?;
                for roles in self.users.values_mut() {
                    roles.remove(&role);
                }
            }
            Auth::UserGrantRole => {
                let GrantRoleRequest { user, role } = format.decode(request)?;
                let is_known = role == ROOT || self.roles.contains_key(&role);
                let roles = self.user(&user)?;
                require(is_known, ROLE_NOT_FOUND)?;
                if !roles.insert(role) {
                    return Ok(format.encode(&HeaderResponse { header }));
                }
            }
            Auth::UserRevokeRole => {
                let RevokeRoleRequest { name, role } = format.decode(request)?;
                require(self.user(&name)?.remove(&role), "etcdserver: role is not granted to the user")?;
            }
            Auth::RoleGrantPermission => self.grant_permission(format.decode(request)?)?,
            Auth::RoleRevokePermission => {
                let RevokePermissionRequest { role, key, range_end } = format.decode(request)?;
                let was_granted = self.role(&role)?.remove(&(key, range_end)).is_some();
                require(was_granted, "etcdserver: permission is not granted to the role")?;
            }
        }
        self.change_count += 1;
        Ok(format.encode(&HeaderResponse { header }))
    }

    fn user(&mut self, name: &str) -> Result<&mut BTreeSet<String>, Status> {
        self.users.get_mut(name).ok_or_else(|| Status::failed_precondition(USER_NOT_FOUND))
    }

    fn role(&mut self, name: &str) -> Result<&mut Permissions, Status> {
        self.roles.get_mut(name).ok_or_else(|| Status::failed_precondition(ROLE_NOT_FOUND))
    }

    fn permissions(&mut self, role: &str) -> Result<Vec<Permission>, Status> {
        let granted = self.role(role)?.clone();
        if role == ROOT {
            return Ok(vec![Permission { kind: PERMISSION_READ_WRITE, key: Vec::new(), range_end: vec![0] }]);
        }
        Ok(granted.into_iter().map(|((key, range_end), kind)| Permission { kind, key, range_end }).collect())
    }

    fn grant_permission(
        &mut self,
        GrantPermissionRequest { name, perm }: GrantPermissionRequest,
    ) -> Result<(), Status> {
        let Permission { kind, key, range_end } =
            perm.ok_or_else(|| Status::invalid_argument("etcdserver: permission not given"))?;
        if key.is_empty() || !matches!(range_end[..], [] | [0]) && key >= range_end {
            return Err(Status::invalid_argument("etcdserver: invalid auth management"));
        }
        self.role(&name)?.insert((key, range_end), kind);
        Ok(())
    }
}

/// Adds a user or a role, as `noun` says.
fn insert_new<T: Default>(table: &mut BTreeMap<String, T>, noun: &str, name: String) -> Result<(), Status> {
    if name.is_empty() {
        return Err(Status::invalid_argument(format!("etcdserver: {noun} name is empty")));
    }
    require(!table.contains_key(&name), &format!("etcdserver: {noun} name already exists"))?;
    table.insert(name, T::default());
    Ok(())
}
