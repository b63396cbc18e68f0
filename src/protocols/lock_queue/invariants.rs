//! The claims: what is promised, and nothing more. Each says when it has nothing to judge.

use sim::{Expectation, NodeId, Property, PropertyResult, Span, World};
use text::{Text, text};

use super::leased::armed;
use super::node::Node;
use super::promises;
use super::{LockQueue, Timer};

pub const CLAIMS: &[Property<LockQueue>] = &promises::claims(Property {
    name: "offers_are_passed_on",
    description: "An unacknowledged offer goes to the next waiter after the grant timeout",
    expectation: Expectation::Always,
    check: offers_are_passed_on,
});

/// What the wait for an acknowledgement may exceed its time by: rounding of clocks.
const ROUNDING: Span = Span::millis(1);

fn offers_are_passed_on(world: &World<LockQueue>) -> PropertyResult {
    let id = world.config().server();
    let (Some(Node::Server(server)), true) = (world.node(id), world.host(id).is_up()) else {
        return PropertyResult::Vacuous;
    };
    let now = world.host(id).clock.monotonic(world.now());
    let mut verdict = PropertyResult::Vacuous;
    for (resource, term) in &server.lessor.terms.offers {
        let is_standing = server.table.grant(resource).is_some_and(|grant| grant.token == term.token && !grant.is_held);
        if !is_standing || world.is_held() {
            continue;
        }
        // A server that was paused while it offered sets its alarm when it goes on.
        let will_ring = armed(world, id, Timer::Offer(resource.clone())).is_some();
        if now.since(term.since) > term.span + ROUNDING && !will_ring {
            let says = text!(
                "the offer of lock \"{resource}\" (token {token}) is still pending after the grant timeout of {timeout}",
                resource = Text::verbatim(resource),
                token = term.token,
                timeout = term.span
            );
            let nodes = vec![id, NodeId(term.request.client)];
            return PropertyResult::Violated { message: says, nodes };
        }
        verdict = PropertyResult::Holds;
    }
    verdict
}
