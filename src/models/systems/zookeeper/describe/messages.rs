//! A message's label, shape and inspector rows.

use describe::{Fill, MessageView, Row, Shape};
use sim::World;
use text::Text;
use zab::describe::messages as zab_messages;
use zab::message::Reply;

use super::shorten;
use crate::client::recipe::hide_unique_prefixes;
use crate::tree::Response;
use crate::{Message, ZooKeeper};

/// The requests and replies of real clients can be of any length.
const MAX_LIVE_LABEL_CHARS: usize = 32;

pub fn message_view(world: &World<ZooKeeper>, body: &Message) -> MessageView {
    let mut view = full_view(world, body);
    view.label = hide_unique_prefixes(&view.label);
    for row in &mut view.rows {
        let plain = hide_unique_prefixes(&row.value);
        if plain != *row.value {
            row.value = Text::verbatim(plain);
        }
    }
    if let Message::Zab(zab::Message::Reply { reply: Reply::Done { response: Response::Created(_), .. }, .. }) = body {
        view = view.with_short_label("created".to_owned());
    }
    if !world.config().external_clients.is_default() {
        view.label = shorten(view.label, MAX_LIVE_LABEL_CHARS);
    }
    view
}

fn full_view(world: &World<ZooKeeper>, body: &Message) -> MessageView {
    let (yes, no) = (Fill::Reply { positive: true }, Fill::Reply { positive: false });
    let (label, shape, fill) = match body {
        Message::Zab(body) => return zab_messages::message_view(body, world.config().zab.first_server),
        Message::Service(body) => return services::describe::message_view(body),
        Message::Resume { session, .. } => (format!("RESUME {session}"), Shape::Proposal, Fill::Request),
        Message::Resumed { timeout: Some(_) } => ("RESUMED".to_owned(), Shape::Decision, yes),
        Message::Resumed { timeout: None } => ("EXPIRED".to_owned(), Shape::Decision, no),
        Message::SetWatches { watches, .. } => {
            (format!("SETWATCHES {}", watches.len()), Shape::Proposal, Fill::Request)
        }
        Message::Event { path, .. } => (format!("EVENT {path}"), Shape::Decision, yes),
        Message::Ping | Message::Touch { .. } => ("PING".to_owned(), Shape::Routine, Fill::Request),
        Message::Pong { .. } => ("PONG".to_owned(), Shape::Routine, yes),
        Message::Revalidate { session, .. } => (format!("REVALIDATE {session}"), Shape::Proposal, Fill::Request),
        Message::Revalidated { timeout, .. } => {
            ("REVALIDATED".to_owned(), Shape::Decision, if timeout.is_some() { yes } else { no })
        }
        Message::SessionMoved { .. } => ("SESSION MOVED".to_owned(), Shape::Decision, no),
        Message::NoWatcher { .. } => ("NoWatcher".to_owned(), Shape::Decision, no),
        Message::IsReadOnly => ("ISRO".to_owned(), Shape::Routine, Fill::Request),
        Message::Mode { writes } => {
            (if *writes { "RW" } else { "RO" }.to_owned(), Shape::Routine, Fill::Reply { positive: *writes })
        }
        Message::Write { token, .. } => {
            (format!("WRITE #{}", zab::Zxid::from_u64(*token)), Shape::Proposal, Fill::Request)
        }
        Message::Written { is_accepted: true, .. } => ("WRITTEN".to_owned(), Shape::Decision, yes),
        Message::Written { .. } => ("REFUSED".to_owned(), Shape::Decision, no),
    };
    let rows = match body {
        Message::Event { zxid, event_type, .. } => {
            vec![Row::new("event type", Text::verbatim(event_type.name())), Row::new("as of zxid", *zxid)]
        }
        _ => Vec::new(),
    };
    MessageView { label, shape, fill, epoch: None, rows }
}
