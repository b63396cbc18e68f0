//! The Watch service: connects a client's stream to the member's.

use etcd::relay::StreamKind;
use etcd::store::Request;
use futures_util::{StreamExt, stream};
use prost::bytes::Bytes;
use tonic::Status;

use super::watches::Watches;
use super::{Format, Messages};
use crate::link::{Caller, Stream};
use crate::members::response_header;

struct WatchStream {
    caller: Caller,
    format: Format,
    requests: Messages,
    /// The client has closed its half of the stream. Its watches go on.
    is_half_closed: bool,
    member: Stream,
    watches: Watches,
}

/// Serves a watch stream.
pub fn watch(caller: &Caller, format: Format, requests: Messages) -> Messages {
    let member = caller.open(StreamKind::Watch);
    let watches = Watches::default();
    let state = WatchStream { caller: caller.clone(), format, requests, is_half_closed: false, member, watches };
    stream::try_unfold(state, |mut state| async move { Ok(Some((state.next_response().await?, state))) }).boxed()
}

impl WatchStream {
    async fn next_response(&mut self) -> Result<Bytes, Status> {
        loop {
            if let Some(mut response) = self.watches.take_response() {
                if response.header.is_none() {
                    response.header = response_header(self.caller.request(Request::Status).await?.0);
                }
                return Ok(self.format.encode(&response));
            }
            let forwarded = tokio::select! {
                request = self.requests.next(), if !self.is_half_closed && self.watches.is_ready() => match request {
                    Some(request) => self.watches.on_request(self.format.decode(request?)?),
                    None => {
                        self.is_half_closed = true;
                        None
                    }
                },
                delivery = self.member.receive() => self.watches.on_delivery(delivery?),
            };
            if let Some(request) = forwarded {
                self.member.send(request);
            }
        }
    }
}
