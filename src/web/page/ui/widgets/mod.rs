//! Small pieces of markup that several components use.

pub mod action_button;
pub mod action_list;
pub mod diagnostic;
pub mod field;
pub mod glossary_text;
pub mod glyphs;
pub mod icons;
pub mod learn_link;
pub mod play_button;
pub mod qr;
pub mod qr_path;
pub mod select;
pub mod stepped_slider;
pub mod switch;
