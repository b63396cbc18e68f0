//! The steps in which a fault's effect on one caller's calls is told.

use describe::ClusterView;
use describe::service::can_talk;
use describe::story::{Aftermath, Step};
use sim::{NodeId, Span, World};
use text::{Text, text};

use super::calls::{is_bottleneck, registered, servers};
use super::status::reaches;
use super::{caller_on, instance_on, local_time, policy_label};
use crate::balancer::Policy;
use crate::caller::Caller;
use crate::instance::{Instance, Phase};
use crate::{Address, ServiceSystem, callers, instances};

/// The traffic runs this long before a step that needs no event, so that its claim can be seen.
const SHORT_WATCH: Span = Span::seconds(1);
const LONG_WATCH: Span = Span::seconds(6);

/// A running caller, now and before the fault.
struct Witness<'a, P: ServiceSystem> {
    run: &'a Aftermath<'a, P>,
    id: NodeId,
    before: &'a Caller,
    now: &'a Caller,
}

pub fn steps<P: ServiceSystem + ClusterView>(run: &Aftermath<'_, P>) -> Option<Vec<Step>> {
    let mut active = callers(run.world).filter(|(id, caller)| caller.rate > 0 && run.world.host(*id).is_up());
    active.find_map(|(id, now)| {
        let witness = Witness { run, id, before: caller_on(run.before, id)?, now };
        (witness.lost_instance().or_else(|| witness.changed_speed()))
            .or_else(|| witness.lost_registry())
            .or_else(|| witness.returned_instance())
    })
}

impl<P: ServiceSystem + ClusterView> Witness<'_, P> {
    fn has_watched(&self, span: Span) -> bool {
        self.run.world.now().since(self.run.before.now()) >= span
    }

    fn node(&self, address: Address) -> NodeId {
        P::service_config(self.run.world.config()).node(address.instance)
    }

    fn lost_instance(&self) -> Option<Vec<Step>> {
        let Witness { run, id, .. } = *self;
        let is_lost = |address: &Address| reaches(run.before, id, *address) && run.has_lost(id, self.node(*address));
        let address = self.before.addresses().into_iter().find(is_lost)?;
        let node = self.node(address);
        let caller = run.name(id);
        let instance = run.name(node);
        let target = self.now.targets.iter().find(|target| target.address == address);

        let mut steps = Vec::new();
        if let Some(target) = target {
            let fault = if run.world.host(node).is_up() {
                text!("{caller} cannot reach {instance}")
            } else {
                run.silence(node)
            };
            let text = text!("{fault}, but it stays on {caller}'s list, so it is still called");
            steps.push(Step::new("still called", [id, node], text).while_true());

            let now = local_time(run.world, id);
            let is_failing = self.has_watched(SHORT_WATCH) && target.failing.last_second(now) > 0;
            if self.now.is_ejected(target, now) {
                let text =
                    text!("{caller} sees the failure itself, and ejects {instance} without waiting for the registry");
                steps.push(Step::new("ejected", [id, node], text).decisive());
            } else if is_failing && self.now.failed > self.before.failed {
                let text =
                    text!("Calls to {instance} fail. {caller} relies on the registry to tell it which instances live");
                steps.push(Step::new("calls fail", [id, node], text));
            } else if is_failing && self.now.retries > self.before.retries {
                let text = text!("Attempts at {instance} fail, and {caller} retries them");
                steps.push(Step::new("retried", [id, node], text));
            }
        }
        steps.extend(self.removal(address, target.is_some()));
        Some(steps)
    }

    /// Tells how the registry removes an instance that the caller cannot reach, or why it does not.
    fn removal(&self, address: Address, is_listed: bool) -> Vec<Step> {
        let Witness { run, id, .. } = *self;
        let node = self.node(address);
        let caller = run.name(id);
        let instance = run.name(node);
        let is_registered = |world| registered::<P>(world).map(|list| list.contains(&address));
        let is_heard = servers(run.world).any(|server| can_talk(run.world, server, node));

        let mut steps = Vec::new();
        let reason_to_stay = match is_registered(run.world) {
            None => Some(text!("The registry is not running, so nothing removes {instance} from the list")),
            Some(true) => {
                is_heard.then(|| text!("The registry still hears from {instance}, so it sees no reason to remove it"))
            }
            Some(false) if !is_heard && is_registered(run.before) == Some(true) => {
                let text = text!(
                    "The registry tracks instances by {detector}. It removes {instance} after {time}",
                    detector = Text::from(P::FAILURE_DETECTOR),
                    time = run.elapsed()
                );
                steps.push(Step::new("unregistered", servers(run.world).chain([node]), text).decisive());
                None
            }
            Some(false) => None,
        };

        if !is_listed {
            let text = text!("{caller} gets the new list, and stops calling {instance}");
            let outcome = text!("{instance} stayed listed for {time}", time = run.elapsed());
            steps.push(Step::new("delisted", [id], text).ending(outcome));
        } else if let Some(text) = reason_to_stay.filter(|_| self.has_watched(LONG_WATCH)) {
            steps.push(Step::new("kept", [node], text).decisive().ending(text!("{caller} still lists {instance}")));
        }
        steps
    }

    fn changed_speed(&self) -> Option<Vec<Step>> {
        let Witness { run, id, .. } = *self;
        let (node, before, now) = instances(run.world).find_map(|(node, now)| {
            let before = instance_on(run.before, node).filter(|before| before.slowdown != now.slowdown)?;
            now.is_listening().then_some((node, before, now))
        })?;
        let instance = run.name(node);

        let Some(factor) = now.slowdown.0 else {
            let restored = Step::new("full speed", [node], text!("{instance} works at its normal speed again"));
            let emptied = Step::new("queue empty", [node], text!("No call is left in {instance}'s queue"));
            let emptied = emptied.ending(text!("{instance} has caught up"));
            return Some(if now.waiting.is_empty() { vec![restored, emptied] } else { vec![restored] });
        };

        let text = text!("{instance} now takes {factor} times as long per call. The registry does not measure speed");
        let mut steps = vec![Step::new("slowed", [node], text)];
        if self.has_watched(SHORT_WATCH) && self.now.listed.contains(&now.address) && can_talk(run.world, id, node) {
            steps.extend(self.load_on_slow_instance(node, before, now));
        }
        Some(steps)
    }

    fn load_on_slow_instance(&self, node: NodeId, before: &Instance, now: &Instance) -> Vec<Step> {
        let instance = self.run.name(node);
        let policy = policy_label(self.now.policy());
        let reaction = match self.now.policy() {
            _ if self.now.targets.len() == 1 => {
                text!("There is no other instance, so {instance} still gets every call")
            }
            Policy::LeastOutstanding | Policy::TwoChoices | Policy::Consistent => {
                text!("The policy, {policy}, counts unanswered calls, and avoids {instance} when they pile up")
            }
            _ => text!("The policy, {policy}, ignores how busy an instance is, so {instance} keeps its share"),
        };
        let mut steps = vec![Step::new("policy", [self.id, node], reaction).decisive()];

        if is_bottleneck(self.run.world, node) && !now.waiting.is_empty() {
            let text = text!("All of {instance}'s workers are busy, so calls wait in its queue");
            steps.push(Step::new("queueing", [node], text));
        }
        if now.rejected_count() > before.rejected_count() {
            let text = text!("{instance}'s queue has filled up, so it rejects calls");
            let outcome = text!("{instance} was overloaded within {time}", time = self.run.elapsed());
            steps.push(Step::new("rejecting", [node], text).ending(outcome));
        } else if self.has_watched(LONG_WATCH) && now.waiting.is_empty() {
            let text = text!("{instance} keeps up with the calls that it gets: its queue is empty");
            steps.push(Step::new("coping", [node], text).ending(text!("{instance} rejected no call")));
        }
        steps
    }

    fn lost_registry(&self) -> Option<Vec<Step>> {
        let Witness { run, id, .. } = *self;
        let has_registry = |world: &World<P>| servers(world).any(|server| can_talk(world, id, server));
        if !has_registry(run.before) || has_registry(run.world) {
            return None;
        }

        let caller = run.name(id);
        let text = text!("{caller} loses contact with every server of the registry");
        let mut steps = vec![Step::new("no registry", servers(run.world).chain([id]), text).while_true()];

        let is_served = self.now.listed == self.before.listed && self.now.succeeded > self.before.succeeded;
        if is_served && self.has_watched(SHORT_WATCH) {
            let text = text!("Calls do not pass through the registry. {caller} goes on with its last list");
            let actors = self.now.listed.iter().map(|address| self.node(*address)).chain([id]);
            steps.push(Step::new("cached list", actors, text).decisive());
        }
        if is_served && self.has_watched(SHORT_WATCH.times(3)) {
            let text = text!("But the list is frozen: {caller} would not learn of an instance that starts or dies");
            steps.push(Step::new("frozen list", [id], text).ending(text!("calls went on without the registry")));
        }
        Some(steps)
    }

    fn returned_instance(&self) -> Option<Vec<Step>> {
        let Witness { run, id, .. } = *self;
        let is_back = |(node, instance): &(NodeId, &Instance)| {
            run.has_regained(id, *node) && !instance.is_database() && instance.phase != Phase::Off
        };
        let (node, state) = instances(run.world).find(is_back)?;
        let caller = run.name(id);
        let instance = run.name(node);

        let mut steps = Vec::new();
        if !self.before.listed.contains(&state.address) {
            let text = text!("{caller} could reach {instance} again, but calls only the addresses on its list");
            steps.push(Step::new("instance back", [node], text));
            if registered(run.world).is_some_and(|list| list.contains(&state.address)) {
                let text = text!("{instance} is ready and has registered, so the registry lists it");
                steps.push(Step::new("registered", servers(run.world).chain([node]), text).decisive());
            }
        }
        if self.now.addresses().contains(&state.address) {
            let text = text!("{caller} has {instance} on its list, and can call it again");
            let outcome = text!("{instance} was usable after {time}", time = run.elapsed());
            steps.push(Step::new("listed", [id, node], text).ending(outcome));
        }
        Some(steps)
    }
}
