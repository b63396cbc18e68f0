//! What no single server knows: whether what is said of a client is what the client has said.

use sim::{Judgements, What, Witness};
use text::text;

use super::{Keeper, Output};

/// The claims that are judged here, as things happen.
#[derive(Clone, Copy)]
pub enum Judged {
    Writer,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ghost {
    pub judgements: Judgements,
}

impl Ghost {
    pub fn witness<P: Keeper>(&mut self, seen: &Witness<'_, P>) {
        let What::Output { output } = seen.what else { return };
        let is_right = match P::told(output) {
            Some(Output::Published(_)) => true,
            Some(Output::Overwritten(_)) => false,
            Some(Output::Changed(_)) | None => return,
        };
        self.judgements.judge(Judged::Writer as u8, is_right, &[seen.node], || {
            text!("overwrote the data of its own client with a replica from another server")
        });
    }
}
