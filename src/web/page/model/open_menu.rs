//! The entries of an open menu. They are chosen when it opens, and keep their places while the run goes on.

use text::Text;
use ui_strings::{Strings, string_table};
use worker_api::frame::NodeAction;

string_table! {
    pub struct MenuStrings {
        not_applicable: "this no longer applies", "当前已不适用";
        no_other_actions: "No other actions", "没有其他操作";
    }
}

/// Script words that undo each other.
const INVERSE_WORDS: [(&str, &str); 10] = [
    ("crash", "restart"),
    ("pause", "resume"),
    ("isolate", "rejoin"),
    ("cut", "heal"),
    ("hold", "release"),
    ("lock", "unlock"),
    ("register", "deregister"),
    ("promote", "demote"),
    ("leave", "join"),
    ("drain", "start"),
];
/// Requests that the workload also makes. Their entries would otherwise flip by themselves.
const WORKLOAD_WORDS: [&str; 4] = ["lock", "unlock", "register", "deregister"];
/// A command that ends with one of these words turns a fault off.
const OFF_WORDS: [&str; 4] = ["off", "0s", "0%", "0ppm"];

#[derive(Clone, Debug, PartialEq)]
pub struct OpenMenu {
    pub primary: Vec<NodeAction>,
    /// Whether some actions were not among the primary ones when the menu opened.
    pub has_more: bool,
    /// The list under "More", while it is open. It includes the actions that have appeared since the menu opened.
    pub more: Option<Vec<NodeAction>>,
    /// The command of the primary entry that the user pressed last.
    pub pressed: String,
}

impl OpenMenu {
    pub fn new(actions: &[NodeAction], max_primary: usize) -> OpenMenu {
        let primary: Vec<_> = actions.iter().filter(|action| action.is_primary).take(max_primary).cloned().collect();
        OpenMenu { has_more: primary.len() < actions.len(), primary, more: None, pressed: String::new() }
    }

    pub fn is_empty(&self) -> bool {
        self.primary.is_empty() && !self.has_more
    }

    /// Brings each entry up to date with the selection's current `actions`, and opens or closes the list.
    pub fn update(&mut self, actions: &[NodeAction], shows_more: bool, strings: &Strings) {
        update_entries(&mut self.primary, actions, &self.pressed, strings);

        match &mut self.more {
            _ if !shows_more => self.more = None,
            Some(entries) => update_entries(entries, actions, &self.pressed, strings),
            None => {
                self.more = Some(actions.iter().filter(|action| !is_listed(&self.primary, action)).cloned().collect())
            }
        }
    }
}

/// An entry that cannot be used gives its place to its inverse, or else stays disabled.
fn update_entries(entries: &mut [NodeAction], actions: &[NodeAction], pressed: &str, strings: &Strings) {
    let is_enabled = |action: &&NodeAction| action.disabled_reason.is_none();

    for index in 0..entries.len() {
        let entry = &entries[index];
        // An argument can change while the label stays, such as the transaction to commit.
        let same = actions
            .iter()
            .find(|action| !entry.command.is_empty() && action.command == entry.command)
            .or_else(|| actions.iter().find(|action| action.label == entry.label));
        let is_request = entry.command.split(' ').any(|word| WORKLOAD_WORDS.contains(&word));
        let inverse = || {
            if is_request && entry.command != pressed {
                return None;
            }
            let mut candidates = actions.iter().filter(is_enabled).filter(|action| !is_listed(entries, action));
            candidates.find(|action| undoes(&action.command, &entry.command) || undoes(&entry.command, &action.command))
        };

        match same.filter(is_enabled).or_else(inverse).or(same) {
            Some(action) => entries[index] = action.clone(),
            None => entries[index].disabled_reason = Some(Text::verbatim(MenuStrings::of(strings).not_applicable)),
        }
    }
}

fn is_listed(entries: &[NodeAction], action: &NodeAction) -> bool {
    entries.iter().any(|entry| entry.command == action.command)
}

/// Whether a line of `inverse` undoes a line of `command`. A group's command has a line per node.
fn undoes(inverse: &str, command: &str) -> bool {
    inverse.lines().any(|inverse| command.lines().any(|line| undoes_line(inverse, line)))
}

fn undoes_line(inverse: &str, line: &str) -> bool {
    if line.starts_with("partition ") {
        return inverse.starts_with("heal");
    }

    if let Some((fault, _)) = inverse.rsplit_once(' ').filter(|(_, last)| OFF_WORDS.contains(last)) {
        return line == fault || line.rsplit_once(' ').is_some_and(|(start, _)| start == fault);
    }

    let inverse_word = |word| INVERSE_WORDS.iter().find(|pair| pair.0 == word).map_or(word, |pair| pair.1);
    line.split(' ').map(inverse_word).eq(inverse.split(' '))
}

#[cfg(test)]
mod tests {
    use ui_strings::EN;
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    fn actions(lines: &[&str]) -> Vec<NodeAction> {
        let action = |line: &&str| NodeAction {
            label: Text::verbatim(*line),
            command: (*line).to_owned(),
            disabled_reason: None,
            is_primary: true,
        };
        lines.iter().map(action).collect()
    }

    /// Returns each entry's command, and whether it is enabled.
    fn states(entries: &[NodeAction]) -> Vec<(&str, bool)> {
        entries.iter().map(|entry| (entry.command.as_str(), entry.disabled_reason.is_none())).collect()
    }

    #[wasm_bindgen_test]
    fn an_inverse_takes_the_place_of_its_action() {
        let pairs = [
            ("crash n1", "restart n1"),
            ("cut n1 -> n2", "heal n1 -> n2"),
            ("cut n2 -> n1", "heal n2 -> n1"),
            ("c1 lock a", "c1 unlock a"),
            ("pause n2", "resume n1\nresume n2"),
            ("disk-error n1", "disk-error n1 off"),
            ("clock n1 rate 100000ppm", "clock n1 rate 0ppm"),
        ];
        let faults = actions(&pairs.map(|pair| pair.0));
        let inverses = actions(&pairs.map(|pair| pair.1));
        let mut menu = OpenMenu::new(&faults, pairs.len());

        for expected in [inverses, faults] {
            let reordered: Vec<_> = expected.iter().rev().cloned().collect();
            menu.pressed = menu.primary[3].command.clone();
            menu.update(&reordered, false, &EN);
            assert_eq!(menu.primary, expected);
        }
    }

    #[wasm_bindgen_test]
    fn a_request_of_the_workload_does_not_flip_an_entry() {
        let mut menu = OpenMenu::new(&actions(&["c1 lock a"]), 1);
        menu.update(&actions(&["c1 unlock a"]), false, &EN);
        assert_eq!(states(&menu.primary), [("c1 lock a", false)]);
    }

    #[wasm_bindgen_test]
    fn a_missing_action_is_disabled_and_a_new_one_waits_for_the_list_to_open() {
        let before = actions(&["t1 give up", "crash t1", "stop t1"]);
        let after = actions(&["t1 commit", "crash t1"]);
        let mut menu = OpenMenu::new(&before, 2);
        menu.update(&before, true, &EN);

        menu.update(&after, true, &EN);
        assert_eq!(states(&menu.primary), [("t1 give up", false), ("crash t1", true)]);
        assert_eq!(states(menu.more.as_ref().unwrap()), [("stop t1", false)]);

        menu.update(&after, false, &EN);
        menu.update(&after, true, &EN);
        assert_eq!(states(menu.more.as_ref().unwrap()), [("t1 commit", true)]);

        menu.update(&before, false, &EN);
        assert_eq!(menu.primary, before[..2]);
    }
}
