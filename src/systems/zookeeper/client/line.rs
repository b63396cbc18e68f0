//! Recipes: what clients make of sequential and ephemeral nodes. Whoever wants something puts a node of its own into a line; the
//! lowest number has it, and everybody else watches the one before, so that nobody is woken in vain.

use std::fmt;

use machines::key_value::Word;
use sim::{Completion, OperationId};
use zab::{Call, Zxid};

use super::{Client, Purpose};
use crate::tree::{Body, Life, Refusal, Request, Tree};
use crate::{Ctx, Operation, Outcome, config};

/// Digits at the end of a sequential node's name.
const DIGITS: usize = 10;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Aim {
    Lock,
    /// To read beside other readers, and no writer.
    Share,
    Lead,
    /// To be one of so many who go on together.
    Meet(u32),
    /// To be known as one who is there; there is no line.
    Join,
    /// To take the oldest thing out of a queue.
    Take,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Line {
    /// Of this attempt: what an earlier one asked for comes too late.
    pub id: u64,
    pub aim: Aim,
    pub name: Word,
    /// The node that stands for this client, and by which transaction.
    pub own: Option<(Word, Zxid)>,
    pub phase: Phase,
    /// Somebody waits for it.
    pub operation: Option<OperationId>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Phase {
    /// There was no such line: its folder is being created.
    Opening,
    /// Its node is being created.
    Entering,
    /// The connection was lost meanwhile: was it created?
    Seeking,
    /// Who is there?
    Looking,
    /// A node is watched.
    Waiting(Word),
    First,
    /// Its node is being deleted; only then it is out.
    Leaving,
}

impl Line {
    /// By what it may write, as far as it knows.
    pub fn token(&self) -> Option<Zxid> {
        self.own.as_ref().filter(|_| self.phase == Phase::First).map(|(_, zxid)| *zxid)
    }

    fn folder(&self) -> Word {
        format!("/{}", self.name).into()
    }
}

/// The number of a sequential node.
pub fn number(name: &str) -> &str {
    &name[name.len().saturating_sub(DIGITS)..]
}

impl Client {
    /// How this client's nodes in a line are called: by a name of their own, unless that is forgotten.
    fn mark_of(&self, id: u64, ctx: &Ctx<'_>) -> String {
        if self.config.flaws.no_unique_id { String::new() } else { format!("c{}.{id}-", ctx.me().0) }
    }

    pub(super) fn enter(&mut self, aim: Aim, name: Word, ctx: &mut Ctx<'_>) {
        let operation = ctx.invoke(Operation::Enter(aim, name.clone()));
        if self.lines.iter().any(|line| line.name == name) {
            ctx.complete(operation, Completion::Refused("already held or requested"));
            return;
        }
        let (id, phase) = (operation.number, Phase::Entering);
        self.lines.push(Line { id, aim, name, own: None, phase, operation: Some(operation) });
        self.put_node(id, ctx);
    }

    fn line(&mut self, id: u64) -> Option<&mut Line> {
        self.lines.iter_mut().find(|line| line.id == id)
    }

    fn is_asking(&self, id: u64) -> bool {
        self.asked.iter().any(|asked| asked.purpose == Purpose::Line(id))
    }

    /// What creates its node; none for who takes without standing in line.
    fn creation(&mut self, id: u64, ctx: &Ctx<'_>) -> Option<Request> {
        let (mark, own) = (self.mark_of(id, ctx), self.own_name(ctx));
        let line = self.line(id)?;
        let folder = line.folder();
        let (path, is_sequential) = match line.aim {
            Aim::Take => return None,
            Aim::Join => (format!("{folder}/{own}"), false),
            Aim::Share => (format!("{folder}/{mark}share-"), true),
            Aim::Lock | Aim::Lead | Aim::Meet(_) => (format!("{folder}/{mark}lock-"), true),
        };
        Some(Request::Create { path: path.into(), data: "".into(), life: Life::Ephemeral, is_sequential })
    }

    fn own_name(&self, ctx: &Ctx<'_>) -> String {
        format!("c{}", ctx.me().0 - self.config.zab.servers() + 1)
    }

    fn put_node(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let creation = self.creation(id, ctx);
        let Some(line) = self.line(id) else { return };
        line.phase = Phase::Entering;
        match creation {
            Some(creation) => self.ask(creation, Purpose::Line(id), ctx),
            None => self.look(id, ctx),
        }
    }

    fn look(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let watches_all = self.config.watches_all;
        let Some(line) = self.line(id) else { return };
        if line.phase != Phase::Seeking {
            line.phase = Phase::Looking;
        }
        let watch = watches_all || matches!(line.aim, Aim::Meet(_) | Aim::Take);
        let request = Request::Children { path: line.folder(), watch };
        self.ask(request, Purpose::Line(id), ctx);
    }

    pub(super) fn on_line_answered(&mut self, id: u64, answer: Body, at: Zxid, ctx: &mut Ctx<'_>) {
        let mark = self.mark_of(id, ctx);
        let Some(line) = self.line(id) else { return };
        let folder = line.folder();
        match (&line.phase, answer) {
            // One that was created before may have come about only now: all that are its own have to go.
            (Phase::Leaving, Body::Created(path)) if path != folder && line.aim == Aim::Join => {
                self.delete_node(id, ctx)
            }
            (Phase::Leaving, Body::Created(path)) if path != folder => {
                self.ask(Request::Children { path: folder, watch: false }, Purpose::Line(id), ctx);
            }
            (Phase::Leaving, Body::Children(names)) => match names.iter().find(|name| name.starts_with(&mark)) {
                Some(own) => {
                    let path = format!("{folder}/{own}").into();
                    self.ask(Request::Delete { path, version: None }, Purpose::Line(id), ctx);
                }
                None => self.on_out(id, ctx),
            },
            (Phase::Leaving, Body::Done) if line.own.is_none() => {
                self.ask(Request::Children { path: folder, watch: false }, Purpose::Line(id), ctx);
            }
            (Phase::Leaving, _) => self.on_out(id, ctx),
            // The folder is there now, whoever made it.
            (Phase::Opening, answer) if answer != Body::Refused(Refusal::NotReadOnly) => self.put_node(id, ctx),
            (Phase::Entering, Body::Created(path)) => self.on_entered(id, path, at, ctx),
            (Phase::Entering | Phase::Looking | Phase::Seeking, Body::Refused(Refusal::NoNode)) => {
                line.phase = Phase::Opening;
                self.ask(Request::create(&folder, "", Life::Container), Purpose::Line(id), ctx);
            }
            (Phase::Seeking, Body::Children(names)) => match names.iter().find(|name| name.starts_with(&mark)) {
                Some(own) => {
                    let request = Request::Exists { path: format!("{folder}/{own}").into(), watch: false };
                    line.own = Some((format!("{folder}/{own}").into(), at));
                    self.ask(request, Purpose::Line(id), ctx);
                }
                None => self.put_node(id, ctx),
            },
            (Phase::Seeking, Body::Stat(stat)) => {
                if let Some((_, zxid)) = &mut line.own {
                    *zxid = Zxid::of_number(stat.created);
                }
                line.phase = Phase::Looking;
                self.look(id, ctx);
            }
            (Phase::Looking, Body::Children(names)) => self.on_looked(id, names, ctx),
            (Phase::Looking, Body::Done) => self.look(id, ctx),
            // What it took out of the queue is its own.
            (Phase::Waiting(_), Body::Done) => self.on_first(id, ctx),
            (Phase::Waiting(_), Body::Refused(Refusal::NoNode)) => self.look(id, ctx),
            (_, Body::Refused(why)) => {
                let operation = line.operation;
                self.lines.retain(|line| line.id != id);
                if let Some(operation) = operation {
                    ctx.complete(operation, Completion::Refused(why.words()));
                }
            }
            _ => {}
        }
    }

    fn on_entered(&mut self, id: u64, path: Word, at: Zxid, ctx: &mut Ctx<'_>) {
        let Some(line) = self.line(id) else { return };
        line.own = Some((path, at));
        if line.aim == Aim::Join { self.on_first(id, ctx) } else { self.look(id, ctx) }
    }

    fn on_looked(&mut self, id: u64, mut names: Vec<Word>, ctx: &mut Ctx<'_>) {
        names.sort_by(|one, other| number(one).cmp(number(other)));
        let (watches_all, mark) = (self.config.watches_all, self.mark_of(id, ctx));
        let Some(line) = self.line(id) else { return };
        let (aim, folder) = (line.aim, line.folder());
        if aim == Aim::Take {
            line.phase = Phase::Waiting(folder.clone());
            if let Some(oldest) = names.first() {
                let path = format!("{folder}/{oldest}").into();
                self.ask(Request::Delete { path, version: None }, Purpose::Line(id), ctx);
            }
            return;
        }
        let own = line.own.as_ref().map(|(path, _)| path.rsplit('/').next().unwrap_or_default().to_owned());
        let Some(place) = names.iter().position(|name| Some(&**name) == own.as_deref()) else {
            // Its session was over, and it is told soon.
            return;
        };
        // One that was created before the connection was lost may have come about only now.
        let double = names.iter().enumerate().find(|(at, name)| *at != place && name.starts_with(&mark));
        if let Some((_, double)) = double.filter(|_| !mark.is_empty()) {
            let path = format!("{folder}/{double}").into();
            self.ask(Request::Delete { path, version: None }, Purpose::Line(id), ctx);
            return;
        }
        let before = match aim {
            Aim::Meet(needed) if names.len() < needed as usize => Some(folder.clone()),
            Aim::Meet(_) => None,
            Aim::Share => names[..place].iter().rfind(|name| !name.contains("share-")).cloned(),
            _ => names[..place].last().cloned(),
        };
        match before {
            None => self.on_first(id, ctx),
            Some(_) if watches_all || matches!(aim, Aim::Meet(_)) => line.phase = Phase::Waiting(folder),
            Some(before) => {
                let path: Word = format!("{folder}/{before}").into();
                line.phase = Phase::Waiting(path.clone());
                self.ask(Request::Exists { path, watch: true }, Purpose::Line(id), ctx);
            }
        }
    }

    fn on_first(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let Some(line) = self.line(id) else { return };
        line.phase = Phase::First;
        let (aim, name, operation) = (line.aim, line.name.clone(), line.operation.take());
        let zxid = line.own.as_ref().map(|(_, zxid)| *zxid);
        let words = match aim {
            Aim::Lock => "{0} acquires lock {1}: its znode has the lowest sequence number",
            Aim::Share => "{0} acquires read lock {1}: no writer is ahead of it",
            Aim::Lead => "{0} becomes the leader of {1}: its znode has the lowest sequence number",
            Aim::Meet(_) => "{0} passes barrier {1}: all participants have arrived",
            Aim::Join => "{0} joins group {1} with an ephemeral znode",
            Aim::Take => "{0} takes the oldest item from queue {1}",
        };
        ctx.note(words, [ctx.me().into(), name.to_string().into()]);
        let acquired = match aim {
            Aim::Lock => Some("lock {0} acquired"),
            Aim::Share => Some("read lock {0} acquired"),
            Aim::Lead => Some("leader latch {0} acquired"),
            Aim::Meet(_) | Aim::Join | Aim::Take => None,
        };
        if let Some(template) = acquired {
            ctx.mark_as(config::GRANTED, template, [name.to_string().into()]);
        }
        if aim == Aim::Take {
            self.lines.retain(|line| line.id != id);
        }
        if let Some(operation) = operation {
            ctx.complete(operation, Completion::Done(zxid.map_or(Outcome::Ok, Outcome::First)));
        }
    }

    /// Something that is watched has changed: who is first now? What is being asked already was asked after the change.
    pub(super) fn on_line_changed(&mut self, path: &Word, ctx: &mut Ctx<'_>) {
        let is_it = |line: &&Line| line.phase == Phase::Waiting(path.clone()) && !self.is_asking(line.id);
        let waiting: Vec<u64> = self.lines.iter().filter(is_it).map(|line| line.id).collect();
        for id in waiting {
            self.look(id, ctx);
        }
    }

    /// There is a connection again. Whoever was about to enter does not know whether it did.
    pub(super) fn resume_lines(&mut self, ctx: &mut Ctx<'_>) {
        let (is_known, watches) = (!self.config.flaws.no_unique_id, self.watches.clone());
        let lines: Vec<(u64, Phase)> = self
            .lines
            .iter()
            .filter(|line| !self.is_asking(line.id))
            .map(|line| (line.id, line.phase.clone()))
            .collect();
        for (id, phase) in lines {
            match phase {
                Phase::Entering | Phase::Seeking if is_known => {
                    if let Some(line) = self.line(id).filter(|line| line.aim != Aim::Join) {
                        line.phase = Phase::Seeking;
                        self.look(id, ctx);
                    } else {
                        self.put_node(id, ctx);
                    }
                }
                Phase::Opening | Phase::Entering | Phase::Seeking => self.put_node(id, ctx),
                Phase::Waiting(path) if watches.iter().any(|watch| watch.path == path) => {}
                Phase::Looking | Phase::Waiting(_) => self.look(id, ctx),
                Phase::First => {}
                Phase::Leaving => self.delete_node(id, ctx),
            }
        }
    }

    /// It is out once its node is gone, over as many connections as that takes: a node that stayed would stand in everybody's way.
    pub(super) fn leave(&mut self, name: &Word, ctx: &mut Ctx<'_>) {
        let operation = ctx.invoke(Operation::Leave(name.clone()));
        let Some(line) = self.lines.iter_mut().find(|line| line.name == *name && line.phase != Phase::Leaving) else {
            ctx.complete(operation, Completion::Refused("not held or requested"));
            return;
        };
        let id = line.id;
        let template = match (line.aim, &line.phase) {
            (Aim::Lock | Aim::Share, Phase::First) => "lock {0} released",
            (Aim::Lead, Phase::First) => "leader latch {0} released",
            (Aim::Join, _) => "left group {0}",
            (Aim::Meet(_), _) => "left barrier {0}",
            _ => "stopped waiting for {0}",
        };
        line.phase = Phase::Leaving;
        if let Some(waiting) = line.operation.replace(operation) {
            ctx.complete(waiting, Completion::Refused("cancelled"));
        }
        ctx.mark_as(config::GIVEN_BACK, template, [name.to_string().into()]);
        // Who else is there does not matter any more; whether its node is being created does.
        let is_read = |call: &Call<Tree>| matches!(call, Call::Op(txn) if txn.request.is_read());
        self.asked.retain(|asked| asked.purpose != Purpose::Line(id) || !is_read(&asked.call));
        if !self.is_asking(id) {
            self.delete_node(id, ctx);
        }
    }

    fn delete_node(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let (creation, own) = (self.creation(id, ctx), self.own_name(ctx));
        let is_known = !self.config.flaws.no_unique_id;
        let Some(line) = self.line(id) else { return };
        let delete = |path| Request::Delete { path, version: None };
        let request = match (&line.own, creation) {
            (Some((path, _)), _) => delete(path.clone()),
            (None, _) if line.aim == Aim::Join => delete(format!("{}/{own}", line.folder()).into()),
            // It may have been created when the connection was lost, and come about later: behind another one it has.
            (None, Some(creation)) if is_known => creation,
            _ => return self.on_out(id, ctx),
        };
        self.ask(request, Purpose::Line(id), ctx);
    }

    fn on_out(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let operation = self.line(id).and_then(|line| line.operation.take());
        self.lines.retain(|line| line.id != id);
        if let Some(operation) = operation {
            ctx.complete(operation, Completion::Done(Outcome::Ok));
        }
    }
}

impl fmt::Display for Aim {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Aim::Lock => f.write_str("lock"),
            Aim::Share => f.write_str("share"),
            Aim::Lead => f.write_str("lead"),
            Aim::Meet(count) => write!(f, "meet {count}"),
            Aim::Join => f.write_str("join"),
            Aim::Take => f.write_str("take"),
        }
    }
}
