//! Protobuf's JSON mapping, with the options of etcd's gateway.
//!
//! Output uses the original field names and omits default values. 64-bit integers are strings, bytes are base64 and
//! enums are names. Input may also have lowerCamelCase names, numbers for integers and enums, `null`, and unknown
//! fields.

use std::str::FromStr;

use base64::Engine;
use base64::engine::general_purpose::{STANDARD, STANDARD_NO_PAD, URL_SAFE_NO_PAD};
use serde_json::{Map, Value};

/// The names of an enum's values, indexed by number. Empty for other types.
pub type Names = &'static [&'static str];

/// A message, or the type of one of its fields.
pub trait Field {
    /// # Errors
    /// The field's path and the expected type.
    fn read(value: &Value, names: Names) -> Result<Self, String>
    where
        Self: Sized;

    fn write(&self, names: Names, out: &mut String);

    /// Whether this is the default value, which is not written.
    fn is_omitted(&self) -> bool;
}

/// The fields of a JSON object.
pub struct ObjectReader<'a>(&'a Map<String, Value>);

impl<'a> ObjectReader<'a> {
    pub fn new(value: &'a Value) -> Result<Self, String> {
        value.as_object().map(ObjectReader).ok_or_else(|| "expected an object".to_owned())
    }

    /// Reads a field, which has its default value if it is missing.
    pub fn field<T: Field + Default>(&self, name: &str, names: Names) -> Result<T, String> {
        match self.find(name) {
            Some(value) => T::read(value, names).map_err(|error| format!("{name}: {error}")),
            None => Ok(T::default()),
        }
    }

    fn find(&self, name: &str) -> Option<&'a Value> {
        self.0.get(name).or_else(|| self.0.get(&lower_camel_case(name))).filter(|value| !value.is_null())
    }
}

fn lower_camel_case(name: &str) -> String {
    let mut words = name.split('_');
    let mut result = words.next().unwrap_or_default().to_owned();
    for mut letters in words.map(str::chars) {
        result.extend(letters.next().map(|first| first.to_ascii_uppercase()).into_iter().chain(letters));
    }
    result
}

/// Writes the fields that do not have their default value, in the given order.
pub fn write_object(out: &mut String, fields: &[(&str, &dyn Field, Names)]) {
    out.push('{');
    for (index, (name, value, names)) in fields.iter().filter(|(_, value, _)| !value.is_omitted()).enumerate() {
        out.extend([if index == 0 { "\"" } else { ",\"" }, name, "\":"]);
        value.write(names, out);
    }
    out.push('}');
}

fn read_integer<T: FromStr>(value: &Value) -> Option<T> {
    match value {
        Value::String(digits) => digits.parse().ok(),
        // A float without a fraction, such as 1e3, is printed as an integer.
        Value::Number(number) if number.is_f64() => number.as_f64()?.to_string().parse().ok(),
        Value::Number(number) => number.to_string().parse().ok(),
        _ => None,
    }
}

macro_rules! integer_fields {
    ($($type:ty: $expected:literal),*) => {$(
        impl Field for $type {
            fn read(value: &Value, _: Names) -> Result<Self, String> {
                read_integer(value).ok_or_else(|| $expected.to_owned())
            }

            fn write(&self, _: Names, out: &mut String) {
                out.extend(["\"", &self.to_string(), "\""]);
            }

            fn is_omitted(&self) -> bool {
                *self == 0
            }
        }
    )*};
}

integer_fields!(i64: "expected a 64-bit integer", u64: "expected an unsigned 64-bit integer");

/// An enum. The API has no other 32-bit field.
impl Field for i32 {
    fn read(value: &Value, names: Names) -> Result<Self, String> {
        let by_name = names.iter().position(|name| value.as_str() == Some(name));
        let number = by_name.map(|index| index as i32).or_else(|| read_integer(value));
        number.ok_or_else(|| format!("expected one of {}", names.join(", ")))
    }

    fn write(&self, names: Names, out: &mut String) {
        match names.get(*self as usize) {
            Some(name) => out.extend(["\"", name, "\""]),
            None => out.push_str(&self.to_string()),
        }
    }

    fn is_omitted(&self) -> bool {
        *self == 0
    }
}

impl Field for bool {
    fn read(value: &Value, _: Names) -> Result<Self, String> {
        value.as_bool().ok_or_else(|| "expected true or false".to_owned())
    }

    fn write(&self, _: Names, out: &mut String) {
        out.push_str(if *self { "true" } else { "false" });
    }

    fn is_omitted(&self) -> bool {
        !self
    }
}

impl Field for String {
    fn read(value: &Value, _: Names) -> Result<Self, String> {
        value.as_str().map(str::to_owned).ok_or_else(|| "expected a string".to_owned())
    }

    fn write(&self, _: Names, out: &mut String) {
        out.push_str(&Value::from(self.as_str()).to_string());
    }

    fn is_omitted(&self) -> bool {
        self.is_empty()
    }
}

/// Bytes. Input may use either base64 alphabet, with or without padding.
impl Field for Vec<u8> {
    fn read(value: &Value, _: Names) -> Result<Self, String> {
        let decode = |text| STANDARD_NO_PAD.decode(text).or_else(|_| URL_SAFE_NO_PAD.decode(text)).ok();
        // The `base64` command wraps long lines, and Go's decoder skips the line breaks.
        let text = value.as_str().map(|text| text.replace(['\r', '\n'], ""));
        text.as_ref()
            .and_then(|text| decode(text.trim_end_matches('=')))
            .ok_or_else(|| "expected a base64 string".to_owned())
    }

    fn write(&self, _: Names, out: &mut String) {
        out.push('"');
        STANDARD.encode_string(self, out);
        out.push('"');
    }

    fn is_omitted(&self) -> bool {
        self.is_empty()
    }
}

impl<T: Field> Field for Vec<T> {
    fn read(value: &Value, names: Names) -> Result<Self, String> {
        let mut items = Vec::new();
        for item in value.as_array().ok_or("expected an array")? {
            items.push(T::read(item, names)?);
        }
        Ok(items)
    }

    fn write(&self, names: Names, out: &mut String) {
        out.push('[');
        for (index, item) in self.iter().enumerate() {
            out.push_str(if index == 0 { "" } else { "," });
            item.write(names, out);
        }
        out.push(']');
    }

    fn is_omitted(&self) -> bool {
        self.is_empty()
    }
}

impl<T: Field> Field for Option<T> {
    fn read(value: &Value, names: Names) -> Result<Self, String> {
        T::read(value, names).map(Some)
    }

    fn write(&self, names: Names, out: &mut String) {
        match self {
            Some(value) => value.write(names, out),
            None => out.push_str("null"),
        }
    }

    fn is_omitted(&self) -> bool {
        self.is_none()
    }
}
