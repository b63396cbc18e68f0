//! Translation tables.

use std::collections::BTreeMap;

/// Maps English templates to their translations.
#[derive(Clone, Debug, Default)]
pub struct Catalog(BTreeMap<Box<str>, Box<str>>);

impl Catalog {
    /// Parses pairs of lines: a template, then its translation. Blank lines are ignored, and a later pair wins.
    pub fn parse(tables: &str) -> Catalog {
        let mut catalog = Catalog::default();
        catalog.0.extend(Catalog::pairs(tables).map(|(template, translation)| (template.into(), translation.into())));
        catalog
    }

    /// Returns the `(template, translation)` pairs of a table, in file order.
    pub fn pairs(table: &str) -> impl Iterator<Item = (&str, &str)> {
        let mut lines = table.lines().filter(|line| !line.is_empty());
        std::iter::from_fn(move || Some((lines.next()?, lines.next()?)))
    }

    pub fn get(&self, template: &str) -> Option<&str> {
        self.0.get(template).map(|translation| &**translation)
    }

    pub fn iter(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().map(|(template, translation)| (&**template, &**translation))
    }
}
