//! Decodes the views of a playing run. Consecutive views differ in a few bytes, so the unchanged fields are taken from
//! an earlier view that is no longer in use.

use std::rc::Rc;

use serde::de::DeserializeOwned;
use worker_api::{Reply, View, decode};

use crate::model::shared_view::empty_view;

/// The variant index of [`Reply::View`].
const VIEW_REPLY: u32 = 0;

/// The encoded fields of a view.
#[derive(Default)]
struct Encoding {
    /// The bytes of each field.
    fields: Vec<Vec<u8>>,
    /// The timeline's revision, which the driver changes afterwards.
    revision: u32,
}

#[derive(Default)]
pub struct ViewDecoder {
    /// The encoding of the last reply, if that was a view.
    decoded: Option<Encoding>,
    /// The displayed view.
    newer: Option<(Rc<View>, Encoding)>,
    /// The view before it.
    older: Option<(Rc<View>, Encoding)>,
}

impl ViewDecoder {
    /// Decodes any reply like [`worker_api::decode`].
    pub fn decode(&mut self, bytes: &[u8]) -> Option<Reply> {
        self.decoded = None;
        let (variant, rest) = postcard::take_from_bytes::<u32>(bytes).ok()?;
        if variant != VIEW_REPLY {
            return decode(bytes);
        }
        let unused = self.older.take().and_then(|(view, encoding)| Some((Rc::into_inner(view)?, encoding)));
        let (mut view, mut encoding) = unused.unwrap_or_else(|| (empty_view(), Encoding::default()));
        view.timeline.revision = encoding.revision;
        Reader { rest, fields: &mut encoding.fields, index: 0 }.update_view(&mut view)?;
        encoding.revision = view.timeline.revision;
        self.decoded = Some(encoding);
        Some(Reply::View(Box::new(view)))
    }

    /// Keeps the view that was just decoded, to reuse its fields. Changes made to it will reappear in later views.
    pub fn keep(&mut self, view: &Rc<View>) {
        if let Some(encoding) = self.decoded.take() {
            self.older = self.newer.replace((view.clone(), encoding));
        }
    }
}

struct Reader<'a> {
    rest: &'a [u8],
    fields: &'a mut Vec<Vec<u8>>,
    /// The number of fields read so far.
    index: usize,
}

impl Reader<'_> {
    /// Reads the fields in the order of their declaration, which is the order of the encoding.
    fn update_view(&mut self, view: &mut View) -> Option<()> {
        let frame = &mut view.frame;
        self.update(&mut frame.at)?;
        self.update(&mut frame.nodes)?;
        self.update(&mut frame.zones)?;
        self.update(&mut frame.links)?;
        self.update(&mut frame.in_flight)?;
        self.update(&mut frame.operations)?;
        self.update(&mut frame.node_groups)?;
        self.update(&mut frame.waits)?;
        self.update(&mut frame.outages)?;
        self.update(&mut frame.deadlines)?;
        self.update(&mut frame.legend)?;
        self.update(&mut frame.stats)?;
        self.update(&mut frame.properties)?;
        self.update(&mut frame.time_series)?;
        self.update(&mut frame.tables)?;
        self.update(&mut frame.membership)?;
        self.update(&mut frame.board)?;
        self.update(&mut frame.locks)?;
        self.update(&mut frame.diagram)?;
        self.update(&mut frame.calls)?;
        self.update(&mut frame.plan)?;
        self.update(&mut frame.status)?;
        self.update(&mut view.run)?;
        self.update(&mut view.timeline)?;
        self.update(&mut view.pace)?;
        self.update(&mut view.notice)?;
        self.update(&mut view.narration)?;
        self.update(&mut view.schedule)?;
        self.update(&mut view.is_seeking_condition)?;
        self.update(&mut view.undo)?;
        self.update(&mut view.live)?;
        self.update(&mut view.workload)?;
        self.update(&mut view.controls)?;
        self.update(&mut view.story)?;
        self.update(&mut view.next_sentence)?;
        self.rest.is_empty().then_some(())
    }

    fn update<T: DeserializeOwned>(&mut self, field: &mut T) -> Option<()> {
        if !self.skip_unchanged() {
            let rest;
            (*field, rest) = postcard::take_from_bytes(self.rest).ok()?;
            self.consume(self.rest.len() - rest.len());
        }
        Some(())
    }

    /// An encoding determines its own end, so the same bytes mean the same value.
    fn skip_unchanged(&mut self) -> bool {
        let rest = self.fields.get(self.index).and_then(|field| self.rest.strip_prefix(field.as_slice()));
        if let Some(rest) = rest {
            (self.rest, self.index) = (rest, self.index + 1);
        }
        rest.is_some()
    }

    fn consume(&mut self, length: usize) {
        let (field, rest) = self.rest.split_at(length);
        match self.fields.get_mut(self.index) {
            Some(known) => field.clone_into(known),
            None => self.fields.push(field.to_vec()),
        }
        (self.rest, self.index) = (rest, self.index + 1);
    }
}

#[cfg(test)]
mod tests {
    use describe::Time;
    use wasm_bindgen_test::wasm_bindgen_test;
    use worker_api::encode;
    use worker_api::frame::Frame;

    use super::*;

    fn reply(step: u16) -> Vec<u8> {
        let mut view = View { frame: Frame::cluster(3 + step / 4, 1), ..empty_view() };
        view.frame.at.time = Time(100 * u64::from(step));
        view.timeline.revision = 7;
        view.is_seeking_condition = step == 5;
        encode(&Reply::View(Box::new(view)))
    }

    #[wasm_bindgen_test]
    fn it_agrees_with_plain_decoding_and_reuses_unchanged_fields() {
        let (mut decoder, mut held, mut addresses) = (ViewDecoder::default(), Vec::new(), Vec::new());
        for step in 0..12 {
            let decoded = decoder.decode(&reply(step)).expect("a reply");
            assert_eq!(encode(&decoded), reply(step));
            let Reply::View(mut view) = decoded else { panic!("not a view") };
            view.timeline.revision += 100;
            addresses.push(view.frame.nodes.as_ptr());
            let view = Rc::from(view);
            decoder.keep(&view);
            // A view that is still in use must stay as it is.
            held.extend((step == 8).then_some(view));
        }
        assert_eq!(addresses[2], addresses[0]);
        assert_ne!(addresses[10], addresses[8]);
        assert_eq!(held[0].frame.at.time, Time(800));
    }

    #[wasm_bindgen_test]
    fn other_replies_pass_and_truncated_ones_are_refused() {
        let mut decoder = ViewDecoder::default();
        let script = encode(&Reply::Script { text: "run 1s".into() });
        assert_eq!(decoder.decode(&script).map(|reply| encode(&reply)), Some(script));
        let whole = reply(0);
        assert!((0..whole.len()).all(|length| decoder.decode(&whole[..length]).is_none()));
    }
}
