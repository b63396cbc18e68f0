//! What the page has of its browser: the address, what is kept between visits, light or dark and the language, and files
//! that lie beside it.

pub mod entries;
pub mod files;
pub mod fragment;
pub mod given;
pub mod memory;
pub mod menu;
pub mod notes;
pub mod site;
pub mod theme;
pub mod translation;
