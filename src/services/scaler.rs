//! Who starts and drains instances by a rule on the load, as Kubernetes' autoscaler does; and one that does not wait for what it has
//! done, and so does too much of it, in both directions.

use sim::{Event, Span};

use super::config::Scaling;
use super::message::Load;
use super::{Config, Ctx, Message, Services, Timer, config};

const CALM: Span = Span::seconds(5);
const HASTY: Span = Span::seconds(1);
/// How many of a hundred workers should be busy.
const BUSY: u32 = 60;
/// So many looks in a row have to ask for fewer instances before one is drained.
const PATIENCE: u32 = 6;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Scaler {
    config: Config,
    loads: Vec<Load>,
    /// Looks in a row that asked for fewer.
    fewer: u32,
    pub wanted: u32,
}

impl Scaler {
    pub fn boot(config: Config, ctx: &mut Ctx<'_>) -> Scaler {
        let loads = vec![Load::default(); usize::from(config.instances())];
        let scaler = Scaler { config, loads, fewer: 0, wanted: u32::from(config.running) };
        scaler.look_again(ctx);
        scaler
    }

    fn look_again(&self, ctx: &mut Ctx<'_>) {
        ctx.set_timer(Timer::Look, if self.config.scaling == Scaling::Hasty { HASTY } else { CALM });
        ctx.broadcast((0..self.config.instances()).map(|instance| self.config.node(instance)), Message::LoadRequest);
    }

    pub fn step(&mut self, event: Event<Services>, ctx: &mut Ctx<'_>) {
        match event {
            Event::Message { from, body: Message::Load(load) } => {
                if let Some(instance) = self.config.instance(from) {
                    self.loads[usize::from(instance)] = load;
                }
            }
            Event::Timer(Timer::Look) => {
                self.scale(ctx);
                self.look_again(ctx);
            }
            _ => {}
        }
    }

    fn scale(&mut self, ctx: &mut Ctx<'_>) {
        let count = |is_it: fn(&Load) -> bool| self.loads.iter().filter(|load| is_it(load)).count() as u32;
        let (on, starting) = (count(|load| load.is_on), count(|load| load.is_starting));
        if on == 0 {
            return;
        }
        let busy: u32 = self.loads.iter().map(|load| load.working + load.waiting).sum();
        let wanted = (busy * 100).div_ceil(self.config.capacity * BUSY).clamp(1, u32::from(self.config.instances()));
        let is_hasty = self.config.scaling == Scaling::Hasty;
        let there = if is_hasty { on } else { on + starting };
        self.fewer = if wanted < there { self.fewer + 1 } else { 0 };
        if wanted > there {
            self.tell(wanted, wanted - there, Message::Start, |load| !load.is_on && !load.is_starting, ctx);
        } else if is_hasty && wanted < there {
            self.tell(wanted, there - wanted, Message::Drain, |load| load.is_on, ctx);
        } else if self.fewer >= PATIENCE {
            self.fewer = 0;
            self.tell(there - 1, 1, Message::Drain, |load| load.is_on, ctx);
        }
    }

    /// The first of those who can start; the last of those who can leave.
    fn tell(&mut self, wanted: u32, count: u32, what: Message, who: fn(&Load) -> bool, ctx: &mut Ctx<'_>) {
        self.wanted = wanted;
        let able = (0..self.config.instances()).filter(|instance| who(&self.loads[usize::from(*instance)]));
        let mut able: Vec<u16> = able.collect();
        if what == Message::Drain {
            able.reverse();
        }
        able.truncate(count as usize);
        if able.is_empty() {
            return;
        }
        let words = if what == Message::Start {
            "{0} scales out by {1} (target: {2})"
        } else {
            "{0} scales in by {1} (target: {2})"
        };
        ctx.note(words, [ctx.me().into(), (able.len() as u64).into(), wanted.into()]);
        let summary = if what == Message::Start { "scaled out, target {0}" } else { "scaled in, target {0}" };
        ctx.mark_as(config::SCALED, summary, [wanted.into()]);
        ctx.broadcast(able.into_iter().map(|instance| self.config.node(instance)), what);
    }
}
