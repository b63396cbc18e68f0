//! Users and roles.

use crate::services::auth::AuthStore;
use crate::services::{Format, Method, Unary};

#[test]
fn users_and_roles_are_managed_while_authentication_is_off() {
    let mut store = AuthStore::default();
    for (path, request, expected) in [
        ("authenticate", r#"{"name":"root"}"#, "FailedPrecondition etcdserver: authentication is not enabled"),
        ("status", "{}", r#"{"authRevision":"1"}"#),
        ("disable", "{}", "{}"),
        ("enable", "{}", "FailedPrecondition etcdserver: root user does not exist"),
        ("user/add", "{}", "InvalidArgument etcdserver: user name is empty"),
        ("user/add", r#"{"name":"root","password":"pw"}"#, "{}"),
        ("user/add", r#"{"name":"root"}"#, "FailedPrecondition etcdserver: user name already exists"),
        ("user/changepw", r#"{"name":"ann"}"#, "FailedPrecondition etcdserver: user name not found"),
        ("enable", "{}", "FailedPrecondition etcdserver: root user does not have root role"),
        ("user/grant", r#"{"user":"root","role":"app"}"#, "FailedPrecondition etcdserver: role name not found"),
        ("role/add", r#"{"name":"app"}"#, "{}"),
        ("user/grant", r#"{"user":"root","role":"app"}"#, "{}"),
        ("user/grant", r#"{"user":"root","role":"app"}"#, "{}"),
        ("user/grant", r#"{"user":"root","role":"root"}"#, "{}"),
        ("enable", "{}", "Unimplemented netsplit cannot enable authentication"),
        ("role/grant", r#"{"name":"app","perm":{}}"#, "InvalidArgument etcdserver: invalid auth management"),
        ("role/grant", r#"{"name":"app","perm":{"permType":"WRITE","key":"YQ=="}}"#, "{}"),
        ("role/get", r#"{"role":"app"}"#, r#"{"perm":[{"permType":"WRITE","key":"YQ=="}]}"#),
        ("role/revoke", r#"{"role":"app","key":"YQ=="}"#, "{}"),
        ("role/revoke", r#"{"role":"app"}"#, "FailedPrecondition etcdserver: permission is not granted to the role"),
        ("role/list", "{}", r#"{"roles":["app"]}"#),
        ("role/delete", r#"{"role":"app"}"#, "{}"),
        ("user/get", r#"{"name":"root"}"#, r#"{"roles":["root"]}"#),
        ("user/revoke", r#"{"name":"root","role":"root"}"#, "{}"),
        ("user/list", "{}", r#"{"users":["root"]}"#),
        ("user/delete", r#"{"name":"root"}"#, "{}"),
        ("status", "{}", r#"{"authRevision":"10"}"#),
    ] {
        let Some(Method::Unary(Unary::Auth(method))) = Method::from_gateway_path(&format!("auth/{path}")) else {
            panic!("{path} is not an Auth method");
        };
        let actual = match store.execute(method, None, Format::Json, request.into()) {
            Ok(response) => String::from_utf8_lossy(&response).into_owned(),
            Err(error) => format!("{:?} {}", error.code(), error.message()),
        };
        assert_eq!(actual, expected, "{path} {request}");
    }
}
