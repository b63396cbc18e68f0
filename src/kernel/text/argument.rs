//! Converts an argument of `text!`: a [`Text`] is kept, and any other `Display` value becomes data.
//!
//! Method resolution tries [`FromText`] before it adds the reference that [`FromDisplay`] needs ("autoref specialization").

use std::fmt::Display;

use crate::Text;

/// A borrowed argument of `text!`.
pub struct Argument<'a, T: ?Sized>(pub &'a T);

/// A [`Text`] behind any number of references.
pub trait IsText {
    fn cloned_text(&self) -> Text;
}

impl IsText for Text {
    fn cloned_text(&self) -> Text {
        self.clone()
    }
}

impl<T: IsText> IsText for &T {
    fn cloned_text(&self) -> Text {
        T::cloned_text(self)
    }
}

impl<T: IsText> IsText for &mut T {
    fn cloned_text(&self) -> Text {
        T::cloned_text(self)
    }
}

/// The preferred conversion, for arguments that are already a [`Text`].
pub trait FromText {
    fn to_text(&self) -> Text;
}

impl<T: IsText> FromText for Argument<'_, T> {
    fn to_text(&self) -> Text {
        self.0.cloned_text()
    }
}

/// The fallback conversion, for any other `Display` argument.
pub trait FromDisplay {
    fn to_text(&self) -> Text;
}

impl<T: Display + ?Sized> FromDisplay for &Argument<'_, T> {
    fn to_text(&self) -> Text {
        Text::data(self.0)
    }
}
