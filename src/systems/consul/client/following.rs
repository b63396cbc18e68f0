//! Watches: the same question again and again, each with the index of the last answer, so that it blocks until there is news.

use services::{Address, Carrier};
use text::Text;

use super::serving::SERVICE;
use super::{Client, Purpose, WAIT, What};
use crate::Ctx;
use crate::message::Query;
use crate::store::{Answer, Body, Request};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Follower {
    id: u64,
    pub request: Request,
    /// Of the last answer; none if it begins anew.
    pub index: u64,
    pub body: Option<Body>,
}

impl Client {
    pub(super) fn follow(&mut self, request: Request, ctx: &mut Ctx<'_>) {
        if self.followers.iter().any(|follower| follower.request == request) {
            return;
        }
        self.newest += 1;
        self.followers.push(Follower { id: self.newest, request, index: 0, body: None });
        self.ask_on(self.newest, ctx);
    }

    fn ask_on(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let Some(Follower { request, index, .. }) = self.followers.iter().find(|one| one.id == id) else { return };
        let query = Query { request: request.clone(), is_stale: false, index: *index, wait: WAIT, in_dc2: None };
        self.ask(What::Query(query), Purpose::Follower(id), ctx);
    }

    pub(super) fn on_news(&mut self, id: u64, answer: Answer, ctx: &mut Ctx<'_>) {
        self.report_result(id, &answer, ctx);
        let Answer { index, body } = answer;
        let Some(follower) = self.followers.iter_mut().find(|one| one.id == id) else { return };
        // An index that has gone back is of a store that was restored: it begins anew.
        follower.index = if index < follower.index { 0 } else { index };
        let is_news = follower.body.as_ref() != Some(&body);
        follower.body = Some(body);
        let query = follower.request.clone();
        if is_news && self.is_discovery(&query) {
            self.tell_caller_of(id, ctx);
        }
        self.ask_on(id, ctx);
    }

    /// Shows the result of a watch's blocking query in the transcript, except for a caller's own service discovery.
    fn report_result(&mut self, id: u64, answer: &Answer, ctx: &mut Ctx<'_>) {
        let Some(follower) = self.followers.iter().find(|one| one.id == id) else { return };
        let (query, is_unchanged) = (follower.request.clone(), follower.body.as_ref() == Some(&answer.body));
        if self.is_discovery(&query) {
            return;
        }
        let query = Text::verbatim(query.to_string());
        let args = [ctx.me().into(), query.into(), answer.text().into(), answer.index.into()];
        if is_unchanged {
            ctx.report("{0}'s watch on `{1}` returns an unchanged result: {2} (index {3})", args);
        } else {
            ctx.report("{0}'s watch on `{1}` returns: {2} (index {3})", args);
        }
    }

    /// Whether this is the query with which a caller discovers its instances.
    fn is_discovery(&mut self, query: &Request) -> bool {
        self.is_caller() && matches!(query, Request::Instances { service, .. } if **service == *SERVICE)
    }

    fn tell_caller_of(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let follower = self.followers.iter().find(|one| one.id == id);
        if let Some(Follower { body: Some(Body::Instances(listed)), .. }) = follower {
            let known = listed.iter().filter_map(|one| Address::parse(&one.address)).collect();
            self.tell_caller(known, ctx);
        }
    }
}
