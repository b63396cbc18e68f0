//! A table from English templates to another wording.

use std::collections::BTreeMap;

#[derive(Clone, Debug, Default)]
pub struct Catalog(BTreeMap<Box<str>, Box<str>>);

impl Catalog {
    /// Reads pairs of lines: a template, then its other wording. Blank lines are ignored, and a later pair wins.
    pub fn parse(tables: &str) -> Catalog {
        let mut catalog = Catalog::default();
        catalog.0.extend(Catalog::pairs(tables).map(|(template, wording)| (template.into(), wording.into())));
        catalog
    }

    /// The pairs of a table, in its order.
    pub fn pairs(table: &str) -> impl Iterator<Item = (&str, &str)> {
        let mut lines = table.lines().filter(|line| !line.is_empty());
        std::iter::from_fn(move || Some((lines.next()?, lines.next()?)))
    }

    pub fn get(&self, template: &str) -> Option<&str> {
        self.0.get(template).map(|wording| &**wording)
    }

    pub fn iter(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().map(|(template, wording)| (&**template, &**wording))
    }
}
