//! Serialization. A binary format carries a text's structure, so that the receiver can translate it; JSON gets the English.
//!
//! Serialization visits every text in a value, however deeply nested, so translation of whole values hooks in here.

use std::borrow::Cow;
use std::cell::RefCell;
use std::rc::Rc;

use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::message::{Composed, Repr};
use crate::{Catalog, Text};

#[derive(Serialize, Deserialize)]
enum Encoded<'t> {
    Data(Cow<'t, str>),
    Verbatim(Cow<'t, str>),
    Key(Cow<'t, str>),
    Composed(Cow<'t, Composed>),
}

type Rewrite = Rc<dyn Fn(&Text) -> String>;

thread_local! {
    /// serde cannot pass context to a nested value. This is set only during a call of `with_rewrite`.
    static REWRITE: RefCell<Option<Rewrite>> = const { RefCell::new(None) };
}

/// Runs `serialize`. Every text that it serializes is written as the verbatim result of `rewrite`.
pub fn with_rewrite<T>(rewrite: impl Fn(&Text) -> String + 'static, serialize: impl FnOnce() -> T) -> T {
    let outer = REWRITE.replace(Some(Rc::new(rewrite)));
    let result = serialize();
    REWRITE.set(outer);
    result
}

/// Runs `serialize`. Every text that it serializes is written in the catalog's language.
pub fn with_translation<T>(catalog: &Rc<Catalog>, serialize: impl FnOnce() -> T) -> T {
    let catalog = Rc::clone(catalog);
    with_rewrite(move |text| text.translate(&catalog), serialize)
}

impl Serialize for Text {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let rewritten = REWRITE.with_borrow(|rewrite| rewrite.as_ref().map(|rewrite| rewrite(self)));
        if serializer.is_human_readable() {
            return serializer.serialize_str(rewritten.as_deref().unwrap_or(self));
        }
        let encoded = match (rewritten, &self.0) {
            (Some(rewritten), _) => Encoded::Verbatim(rewritten.into()),
            (None, Repr::Data(_)) => Encoded::Data(self.as_str().into()),
            (None, Repr::Verbatim(_)) => Encoded::Verbatim(self.as_str().into()),
            (None, Repr::Key(_) | Repr::StaticKey(_)) => Encoded::Key(self.as_str().into()),
            (None, Repr::Composed(composed)) => Encoded::Composed(Cow::Borrowed(&composed.0)),
        };
        encoded.serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Text {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Text, D::Error> {
        if deserializer.is_human_readable() {
            return String::deserialize(deserializer).map(Text::key);
        }
        Ok(match Encoded::deserialize(deserializer)? {
            Encoded::Data(data) => Text::from(data.into_owned()),
            Encoded::Verbatim(text) => Text::verbatim(text),
            Encoded::Key(key) => Text::key(key),
            Encoded::Composed(composed) => Text::composed(composed.into_owned()),
        })
    }
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use crate::{Catalog, Text, text, with_translation};

    #[test]
    fn a_received_text_can_be_translated_and_json_is_plain() {
        let catalog = Rc::new(Catalog::parse("{node} is {state}\n{node} 已{state}\ndown\n宕机\n"));
        let sent = vec![Some(text!("{node} is {state}", node = "n1", state = text!("down")))];
        let round_trip = |bytes: Vec<u8>| postcard::from_bytes::<Vec<Option<Text>>>(&bytes).unwrap();
        let received = round_trip(postcard::to_allocvec(&sent).unwrap());
        assert_eq!(received, sent);
        let translated = round_trip(with_translation(&catalog, || postcard::to_allocvec(&received).unwrap()));
        assert_eq!(translated[0].as_deref(), Some("n1 已宕机"));
        assert_eq!(serde_json::to_string(&received).unwrap(), r#"["n1 is down"]"#);
    }
}
