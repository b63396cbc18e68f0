//! Declares each string once, with its translation beside it.

/// Declares a struct of strings, its values `EN` and `ZH`, and `of`, which picks the one in the language of a
/// [`Strings`](crate::Strings). A module has at most one table.
///
/// ```text
/// string_table! {
///     pub struct DialogStrings {
///         close: "Close", "关闭";
///         off_on[2]: ["off", "on"], ["关", "开"];
///     }
/// }
/// ```
#[macro_export]
macro_rules! string_table {
    (@type) => { &'static str };
    (@type $length:literal) => { [&'static str; $length] };
    (
        $(#[$attribute:meta])*
        $visibility:vis struct $name:ident {
            $($(#[$field_attribute:meta])* $field:ident $([$length:literal])?: $english:expr, $chinese:expr;)*
        }
    ) => {
        $(#[$attribute])*
        $visibility struct $name {
            $($(#[$field_attribute])* pub $field: $crate::string_table!(@type $($length)?),)*
        }

        $visibility static EN: $name = $name { $($field: $english,)* };
        $visibility static ZH: $name = $name { $($field: $chinese,)* };

        impl $name {
            pub fn of(strings: &$crate::Strings) -> &'static $name {
                if strings.is_translated() { &ZH } else { &EN }
            }
        }
    };
}
