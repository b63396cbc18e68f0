//! The messages of the Auth service, without passwords.

use super::ResponseHeader;
use crate::json::Names;

const PERMISSION_TYPES: Names = &["READ", "WRITE", "READWRITE"];
pub const PERMISSION_READ_WRITE: i32 = 2;

messages! {
    /// The request of `UserAdd`, `UserGet`, `UserDelete`, `UserChangePassword` and `RoleAdd`.
    NameRequest {
        1 name: String [string],
    }

    /// The request of `RoleGet` and `RoleDelete`.
    RoleRequest {
        1 role: String [string],
    }

    GrantRoleRequest {
        1 user: String [string],
        2 role: String [string],
    }

    RevokeRoleRequest {
        1 name: String [string],
        2 role: String [string],
    }

    Permission {
        1 kind "permType": i32 [int32] in PERMISSION_TYPES,
        2 key: Vec<u8> [bytes = "vec"],
        3 range_end: Vec<u8> [bytes = "vec"],
    }

    GrantPermissionRequest {
        1 name: String [string],
        2 perm: Option<Permission> [message, optional],
    }

    RevokePermissionRequest {
        1 role: String [string],
        2 key: Vec<u8> [bytes = "vec"],
        3 range_end: Vec<u8> [bytes = "vec"],
    }

    /// Without `enabled`, which is always false.
    AuthStatusResponse {
        1 header: Option<ResponseHeader> [message, optional],
        3 auth_revision "authRevision": u64 [uint64],
    }

    UsersResponse {
        1 header: Option<ResponseHeader> [message, optional],
        2 users: Vec<String> [string, repeated],
    }

    /// The response to `UserGet` and `RoleList`.
    RolesResponse {
        1 header: Option<ResponseHeader> [message, optional],
        2 roles: Vec<String> [string, repeated],
    }

    PermissionsResponse {
        1 header: Option<ResponseHeader> [message, optional],
        2 perm: Vec<Permission> [message, repeated],
    }
}
