//! The page's own strings in English and Chinese, and number formatting. Systems have their own translation tables.

mod chinese;
pub mod format;
mod english;
pub mod state_text;
pub mod glossary;

use worker_api::TraceKind;

pub use chinese::ZH;
pub use english::EN;

/// The strings of one language. In a template for [`fill`], `{}` is a value, and a later `{s}` is a plural "s" unless
/// that value is 1.
pub struct Strings {
    pub language_tag: &'static str,
    /// The name of the other language, in that language.
    pub other_language: &'static str,
    pub scenarios: &'static str,
    pub options: &'static str,
    pub share: &'static str,
    pub keys: &'static str,
    pub seed: &'static str,
    pub theme: &'static str,
    pub menu: &'static str,
    pub close: &'static str,
    pub starting: &'static str,
    pub translation_failed: &'static str,
    pub simulator_restarted: &'static str,
    pub simulator_crashed: &'static str,
    pub simulator_unavailable: &'static str,
    pub reload: &'static str,
    pub broken_link: &'static str,
    pub not_applied: &'static str,
    pub stage: &'static str,
    pub clock: &'static str,
    pub idle: &'static str,
    pub down: &'static str,
    pub crashed: &'static str,
    pub power_lost: &'static str,
    pub paused: &'static str,
    pub cut_both: &'static str,
    pub cut_from: &'static str,
    pub link: &'static str,
    pub more: &'static str,
    pub message: &'static str,
    pub operation: &'static str,
    pub pending: &'static str,
    pub outcome_ok: &'static str,
    pub link_cut: &'static str,
    pub timer: &'static str,
    pub final_wait: &'static str,
    pub votes_for: &'static str,
    pub votes_itself: &'static str,
    pub vote_granted: &'static str,
    pub vote_requested: &'static str,
    pub vote_rejected: &'static str,
    pub probing: &'static str,
    pub replicating: &'static str,
    pub sending_snapshot: &'static str,
    pub electing: &'static str,
    pub tally: &'static str,
    pub unconfirmed_leader: &'static str,
    pub catching_up: &'static str,
    pub observing: &'static str,
    pub log_on_disk: &'static str,
    pub log_positions: &'static str,
    pub of: &'static str,
    pub votes_needed: &'static str,
    pub time_left: &'static str,
    pub more_in_flight: &'static str,
    pub outcome_indeterminate: &'static str,
    pub legend: &'static str,
    pub command_button: &'static str,
    pub client: &'static str,
    pub client_command: &'static str,
    pub heal_all: &'static str,
    pub command: &'static str,
    pub command_hint: &'static str,
    pub send: &'static str,
    pub no_invariant_violated: &'static str,
    pub invariants_checked: &'static str,
    pub invariants_unexercised: &'static str,
    pub invariants_inapplicable: &'static str,
    pub parenthesized: &'static str,
    pub blocked_count: &'static str,
    pub invariants_violated: &'static str,
    pub no_invariants: &'static str,
    pub at_time: &'static str,
    pub in_total: &'static str,
    pub leaderless_for: &'static str,
    pub last_leaderless_period: &'static str,
    pub lost_write: &'static str,
    pub leader_now: &'static str,
    pub leads: &'static str,
    pub no_leader: &'static str,
    pub last_leaderless: &'static str,
    pub leader_none: &'static str,
    pub operations: &'static str,
    pub operations_since: &'static str,
    pub ok_count: &'static str,
    pub failed_count: &'static str,
    pub indeterminate_count: &'static str,
    pub all_sides: &'static str,
    pub replicas_per_write: &'static str,
    pub kept_lost: &'static str,
    pub no_writes: &'static str,
    pub blocked: &'static str,
    pub is_waiting_for: &'static str,
    pub are_waiting_for: &'static str,
    pub needed_of: &'static str,
    pub and: &'static str,
    pub is_waiting_for_from: &'static str,
    pub or: &'static str,
    pub details: &'static str,
    pub recent_events: &'static str,
    pub select_hint: &'static str,
    pub no_events: &'static str,
    pub selected: &'static str,
    pub in_duration: &'static str,
    pub clock_row: &'static str,
    pub disk_row: &'static str,
    pub unsynced: &'static str,
    pub inbox_row: &'static str,
    pub inbox_waiting: &'static str,
    pub log_snapshot: &'static str,
    pub log_ends: &'static str,
    pub log_before: &'static str,
    pub log_empty: &'static str,
    pub from_to: &'static str,
    pub connection: &'static str,
    pub link_idle: &'static str,
    pub link_opening: &'static str,
    pub link_open: &'static str,
    pub link_half_open: &'static str,
    pub link_lost: &'static str,
    pub direction_open: &'static str,
    pub stalled: &'static str,
    pub sent: &'static str,
    pub arrives: &'static str,
    pub held: &'static str,
    pub behind_cut: &'static str,
    pub bytes: &'static str,
    pub delivered: &'static str,
    pub does_not_exist: &'static str,
    pub response: &'static str,
    pub invoked: &'static str,
    pub completed: &'static str,
    pub latency: &'static str,
    pub pending_for: &'static str,
    pub in_logs: &'static str,
    pub in_no_log: &'static str,
    pub committed_on: &'static str,
    pub uncommitted_on: &'static str,
    pub earlier: &'static str,
    pub play: &'static str,
    pub pause: &'static str,
    pub step_forward: &'static str,
    pub step_back: &'static str,
    pub next_marker: &'static str,
    pub previous_marker: &'static str,
    pub to_start: &'static str,
    pub to_end: &'static str,
    pub auto: &'static str,
    pub steady: &'static str,
    pub step: &'static str,
    pub playback_mode: &'static str,
    pub speed: &'static str,
    pub track_leader: &'static str,
    pub track_faults: &'static str,
    pub track_writes_to: &'static str,
    pub track_writes: &'static str,
    pub track_markers: &'static str,
    pub track_branches: &'static str,
    pub none: &'static str,
    pub timeline: &'static str,
    pub dock_hint: &'static str,
    pub first_branch: &'static str,
    pub undo: &'static str,
    pub remove_fault: &'static str,
    pub drawer: &'static str,
    pub view_script: &'static str,
    pub view_properties: &'static str,
    pub view_logs: &'static str,
    pub run: &'static str,
    pub revert: &'static str,
    pub script_label: &'static str,
    pub script_note: &'static str,
    pub script_reference: &'static str,
    pub line_column: &'static str,
    pub property_holds: &'static str,
    pub property_inapplicable: &'static str,
    pub property_violated: &'static str,
    pub property_unexercised: &'static str,
    pub times_checked: &'static str,
    pub never_checked: &'static str,
    pub always: &'static str,
    pub sometimes: &'static str,
    pub eventually: &'static str,
    pub show_violation: &'static str,
    pub no_logs: &'static str,
    pub threads: &'static str,
    pub stored_data: &'static str,
    pub watched_by: &'static str,
    pub share_title: &'static str,
    pub link_copied: &'static str,
    pub copy_by_hand: &'static str,
    pub seeded_bugs: &'static str,
    pub bug_violates: &'static str,
    pub default_value: &'static str,
    pub options_note: &'static str,
    pub key_play: &'static str,
    pub key_events: &'static str,
    pub key_markers: &'static str,
    pub key_ends: &'static str,
    pub key_crash: &'static str,
    pub key_pause: &'static str,
    pub key_cut: &'static str,
    pub key_isolate: &'static str,
    pub key_remove_fault: &'static str,
    pub key_heal: &'static str,
    pub key_escape: &'static str,
    pub key_drawer: &'static str,
    pub key_nodes: &'static str,
    pub key_help: &'static str,
    pub keys_note: &'static str,
    pub manual: &'static str,
    pub system_manual: &'static str,
    pub tools: &'static str,
    pub tool_select: &'static str,
    pub tool_cut: &'static str,
    pub tool_cut_hint: &'static str,
    pub partition_from_rest: &'static str,
    pub no_other_nodes: &'static str,
    pub crash_all: &'static str,
    pub restart_all: &'static str,
    pub pause_all: &'static str,
    pub resume_all: &'static str,
    pub all_down: &'static str,
    pub node_count: &'static str,
    pub cut: &'static str,
    pub heal: &'static str,
    pub add_latency: &'static str,
    pub remove_latency: &'static str,
    pub hold: &'static str,
    pub release: &'static str,
    pub reset_connection: &'static str,
    pub drop_connections: &'static str,
    pub add_loss: &'static str,
    pub remove_loss: &'static str,
    pub deliver: &'static str,
    pub release_link: &'static str,
    pub drop: &'static str,
    pub duplicate: &'static str,
    pub cut_direction: &'static str,
    pub heal_direction: &'static str,
    pub outbound: &'static str,
    pub inbound: &'static str,
    pub key_group: &'static str,
    pub bottom_sheet: &'static str,
    pub next_branch: &'static str,
    pub skip: &'static str,
    pub hint_crash_leader: &'static str,
    pub hint_crash: &'static str,
    pub hint_cut: &'static str,
    pub paused_at: &'static str,
    /// The separator between sentences.
    pub full_stop: &'static str,
    pub colon: &'static str,
    pub epoch: &'static str,
    pub term: &'static str,
    pub promotion: &'static str,
    pub present: &'static str,
    pub exit_presentation: &'static str,
    pub previous_step: &'static str,
    pub next_step: &'static str,
    pub restart_scenario: &'static str,
    pub loop_range: &'static str,
    pub qr: &'static str,
    pub qr_label: &'static str,
    pub qr_too_long: &'static str,
    pub copy_state: &'static str,
    pub text_copied: &'static str,
    pub copy_text_by_hand: &'static str,
    pub role_row: &'static str,
    pub last_row: &'static str,
    pub committed_row: &'static str,
    pub log_row: &'static str,
    pub workload: &'static str,
    pub workload_kind: &'static str,
    pub workload_none: &'static str,
    pub workload_every: &'static str,
    pub workload_apply: &'static str,
    pub network_latency: &'static str,
    pub one_rack: &'static str,
    pub three_zones: &'static str,
    pub three_continents: &'static str,
    pub key_steps: &'static str,
    pub key_present: &'static str,
    pub key_while_presenting: &'static str,
    pub key_qr: &'static str,
    pub key_zoom: &'static str,
    pub lock_of: &'static str,
    pub held_by: &'static str,
    pub offered_to: &'static str,
    pub lock_free: &'static str,
    pub wait_queue: &'static str,
    pub no_waiters: &'static str,
    pub next_token: &'static str,
    pub waiting: &'static str,
    pub wait_for_graph: &'static str,
    pub needs_some: &'static str,
    pub needs_any_one: &'static str,
    pub deadlock_cycle: &'static str,
    pub unknown_party: &'static str,
    pub how_to_unblock: &'static str,
    pub holder_of: &'static str,
    pub last_duration: &'static str,
    pub actual: &'static str,
    pub conflicting_beliefs: &'static str,
    pub holds: &'static str,
    pub believes: &'static str,
    pub grant_pending: &'static str,
    pub queue_position: &'static str,
    pub write_rejected: &'static str,
    pub stale_write_accepted: &'static str,
    pub in_doubt: &'static str,
    pub committed: &'static str,
    pub aborted: &'static str,
    pub in_progress: &'static str,
    pub overloaded: &'static str,
    pub request_traffic: &'static str,
    pub suspects: &'static str,
    pub failing_requests: &'static str,
    pub believes_it_leads: &'static str,
    pub jump_to: &'static str,
    pub ongoing: &'static str,
    pub fault_keys: &'static str,
    pub fault_being_moved: &'static str,
    pub find_scenario: &'static str,
    pub no_scenario: &'static str,
    pub scenario_over: &'static str,
    pub measured: &'static str,
    pub measure: &'static str,
    pub measure_hint: &'static str,
    pub run_until: &'static str,
    pub until_violation: &'static str,
    pub axis: &'static str,
    pub scale_stretched: &'static str,
    pub scale_linear: &'static str,
    pub flight_time: &'static str,
    pub flight_takes: &'static str,
    pub view_diagram: &'static str,
    pub view_events: &'static str,
    pub view_charts: &'static str,
    pub view_branches: &'static str,
    pub diagram_label: &'static str,
    pub zoom_in: &'static str,
    pub zoom_out: &'static str,
    pub zoom_reset: &'static str,
    /// Shown when the space-time diagram omits overlapping messages.
    pub messages_hidden: &'static str,
    pub loading: &'static str,
    pub events_count: &'static str,
    pub filter: &'static str,
    pub filter_node: &'static str,
    pub filter_kind: &'static str,
    pub all_nodes: &'static str,
    pub kind_notable: &'static str,
    pub kind_all: &'static str,
    pub kind_messages: &'static str,
    pub kind_timers: &'static str,
    pub kind_disk: &'static str,
    pub kind_clients: &'static str,
    pub kind_notes: &'static str,
    pub kind_faults: &'static str,
    pub why: &'static str,
    pub because: &'static str,
    pub because_of_bug: &'static str,
    pub recovers_after: &'static str,
    pub recovers_immediately: &'static str,
    pub would_not_help: &'static str,
    pub runs_done: &'static str,
    pub since_time: &'static str,
    pub causes: &'static str,
    pub no_cause_found: &'static str,
    pub no_effect: &'static str,
    pub quoted_at: &'static str,
    pub opens_a_branch: &'static str,
    pub related_scenario: &'static str,
    pub deadline: &'static str,
    pub deadline_option: &'static str,
    pub key_why: &'static str,
    pub concurrent_faults: &'static str,
    pub undo_last: &'static str,
    pub one_branch: &'static str,
    pub differences: &'static str,
    pub side_by_side: &'static str,
    pub rename_branch: &'static str,
    pub branch_name: &'static str,
    pub save_name: &'static str,
    pub comparison_title: &'static str,
    pub first_difference: &'static str,
    pub no_difference: &'static str,
    pub no_further_events: &'static str,
    pub compared_partly: &'static str,
    pub writes: &'static str,
    pub messages_per_second: &'static str,
    pub periodic: &'static str,
    pub logarithmic: &'static str,
    pub view_fuzz: &'static str,
    pub fuzz_title: &'static str,
    pub fuzz_note: &'static str,
    pub fuzz_system: &'static str,
    pub fuzz_bug: &'static str,
    pub fuzz_no_bug: &'static str,
    pub fuzz_keep_options: &'static str,
    pub fuzz_continue: &'static str,
    pub fuzz_running: &'static str,
    pub fuzz_shrinking: &'static str,
    pub fuzz_size: &'static str,
    pub fuzz_stop_shrinking: &'static str,
    pub fuzz_found: &'static str,
    pub fuzz_reproduced: &'static str,
    pub fuzz_replay: &'static str,
    pub fuzz_branch: &'static str,
    pub fuzz_not_found: &'static str,
    pub fuzz_stopped: &'static str,
    pub fuzz_crashed: &'static str,
    pub fuzz_runs: &'static str,
    pub fuzz_rate: &'static str,
    pub fuzz_effective_runs: &'static str,
    pub fuzz_effective_runs_note: &'static str,
    pub fuzz_faults: &'static str,
    pub fuzz_messages: &'static str,
    pub fuzz_milestones: &'static str,
    pub fuzz_not_covered: &'static str,
    pub sweep_title: &'static str,
    pub sweep_note: &'static str,
    pub sweep_start: &'static str,
    pub stop: &'static str,
    pub show_seed: &'static str,
    pub leaderless_spread: &'static str,
    pub no_violation: &'static str,
    pub writes_lost: &'static str,
    pub still_waiting: &'static str,
    pub key_axis: &'static str,
    pub key_measure: &'static str,
    pub violated_later: &'static str,
    pub violated_at: &'static str,
    pub download_script: &'static str,
    pub download_transcript: &'static str,
    pub older_positions: &'static str,
    pub view_history: &'static str,
    pub history_label: &'static str,
    pub history_hint: &'static str,
    pub history_counts: &'static str,
    pub no_consistency_model: &'static str,
    pub is_linearizable: &'static str,
    pub is_sequential: &'static str,
    pub holds_until: &'static str,
    pub not_linearizable: &'static str,
    pub not_sequential: &'static str,
    pub verdict_unknown: &'static str,
    pub linearizable: &'static str,
    pub sequential: &'static str,
    pub checked_for: &'static str,
    pub first_error: &'static str,
    pub unexplained_response: &'static str,
    pub order_position: &'static str,
    pub omitted_from_order: &'static str,
    pub failed_without_effect: &'static str,
    pub after_the_error: &'static str,
    pub show_messages: &'static str,
    pub in_line: &'static str,
    pub in_entry: &'static str,
    pub unexplained: &'static str,
    pub checking: &'static str,
    pub checked_in: &'static str,
    pub model: &'static str,
    pub model_automatic: &'static str,
    pub format: &'static str,
    pub format_automatic: &'static str,
    pub initial_value: &'static str,
    pub inferred_initial_value: &'static str,
    pub back_to_run: &'static str,
    pub open_history: &'static str,
    pub open_history_note: &'static str,
    pub slower: &'static str,
    pub faster: &'static str,
    pub real_time: &'static str,
    pub auto_suffix: &'static str,
    pub scale_stretched_note: &'static str,
    pub scale_linear_note: &'static str,
    pub undo_that: &'static str,
    pub nothing_to_undo: &'static str,
    pub run_kept: &'static str,
    pub back_to_your_run: &'static str,
    pub about: &'static str,
    pub glossary: &'static str,
    pub no_glossary: &'static str,
    pub cluster_size: &'static str,
    pub other_options: &'static str,
    pub hint_heal: &'static str,
    pub tour_over: &'static str,
    pub drop_here: &'static str,
    pub drop_kinds: &'static str,
    pub picture_at: &'static str,
    pub open_moment: &'static str,
    pub configuration: &'static str,
    pub incident: &'static str,
    pub incident_note: &'static str,
    pub incident_title: &'static str,
    pub note_here: &'static str,
    pub add_note: &'static str,
    pub save_report: &'static str,
    pub presentation: &'static str,
    pub presentation_note: &'static str,
    pub presentation_title: &'static str,
    pub speaker_note: &'static str,
    pub add_slide: &'static str,
    pub remove_slide: &'static str,
    pub copy_presentation: &'static str,
    pub start_presentation: &'static str,
    pub notes_window: &'static str,
    pub next_note: &'static str,
    pub presentation_over: &'static str,
    pub broken_presentation: &'static str,
    pub untitled: &'static str,
    pub comma: &'static str,
    pub list_separator: &'static str,
    pub save_verdict: &'static str,
    pub recording_linked: &'static str,
    pub recording_too_long: &'static str,
    pub recording_save_instead: &'static str,
    pub nearby_operations: &'static str,
    pub recording_link: &'static str,
}

/// Compares by address: each language has one static table.
impl PartialEq for Strings {
    fn eq(&self, other: &Strings) -> bool {
        std::ptr::eq(self, other)
    }
}

impl Strings {
    /// Returns the strings for a BCP 47 language tag: Chinese for `zh…`, and English otherwise.
    pub fn for_language(language: &str) -> &'static Strings {
        if language.to_ascii_lowercase().starts_with("zh") { &ZH } else { &EN }
    }

    /// Returns whether the language differs from English, which is that of scripts and workers.
    pub fn is_translated(&self) -> bool {
        self != &EN
    }

    /// Returns the name of a kind of trace event.
    pub fn event_name(&self, kind: TraceKind) -> &'static str {
        if self.is_translated() { chinese::event_name(kind) } else { kind.name() }
    }

    /// The translation of a fault's script verb; `None` in English, where the verb is shown alone.
    pub fn fault(&self, verb: &str) -> Option<&'static str> {
        chinese::fault(verb).filter(|_| self.is_translated())
    }

    pub fn other(&self) -> &'static Strings {
        if self == &EN { &ZH } else { &EN }
    }
}

/// Replaces each `{}` in `template` by the next value, and expands `{s}` as described at [`Strings`].
pub fn fill(template: &str, values: &[&dyn std::fmt::Display]) -> String {
    let mut parts = template.split("{}");
    let mut text = parts.next().unwrap_or_default().to_string();
    let mut values = values.iter();
    for part in parts {
        let value = values.next().map(ToString::to_string).unwrap_or_default();
        push(&mut text, &value);
        push(&mut text, &part.replace("{s}", if value == "1" { "" } else { "s" }));
    }
    text
}

/// Appends `next`. A Chinese template has spaces around its values, which are dropped if the value is Chinese too.
fn push(text: &mut String, next: &str) {
    let is_wide = |char: char| char >= '\u{3000}';
    if text.trim_end().ends_with(is_wide) && next.trim_start().starts_with(is_wide) {
        text.truncate(text.trim_end().len());
        text.push_str(next.trim_start());
    } else {
        text.push_str(next);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn templates_are_filled_in_order() {
        assert_eq!(fill("{} of {}", &[&2, &"5"]), "2 of 5");
        assert_eq!(fill("plain", &[]), "plain");
        assert_eq!(fill("等待 {} 和 {}", &[&"多数派", &"n1"]), "等待多数派和 n1");
        assert_eq!(fill("{} node{s}, {} link{s}", &[&1, &2]), "1 node, 2 links");
    }

    /// Parses the fields of a table from its source text.
    fn entries(source: &str) -> std::collections::BTreeMap<String, String> {
        let mut entries = std::collections::BTreeMap::new();
        let mut rest = source.split_once('{').map_or("", |(_, rest)| rest);
        while let Some((before, after)) = rest.split_once(": \"").or_else(|| rest.split_once(":\n        \"")) {
            let name = before.rsplit(|c: char| !c.is_ascii_alphanumeric() && c != '_').next().unwrap_or_default();
            let (value, after) = after.split_once("\",").unwrap_or((after, ""));
            entries.insert(name.to_owned(), value.to_owned());
            rest = after;
        }
        entries
    }

    /// Terms that Chinese engineers write in English, and a fraction.
    const WITHOUT_CHINESE: [&str; 6] = ["of", "observing", "leader_now", "track_leader", "epoch", "term"];

    /// Every string with a lowercase English word must have Chinese characters. Key names and symbols are exempt.
    #[test]
    fn every_string_is_translated() {
        let (english, chinese) = (entries(include_str!("english.rs")), entries(include_str!("chinese.rs")));
        assert!(english.len() > 150, "{}", english.len());
        assert_eq!(english.keys().collect::<Vec<_>>(), chinese.keys().collect::<Vec<_>>());
        let is_chinese = |text: &str| text.chars().any(|c| ('\u{4e00}'..='\u{9fff}').contains(&c));
        let wordless = |text: &str| !text.replace("{}", "").replace("{s}", "").chars().any(|c| c.is_ascii_lowercase());
        let missing: Vec<&String> = english
            .iter()
            .filter(|(name, value)| !wordless(value) && !is_chinese(&chinese[*name]) && *name != "language_tag")
            .filter(|(name, _)| *name != "other_language" && !WITHOUT_CHINESE.contains(&name.as_str()))
            .map(|(name, _)| name)
            .collect();
        assert!(missing.is_empty(), "without a translation: {missing:?}");
    }

    #[test]
    fn each_language_offers_the_other() {
        assert!(Strings::for_language("zh-CN").other() == &EN);
        assert!(Strings::for_language("de").other() == &ZH);
    }
}
