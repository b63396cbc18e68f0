//! The labels and error messages of a figure.

use worker_api::Diagnostic;

use crate::strings::{Strings, fill};

pub struct FigureStrings {
    pub step: &'static str,
    pub reset: &'static str,
    pub replay: &'static str,
    pub open_full_page: &'static str,
    pub select_hint: &'static str,
    pub actions: &'static str,
    pub no_actions: &'static str,
    pub not_allowed: &'static str,
    pub no_effect: &'static str,
    /// A seeded bug's two states.
    pub off_on: [&'static str; 2],
    pub cannot_show: &'static str,
    pub unknown_attribute: &'static str,
    pub unknown_view: &'static str,
    pub unknown_setting: &'static str,
    pub bad_time: &'static str,
    pub reversed_range: &'static str,
    pub bad_scenario: &'static str,
    pub one_source: &'static str,
}

static EN: FigureStrings = FigureStrings {
    step: "Step",
    reset: "Reset",
    replay: "Play again",
    open_full_page: "Open in Netsplit",
    select_hint: "Select a node or a link to change the run",
    actions: "Actions",
    no_actions: "No action is available here.",
    not_allowed: "This action is not available in this figure.",
    no_effect: "No effect: {}",
    off_on: ["off", "on"],
    cannot_show: "This figure cannot be shown",
    unknown_attribute: "Unknown attribute `{}`. Try: {}",
    unknown_view: "`show`: unknown view `{}`. Try: {}",
    unknown_setting: "`option`: this system has no option or seeded bug `{}`.",
    bad_time: "`{}`: `{}` is not a time. Write it with a unit, such as 2.5s or 300ms.",
    reversed_range: "`to` is before `from`. Swap them.",
    bad_scenario: "`scenario` needs a system and a name, as in the scenario's address: system/name.",
    one_source: "Give exactly one of `scenario`, `link` and `script`.",
};

static ZH: FigureStrings = FigureStrings {
    step: "单步",
    reset: "重置",
    replay: "重新播放",
    open_full_page: "在 Netsplit 中打开",
    select_hint: "选中节点或链路，即可改变运行过程",
    actions: "操作",
    no_actions: "此处没有可用的操作。",
    not_allowed: "本图不允许此操作。",
    no_effect: "未生效：{}",
    off_on: ["关", "开"],
    cannot_show: "无法显示此图",
    unknown_attribute: "未知属性 `{}`。可以试试：{}",
    unknown_view: "`show`：未知视图 `{}`。可以试试：{}",
    unknown_setting: "`option`：该系统没有名为 `{}` 的选项或注入缺陷。",
    bad_time: "`{}`：`{}` 不是有效的时间。请带上单位，例如 2.5s 或 300ms。",
    reversed_range: "`to` 早于 `from`，请交换两者。",
    bad_scenario: "`scenario` 需要系统名和场景名，与场景地址中的写法相同：system/name。",
    one_source: "`scenario`、`link` 和 `script` 必须且只能指定一个。",
};

impl FigureStrings {
    pub fn of(strings: &Strings) -> &'static FigureStrings {
        if strings.is_translated() { &ZH } else { &EN }
    }
}

/// Formats a worker's error as one paragraph: place, cause and hint.
pub fn diagnostic_text(error: &Diagnostic, strings: &Strings) -> String {
    let mut text = String::new();
    if error.line > 0 {
        text = fill(strings.line_column, &[&error.line, &error.column.max(1)]) + strings.colon;
    }
    text.push_str(&error.message);
    if !error.hint.is_empty() {
        text.push_str(&fill(strings.parenthesized, &[&error.hint]));
    }
    text
}
