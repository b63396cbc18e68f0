//! The fields of a message or a disk record, as the trace shows them.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

use litemap::LiteMap;

/// A value that can list its fields. Derive it, or use [`inspect_as_display!`](crate::inspect_as_display).
pub trait Inspect {
    fn inspect(&self) -> Inspected;
}

/// The structure of an inspected value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Inspected {
    None,
    Flag(bool),
    Scalar(String),
    /// A node, by its index in the roster.
    Node(u16),
    List(Vec<Inspected>),
    /// A tuple struct or variant; a plain tuple has an empty name.
    Tuple(&'static str, Vec<Inspected>),
    Record(&'static str, Vec<(&'static str, Inspected)>),
}

impl Inspected {
    pub fn tuple(name: &'static str, fields: &[&dyn Inspect]) -> Inspected {
        Inspected::Tuple(name, fields.iter().map(|field| field.inspect()).collect())
    }

    pub fn record(name: &'static str, fields: &[(&'static str, &dyn Inspect)]) -> Inspected {
        Inspected::Record(name, fields.iter().map(|(label, field)| (*label, field.inspect())).collect())
    }

    pub fn list(items: impl IntoIterator<Item = impl Inspect>) -> Inspected {
        Inspected::List(items.into_iter().map(|item| item.inspect()).collect())
    }

    /// Formats the value on one line: `Vote: term 2, last (term 1, index 4)`. Wrappers are left out, and so are fields that
    /// are false, absent or empty.
    pub fn render(&self, node_name: &dyn Fn(u16) -> String) -> String {
        self.render_in(None, node_name)
    }

    /// `field` is the name of the field that holds the value, empty for an item, and `None` at the top.
    fn render_in(&self, field: Option<&str>, node_name: &dyn Fn(u16) -> String) -> String {
        let render_all = |items: &[Inspected], separator| {
            items.iter().map(|item| item.render_in(Some(""), node_name)).collect::<Vec<_>>().join(separator)
        };
        match self {
            Inspected::None => "none".to_owned(),
            Inspected::Flag(flag) => flag.to_string(),
            Inspected::Scalar(scalar) => scalar.clone(),
            Inspected::Node(index) => node_name(*index),
            Inspected::List(items) => format!("[{}]", render_all(items, ", ")),
            Inspected::Tuple("", items) => render_all(items, " "),
            Inspected::Tuple(name, items) => match &items[..] {
                [] => (*name).to_owned(),
                [inner] if inner.has_name_and_fields() => inner.render_in(field, node_name),
                _ => format!("{name} {}", render_all(items, ", ")),
            },
            Inspected::Record(name, fields) => {
                let shown = fields.iter().filter_map(|(label, value)| match value {
                    Inspected::None | Inspected::Flag(false) => None,
                    Inspected::List(items) if items.is_empty() => None,
                    Inspected::Flag(true) => Some((*label).to_owned()),
                    _ => Some(format!("{label} {}", value.render_in(Some(label), node_name))),
                });
                let shown = shown.collect::<Vec<_>>().join(", ");
                let repeats_field_name =
                    |field: &str| !field.is_empty() && name.to_lowercase().starts_with(&field.replace('_', ""));
                match field {
                    _ if shown.is_empty() => (*name).to_owned(),
                    None => format!("{name}: {shown}"),
                    Some(field) if repeats_field_name(field) => format!("({shown})"),
                    Some(_) => format!("{name} ({shown})"),
                }
            }
        }
    }

    fn has_name_and_fields(&self) -> bool {
        match self {
            Inspected::Tuple(name, items) => !name.is_empty() && !items.is_empty(),
            other => matches!(other, Inspected::Record(..)),
        }
    }
}

/// Implements [`Inspect`] for types that are shown as their `Display` output.
#[macro_export]
macro_rules! inspect_as_display {
    ($($type:ty),* $(,)?) => {$(
        impl $crate::Inspect for $type {
            fn inspect(&self) -> $crate::Inspected {
                $crate::Inspected::Scalar(self.to_string())
            }
        }
    )*};
}

inspect_as_display!(
    u8,
    u16,
    u32,
    u64,
    u128,
    i8,
    i16,
    i32,
    i64,
    char,
    str,
    String,
    crate::Text,
    std::convert::Infallible
);

/// Implements [`Inspect`] for generic types, each by an expression of the value.
macro_rules! inspect_by {
    ($(<$($parameter:ident),*> $type:ty: |$value:pat_param| $inspected:expr;)*) => {$(
        impl<$($parameter: Inspect),*> Inspect for $type {
            fn inspect(&self) -> Inspected {
                let $value = self;
                $inspected
            }
        }
    )*};
}

inspect_by! {
    <> (): |()| Inspected::None;
    <> bool: |flag| Inspected::Flag(*flag);
    <T> std::marker::PhantomData<T>: |_| Inspected::None;
    <T> Option<T>: |option| option.as_ref().map_or(Inspected::None, T::inspect);
    <T, E> Result<T, E>: |result| result.as_ref().map_or_else(|error| Inspected::tuple("Err", &[error]), T::inspect);
    <A, B> (A, B): |(a, b)| Inspected::tuple("", &[a, b]);
    <A, B, C> (A, B, C): |(a, b, c)| Inspected::tuple("", &[a, b, c]);
    <A, B, C, D> (A, B, C, D): |(a, b, c, d)| Inspected::tuple("", &[a, b, c, d]);
    <T> [T]: |items| Inspected::list(items);
    <T> Vec<T>: |items| Inspected::list(items);
    <T> VecDeque<T>: |items| Inspected::list(items);
    <T> BTreeSet<T>: |items| Inspected::list(items);
    <K, V> BTreeMap<K, V>: |entries| Inspected::list(entries);
    <K, V> LiteMap<K, V>: |entries| Inspected::list(entries.as_slice());
}

impl<T: Inspect, const N: usize> Inspect for [T; N] {
    fn inspect(&self) -> Inspected {
        Inspected::list(self)
    }
}

macro_rules! inspect_through {
    ($($pointer:ty),*) => {$(
        impl<T: Inspect + ?Sized> Inspect for $pointer {
            fn inspect(&self) -> Inspected {
                T::inspect(self)
            }
        }
    )*};
}

inspect_through!(&T, Box<T>, Arc<T>);

#[cfg(test)]
mod tests {
    use crate::{Inspect, Inspected};

    struct Node(u16);

    impl Inspect for Node {
        fn inspect(&self) -> Inspected {
            Inspected::Node(self.0)
        }
    }

    #[derive(Inspect)]
    struct Vote {
        leader: Node,
        epoch: u32,
    }

    #[derive(Inspect)]
    enum Message<T> {
        Notification { vote: Option<Vote>, retry: bool, to: Vec<Node>, value: T },
        Wrapped(Vote),
        Ping(u64),
        Heartbeat,
    }

    #[test]
    fn empty_fields_and_wrappers_are_left_out() {
        let vote = || Vote { leader: Node(3), epoch: 0 };
        for (message, expected) in [
            (
                Message::Notification {
                    vote: Some(vote()),
                    retry: true,
                    to: vec![Node(0), Node(1)],
                    value: "a\" }, b",
                },
                "Notification: vote (leader n4, epoch 0), retry, to [n1, n2], value a\" }, b",
            ),
            (Message::Notification { vote: None, retry: false, to: vec![], value: "none" }, "Notification: value none"),
            (Message::Wrapped(vote()), "Vote: leader n4, epoch 0"),
            (Message::Ping(7), "Ping 7"),
            (Message::Heartbeat, "Heartbeat"),
        ] {
            assert_eq!(message.inspect().render(&|index| format!("n{}", index + 1)), expected);
        }
    }
}
