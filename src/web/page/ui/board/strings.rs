//! The board's own labels. Titles, columns and cells come from the system.

use describe::board::Status;
use ui_strings::string_table;

string_table! {
    pub struct BoardStrings {
        system_state: "System state", "系统状态";
        /// The key to log cells: not synced, durable, committed, applied.
        cell_states[4]: ["not synced", "on disk", "committed", "applied"], ["未落盘", "已落盘", "已提交", "已应用"];
        ring: "Hash ring", "哈希环";
        share_of_ring: "share of the ring", "占哈希环的比例";
        critical_periods(1): "Critical periods so far: {}", "至今 critical 的次数：{}";
        step_thread(1): "Step {}", "单步 {}";
        statuses[5]: ["ok", "warning", "critical", "pending", "absent"], ["正常", "警告", "异常", "等待中", "不存在"];
    }
}

impl BoardStrings {
    /// The accessible name of a status glyph without a label.
    pub fn status(&self, status: Status) -> &'static str {
        self.statuses[status as usize]
    }
}
