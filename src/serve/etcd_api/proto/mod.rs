//! The messages of etcd's API, with their protobuf and JSON encodings.
//!
//! A `oneof` is declared as separate fields, which have the same encoding. An enum is an `int32` with a list of names.

/// Declares messages. A field is `TAG name "JSON name": type [prost attributes] in ENUM_NAMES`. The JSON name is
/// needed only if it differs from the field's name.
macro_rules! messages {
    ($($(#[$doc:meta])* $name:ident {
        $($tag:tt $field:ident $($json:literal)?: $type:ty [$($kind:tt)*] $(in $names:ident)?,)*
    })*) => {$(
        $(#[$doc])*
        #[derive(prost::Message)]
        #[prost(skip_debug)]
        pub struct $name {
            $(#[prost($($kind)*, tag = $tag)] pub $field: $type,)*
        }

        impl $crate::json::Field for $name {
            fn read(value: &serde_json::Value, _: $crate::json::Names) -> Result<Self, String> {
                let _object = $crate::json::ObjectReader::new(value)?;
                Ok($name {
                    $($field: _object.field(messages!(@name $field $($json)?), messages!(@names $($names)?))?,)*
                })
            }

            fn write(&self, _: $crate::json::Names, out: &mut String) {
                $crate::json::write_object(out, &[
                    $((messages!(@name $field $($json)?), &self.$field, messages!(@names $($names)?)),)*
                ]);
            }

            fn is_omitted(&self) -> bool {
                false
            }
        }
    )*};
    (@name $field:ident) => { stringify!($field) };
    (@name $field:ident $json:literal) => { $json };
    (@names) => { &[] };
    (@names $names:ident) => { $names };
}

pub mod auth;
pub mod cluster;
pub mod concurrency;
pub mod kv;
pub mod lease;
pub mod maintenance;
pub mod watch;

messages! {
    ResponseHeader {
        1 cluster_id: u64 [uint64],
        2 member_id: u64 [uint64],
        3 revision: i64 [int64],
        4 raft_term: u64 [uint64],
    }

    /// A request without fields, or whose fields make no difference to the model.
    Empty {}

    /// A response without further fields, such as that to `Compact`.
    HeaderResponse {
        1 header: Option<ResponseHeader> [message, optional],
    }
}
