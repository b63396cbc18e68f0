//! [`Text`]: a string that keeps its template and arguments.

use std::borrow::{Borrow, Cow};
use std::cmp::Ordering;
use std::fmt::{self, Debug, Display};
use std::hash::{Hash, Hasher};
use std::ops::Deref;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::Catalog;
use crate::template::fill;

/// A user-visible string. It dereferences to its English form, by which it is also compared and hashed.
#[derive(Clone)]
pub struct Text(pub(crate) Repr);

/// No larger than a `String`, because long runs keep many texts.
#[derive(Clone)]
pub(crate) enum Repr {
    Data(Box<str>),
    Verbatim(Box<str>),
    Key(Box<str>),
    StaticKey(&'static str),
    /// The structure and its cached English form.
    Composed(Arc<(Composed, Box<str>)>),
}

#[derive(Clone, Serialize, Deserialize)]
pub(crate) enum Composed {
    Template(Cow<'static, str>, Vec<Text>),
    /// Items folded from the left with a template of two placeholders.
    Joined(Cow<'static, str>, Vec<Text>),
    Capitalized(Text),
    Lowercased(Text),
}

/// A component of a text; see [`Text::visit`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TextPart<'t> {
    /// A template or a message without arguments, which a catalog should have.
    Key(&'t str),
    /// A name or a value.
    Data(&'t str),
}

impl Text {
    /// A name, number or value. It is never translated, and should contain no prose.
    pub fn data(value: impl Display) -> Text {
        Text::from(value.to_string())
    }

    /// Prose that is deliberately not translated, such as a script line or a product's error string.
    pub fn verbatim(value: impl Display) -> Text {
        Text(Repr::Verbatim(value.to_string().into()))
    }

    /// A message that is only known at run time, such as a scenario's title. It is translated if a catalog has it.
    pub fn key(message: impl Into<String>) -> Text {
        Text(Repr::Key(message.into().into()))
    }

    /// Use `text!`, which checks the placeholders. `args` are in the order of the placeholders' first occurrence.
    #[doc(hidden)]
    pub fn template(template: &'static str, args: Vec<Text>) -> Text {
        Text::composed(Composed::Template(template.into(), args))
    }

    /// A template whose placeholders are indexes into `args`: `{0}`, `{1}`.
    pub fn positional(template: &'static str, args: impl IntoIterator<Item = Text>) -> Text {
        Text::template(template, args.into_iter().collect())
    }

    /// Joins items with a template of two placeholders, such as `"{first}; {next}"`.
    pub fn join(pattern: &'static str, items: impl IntoIterator<Item = impl Into<Text>>) -> Text {
        Text::composed(Composed::Joined(pattern.into(), items.into_iter().map(Into::into).collect()))
    }

    /// Joins names or nouns with commas.
    pub fn list(items: impl IntoIterator<Item = impl Into<Text>>) -> Text {
        Text::join("{item}, {next}", items)
    }

    /// Joins clauses with commas; Chinese has another comma for these than for lists.
    pub fn clauses(items: impl IntoIterator<Item = impl Into<Text>>) -> Text {
        Text::join("{clause}, {next}", items)
    }

    /// Joins sentences with full stops, and puts none at the end.
    pub fn sentences(items: impl IntoIterator<Item = impl Into<Text>>) -> Text {
        Text::join("{sentence}. {next}", items)
    }

    /// Capitalizes the English form, unless the first word is a name such as `n1`.
    #[must_use]
    pub fn capitalized(&self) -> Text {
        Text::composed(Composed::Capitalized(self.clone()))
    }

    /// Lowercases the first letter of the English form, unless the first word is an acronym or a name like `ZooKeeper`.
    #[must_use]
    pub fn lowercased(&self) -> Text {
        Text::composed(Composed::Lowercased(self.clone()))
    }

    pub(crate) fn composed(composed: Composed) -> Text {
        let english = match &composed {
            Composed::Template(template, args) => fill(template, template, args),
            Composed::Joined(pattern, items) => join(pattern, pattern, items),
            Composed::Capitalized(text) => change_first_letter(text, str::make_ascii_uppercase),
            Composed::Lowercased(text) => change_first_letter(text, str::make_ascii_lowercase),
        };
        Text(Repr::Composed(Arc::new((composed, english.into()))))
    }

    pub fn as_str(&self) -> &str {
        match &self.0 {
            Repr::Data(english) | Repr::Verbatim(english) | Repr::Key(english) => english,
            Repr::StaticKey(english) => english,
            Repr::Composed(composed) => &composed.1,
        }
    }

    /// Formats the text with the catalog's translation of each template. Missing templates stay English.
    pub fn translate(&self, catalog: &Catalog) -> String {
        let translate_all = |texts: &[Text]| texts.iter().map(|text| text.translate(catalog)).collect::<Vec<_>>();
        match &self.0 {
            Repr::Data(_) | Repr::Verbatim(_) => self.to_string(),
            Repr::Key(_) | Repr::StaticKey(_) => catalog.get(self).unwrap_or(self).to_owned(),
            Repr::Composed(composed) => match &composed.0 {
                Composed::Template(key, args) => fill(catalog.get(key).unwrap_or(key), key, &translate_all(args)),
                Composed::Joined(key, items) => join(catalog.get(key).unwrap_or(key), key, &translate_all(items)),
                Composed::Capitalized(text) | Composed::Lowercased(text) => {
                    let translated = text.translate(catalog);
                    if *text == translated { self.to_string() } else { translated }
                }
            },
        }
    }

    /// The untranslated arguments of the text, such as names and numbers, in the order of their placeholders.
    pub fn values(&self) -> Vec<&str> {
        match &self.0 {
            Repr::Data(value) | Repr::Verbatim(value) => vec![value],
            Repr::Key(_) | Repr::StaticKey(_) => Vec::new(),
            Repr::Composed(composed) => match &composed.0 {
                Composed::Template(_, texts) | Composed::Joined(_, texts) => {
                    texts.iter().flat_map(Text::values).collect()
                }
                Composed::Capitalized(text) | Composed::Lowercased(text) => text.values(),
            },
        }
    }

    /// Calls `visitor` with every key and every piece of data in the text.
    pub fn visit(&self, visitor: &mut dyn FnMut(TextPart)) {
        match &self.0 {
            Repr::Verbatim(_) => {}
            Repr::Data(_) => visitor(TextPart::Data(self)),
            Repr::Key(_) | Repr::StaticKey(_) => visitor(TextPart::Key(self)),
            Repr::Composed(composed) => match &composed.0 {
                Composed::Template(key, texts) | Composed::Joined(key, texts) => {
                    visitor(TextPart::Key(key));
                    texts.iter().for_each(|text| text.visit(visitor));
                }
                Composed::Capitalized(text) | Composed::Lowercased(text) => text.visit(visitor),
            },
        }
    }
}

fn join(translation: &str, pattern: &str, items: &[impl AsRef<str>]) -> String {
    let Some((first, rest)) = items.split_first() else { return String::new() };
    rest.iter().fold(first.as_ref().to_owned(), |joined, item| fill(translation, pattern, &[&joined, item.as_ref()]))
}

/// Changes the first letter if the rest of the first word is lower-case letters.
fn change_first_letter(text: &str, change: fn(&mut str)) -> String {
    let word = text.split([' ', ',', ':', '\'', '-']).next().unwrap_or_default();
    let mut text = text.to_owned();
    if word.chars().skip(1).all(|char| char.is_ascii_lowercase())
        && let Some(first) = text.get_mut(..1)
    {
        change(first);
    }
    text
}

/// A message without arguments, which is its own key.
impl From<&'static str> for Text {
    fn from(message: &'static str) -> Text {
        Text(Repr::StaticKey(message))
    }
}

/// Data, as [`Text::data`].
impl From<String> for Text {
    fn from(data: String) -> Text {
        Text(Repr::Data(data.into()))
    }
}

impl From<&Text> for Text {
    fn from(text: &Text) -> Text {
        text.clone()
    }
}

macro_rules! data_from {
    ($($type:ty),*) => {$(
        impl From<$type> for Text {
            fn from(value: $type) -> Text {
                Text::data(value)
            }
        }
    )*};
}

data_from!(&String, Arc<str>, &Arc<str>, u8, u16, u32, u64, usize, i32, i64);

impl Default for Text {
    fn default() -> Text {
        Text::from(String::new())
    }
}

impl Deref for Text {
    type Target = str;

    fn deref(&self) -> &str {
        self.as_str()
    }
}

impl AsRef<str> for Text {
    fn as_ref(&self) -> &str {
        self
    }
}

impl Borrow<str> for Text {
    fn borrow(&self) -> &str {
        self
    }
}

impl Display for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Display::fmt(self.as_str(), f)
    }
}

impl Debug for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Debug::fmt(self.as_str(), f)
    }
}

macro_rules! equal_to {
    ($($type:ty),*) => {$(
        impl PartialEq<$type> for Text {
            fn eq(&self, other: &$type) -> bool {
                self.as_str() == AsRef::<str>::as_ref(other)
            }
        }
    )*};
}

equal_to!(Text, str, &str, String);

impl Eq for Text {}

impl PartialOrd for Text {
    fn partial_cmp(&self, other: &Text) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Text {
    fn cmp(&self, other: &Text) -> Ordering {
        self.as_str().cmp(other)
    }
}

impl Hash for Text {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.as_str().hash(state);
    }
}

#[cfg(test)]
mod tests {
    use crate::{Catalog, Text, TextPart, text};

    fn chinese(text: &Text) -> String {
        let table = "{node} is waiting for {target}\n{node} 正在等待 {target}\n\na quorum\n多数派\nleader\nLeader\n\
            {1} follows {0}\n{0} 的 Follower 是 {1}\n{a} before {b}, {a}\n{b}（晚于 {a}）\n";
        text.translate(&Catalog::parse(&format!("{}{table}", include_str!("chinese.txt"))))
    }

    #[test]
    fn a_template_is_looked_up_before_it_is_formatted() {
        let (node, target) = ("n1", text!("a quorum"));
        let text = text!("{node} is waiting for {target}");
        assert_eq!(text, "n1 is waiting for a quorum");
        assert_eq!(chinese(&text), "n1 正在等待多数派");
        assert_eq!(chinese(&text!("{node} is waiting for {target}", target = &&target)), "n1 正在等待多数派");
    }

    #[test]
    fn data_is_never_translated_or_read_as_a_template() {
        let text = text!("{node} is waiting for {target}", node = "{target}", target = "a quorum");
        assert_eq!(chinese(&text), "{target} 正在等待 a quorum");
        assert_eq!(chinese(&Text::verbatim("leader")), "leader");
        assert_eq!(chinese(&Text::key("leader")), "Leader");
    }

    #[test]
    fn a_translation_may_reorder_its_arguments() {
        assert_eq!(chinese(&text!("{a} before {b}, {a}", b = 2, a = 1)), "2（晚于 1）");
        let text = Text::positional("{1} follows {0}", [Text::data("n1"), Text::data("n2")]);
        assert_eq!((text.as_str(), chinese(&text).as_str()), ("n2 follows n1", "n1 的 Follower 是 n2"));
    }

    #[test]
    fn lists_use_the_separators_of_the_language() {
        let list = Text::list([Text::data("n1"), Text::data("n2"), text!("a quorum")]);
        assert_eq!((list.as_str(), chinese(&list).as_str()), ("n1, n2, a quorum", "n1、n2、多数派"));
        assert_eq!(chinese(&Text::clauses(["leader", "a quorum"])), "Leader，多数派");
        assert_eq!(Text::list(Vec::<Text>::new()), "");
    }

    #[test]
    fn case_changes_leave_names_unchanged() {
        assert_eq!(text!("a quorum").capitalized(), "A quorum");
        assert_eq!(chinese(&text!("a quorum").capitalized()), "多数派");
        assert_eq!(text!("n1's disk fails").capitalized(), "n1's disk fails");
        assert_eq!(text!("The link is cut").lowercased(), "the link is cut");
        assert_eq!(text!("ZooKeeper starts").lowercased(), "ZooKeeper starts");
    }

    #[test]
    fn visit_yields_keys_and_data() {
        let text = text!("{node} is waiting for {target}", node = "n1", target = Text::verbatim("put x 1"));
        let mut expected = [TextPart::Key("{node} is waiting for {target}"), TextPart::Data("n1")].into_iter();
        text.visit(&mut |part| assert_eq!(Some(part), expected.next()));
        assert_eq!(expected.next(), None);
    }
}
