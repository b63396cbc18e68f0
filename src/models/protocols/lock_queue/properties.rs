//! The properties of this protocol: the shared lock properties, and that offers time out.

use sim::{NodeId, Property, PropertyResult, Span, World};
use text::{Text, text};

use super::leased::find_timer;
use super::node::Node;
use super::shared_properties;
use super::{LockQueue, Timer};

pub const PROPERTIES: &[Property<LockQueue>] = &shared_properties::all_with(Property::always(
    "unacknowledged_offers_expire",
    "An unacknowledged offer goes to the next waiter after the grant timeout",
    unacknowledged_offers_expire,
));

/// The tolerance on the grant timeout, for rounding in clock conversions.
const CLOCK_ROUNDING: Span = Span::millis(1);

fn unacknowledged_offers_expire(world: &World<LockQueue>) -> PropertyResult {
    let id = world.config().server();
    let (Some(Node::Server(server)), true) = (world.node(id), world.host(id).is_up()) else {
        return PropertyResult::Vacuous;
    };
    let now = world.host(id).clock.monotonic(world.now());
    let mut verdict = PropertyResult::Vacuous;
    for (resource, deadline) in &server.lessor.deadlines.offers {
        let is_pending =
            server.table.grant(resource).is_some_and(|grant| grant.token == deadline.token && !grant.is_held);
        if !is_pending || world.is_held() {
            continue;
        }
        // A server that was paused while making the offer sets the timer only when it resumes.
        let is_timer_set = find_timer(world, id, Timer::Offer(resource.clone())).is_some();
        if now.since(deadline.since) > deadline.span + CLOCK_ROUNDING && !is_timer_set {
            let message = text!(
                "the offer of lock \"{resource}\" (token {token}) is still pending after the grant timeout of {timeout}",
                resource = Text::verbatim(resource),
                token = deadline.token,
                timeout = deadline.span
            );
            let nodes = vec![id, NodeId(deadline.request.client)];
            return PropertyResult::Violated { message, nodes };
        }
        verdict = PropertyResult::Holds;
    }
    verdict
}
