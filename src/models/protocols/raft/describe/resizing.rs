//! Adds and removes servers with `member add` and `member remove`.

use describe::Describe;
use describe::experiments::command;
use describe::resizing::{MembershipChange, Resizing, admin_request};

/// For any system whose clients have these commands.
pub const fn by_member_commands<P: Describe>() -> Resizing<P> {
    Resizing::Membership(MembershipChange {
        option: "spares",
        members: |world| P::service(world).servers,
        add: |world, id| Some([command(world, "add-node", id), admin_request(world, "member add", id)?].join("\n")),
        remove: |world, id| admin_request(world, "member remove", id),
    })
}
