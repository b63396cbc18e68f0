//! An autoscaler that starts and drains instances by load, like Kubernetes' HPA. Without a stabilization window
//! (`hasty`) it overshoots in both directions.

use sim::{Event, Span, Unhashed};

use super::config::Scaling;
use super::message::Load;
use super::{Config, Ctx, Message, Services, Timer, config};

const EVALUATION_INTERVAL: Span = Span::seconds(5);
const UNSTABILIZED_INTERVAL: Span = Span::seconds(1);
/// The target utilization, in percent.
pub const TARGET_UTILIZATION: u32 = 60;
/// Consecutive evaluations that must ask for fewer instances before one is drained.
const STABILIZATION_WINDOW: u32 = 6;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Scaler {
    config: Config,
    loads: Vec<Load>,
    /// Whether each instance's host has answered the latest poll.
    has_answered: Unhashed<Vec<bool>>,
    /// Consecutive evaluations that asked for fewer instances.
    scale_in_streak: u32,
    pub desired_instances: u32,
}

impl Scaler {
    pub fn boot(config: Config, ctx: &mut Ctx<'_>) -> Scaler {
        let loads = vec![Load::default(); usize::from(config.instance_count())];
        let has_answered = Unhashed(vec![false; loads.len()]);
        let desired_instances = u32::from(config.initial_instances);
        let mut scaler = Scaler { config, loads, has_answered, scale_in_streak: 0, desired_instances };
        scaler.poll_loads(ctx);
        scaler
    }

    fn poll_loads(&mut self, ctx: &mut Ctx<'_>) {
        self.has_answered.0.fill(false);
        ctx.set_timer(
            Timer::Autoscale,
            if self.config.scaling == Scaling::Unstabilized { UNSTABILIZED_INTERVAL } else { EVALUATION_INTERVAL },
        );
        ctx.broadcast(
            (0..self.config.instance_count()).map(|instance| self.config.node(instance)),
            Message::LoadRequest,
        );
    }

    pub fn step(&mut self, event: Event<Services>, ctx: &mut Ctx<'_>) {
        match event {
            Event::Message { from, body: Message::Load(load) } => {
                if let Some(instance) = self.config.instance(from) {
                    self.loads[usize::from(instance)] = load;
                    self.has_answered.0[usize::from(instance)] = true;
                }
            }
            Event::Timer(Timer::Autoscale) => {
                self.scale(ctx);
                self.poll_loads(ctx);
            }
            _ => {}
        }
    }

    /// The instances whose hosts have answered the latest poll. The others count as dead.
    fn reported_loads(&self) -> impl Iterator<Item = (u16, &Load)> {
        (0..).zip(&self.loads).filter(|(instance, _)| self.has_answered.0[usize::from(*instance)])
    }

    /// The active and queued requests per worker in the latest poll, in percent.
    pub fn load_percent(&self) -> Option<u32> {
        let on = self.reported_loads().filter(|(_, load)| load.is_on).count() as u32;
        (self.busy() * 100).checked_div(on * self.config.capacity)
    }

    fn busy(&self) -> u32 {
        self.reported_loads().map(|(_, load)| load.working + load.waiting).sum()
    }

    fn scale(&mut self, ctx: &mut Ctx<'_>) {
        let count = |matches: fn(&Load) -> bool| self.reported_loads().filter(|(_, load)| matches(load)).count() as u32;
        let (on, starting) = (count(|load| load.is_on), count(|load| load.is_starting));

        // Dead instances report no load, so they are replaced whatever the load is, as in a Kubernetes ReplicaSet.
        let missing = self.desired_instances.saturating_sub(on + starting);
        if missing > 0 && self.has_answered.0.contains(&false) && count(is_standby) > 0 {
            self.scale_in_streak = 0;
            return self.send_command(self.desired_instances, missing, Message::Start, is_standby, ctx);
        }
        if on == 0 {
            return;
        }

        let desired_instances = (self.busy() * 100)
            .div_ceil(self.config.capacity * TARGET_UTILIZATION)
            .clamp(1, u32::from(self.config.instance_count()));
        let is_unstabilized = self.config.scaling == Scaling::Unstabilized;
        let current = if is_unstabilized { on } else { on + starting };
        self.scale_in_streak = if desired_instances < current { self.scale_in_streak + 1 } else { 0 };
        if desired_instances > current {
            self.send_command(desired_instances, desired_instances - current, Message::Start, is_standby, ctx);
        } else if is_unstabilized && desired_instances < current {
            self.send_command(desired_instances, current - desired_instances, Message::Drain, |load| load.is_on, ctx);
        } else if self.scale_in_streak >= STABILIZATION_WINDOW {
            self.scale_in_streak = 0;
            self.send_command(current - 1, 1, Message::Drain, |load| load.is_on, ctx);
        }
    }

    /// Starts the first, or drains the last, `count` instances that match `filter`.
    fn send_command(
        &mut self,
        desired_instances: u32,
        count: u32,
        command: Message,
        filter: fn(&Load) -> bool,
        ctx: &mut Ctx<'_>,
    ) {
        self.desired_instances = desired_instances;
        let candidates = self.reported_loads().filter(|(_, load)| filter(load)).map(|(instance, _)| instance);
        let mut candidates: Vec<u16> = candidates.collect();
        if command == Message::Drain {
            candidates.reverse();
        }
        candidates.truncate(count as usize);
        if candidates.is_empty() {
            return;
        }
        let template = if command == Message::Start {
            "{0} scales out by {1} (target: {2})"
        } else {
            "{0} scales in by {1} (target: {2})"
        };
        ctx.note(template, [ctx.me().into(), (candidates.len() as u64).into(), desired_instances.into()]);
        let summary = if command == Message::Start { "scaled out, target {0}" } else { "scaled in, target {0}" };
        ctx.mark_as(config::SCALED, summary, [desired_instances.into()]);
        ctx.broadcast(candidates.into_iter().map(|instance| self.config.node(instance)), command);
    }
}

fn is_standby(load: &Load) -> bool {
    !load.is_on && !load.is_starting
}
