//! The labels and error messages of a figure.

use ui_strings::string_table;

string_table! {
    pub struct FigureStrings {
        step: "Step", "单步";
        reset: "Reset", "重置";
        replay: "Play again", "重新播放";
        open_full_page: "Open in Netsplit", "在 Netsplit 中打开";
        select_hint: "Select a node or a link to change the run", "选中节点或链路，即可改变运行过程";
        actions: "Actions", "操作";
        no_actions: "No action is available here.", "此处没有可用的操作。";
        not_allowed: "This action is not available in this figure.", "本图不允许此操作。";
        no_effect(1): "No effect: {}", "未生效：{}";
        /// A seeded bug's two states.
        off_on[2]: ["off", "on"], ["关", "开"];
        cannot_show: "This figure cannot be shown", "无法显示此图";
        unknown_attribute(2): "Unknown attribute `{}`. Try: {}", "未知属性 `{}`。可以试试：{}";
        unknown_view(2): "`show`: unknown view `{}`. Try: {}", "`show`：未知视图 `{}`。可以试试：{}";
        unknown_setting(1):
            "`option`: this system has no option or seeded bug `{}`.",
            "`option`：该系统没有名为 `{}` 的选项或注入缺陷。";
        bad_time(2):
            "`{}`: `{}` is not a time. Write it with a unit, such as 2.5s or 300ms.",
            "`{}`：`{}` 不是有效的时间。请带上单位，例如 2.5s 或 300ms。";
        bad_label(1):
            "`label`: `{}` needs a node and a text, such as n1: registry.",
            "`label`：`{}` 需要节点名和文字，例如 n1: 注册中心。";
        bad_values(1):
            "`values`: `{}` needs a node and the names of values, such as c1: ok, retries.",
            "`values`：`{}` 需要节点名和数值的名称，例如 c1: ok, retries。";
        reversed_range: "`to` is before `from`. Swap them.", "`to` 早于 `from`，请交换两者。";
        bad_scenario:
            "`scenario` needs a system and a name, as in the scenario's address: system/name.",
            "`scenario` 需要系统名和场景名，与场景地址中的写法相同：system/name。";
        one_source:
            "Give exactly one of `scenario`, `link` and `script`.",
            "`scenario`、`link` 和 `script` 必须且只能指定一个。";
    }
}
