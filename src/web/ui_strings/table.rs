//! Declares each string once, with its translation beside it.

/// Declares a struct of strings, its values `EN` and `ZH`, and `of`, which picks the one in the language of a
/// [`Strings`](crate::Strings). A module has at most one table.
///
/// `name[N]` is an array of `N` strings, and `name(N)` is a [`Template`](crate::Template) with `N` placeholders.
///
/// ```text
/// string_table! {
///     pub struct DialogStrings {
///         close: "Close", "关闭";
///         off_on[2]: ["off", "on"], ["关", "开"];
///         page_of(2): "Page {} of {}", "第 {} 页，共 {} 页";
///     }
/// }
/// ```
#[macro_export]
macro_rules! string_table {
    (@type) => { &'static str };
    (@type [$length:literal]) => { [&'static str; $length] };
    (@type ($count:literal)) => { $crate::Template<$count> };
    (@value $text:expr) => { $text };
    (@value $text:expr, $count:literal) => { $crate::Template::new($text) };
    (
        $(#[$attribute:meta])*
        $visibility:vis struct $name:ident {
            $(
                $(#[$field_attribute:meta])*
                $field:ident $([$length:literal])? $(($count:literal))?: $english:expr, $chinese:expr;
            )*
        }
    ) => {
        $(#[$attribute])*
        $visibility struct $name {
            $($(#[$field_attribute])* pub $field: $crate::string_table!(@type $([$length])? $(($count))?),)*
        }

        $visibility static EN: $name = $name { $($field: $crate::string_table!(@value $english $(, $count)?),)* };
        $visibility static ZH: $name = $name { $($field: $crate::string_table!(@value $chinese $(, $count)?),)* };

        impl $name {
            pub fn of(strings: &$crate::Strings) -> &'static $name {
                if strings.is_translated() { &ZH } else { &EN }
            }
        }
    };
}
