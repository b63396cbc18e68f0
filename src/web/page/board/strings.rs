//! The board's own labels. Titles, columns and cells come from the system.

use describe::board::Status;

use crate::strings::Strings;

pub struct BoardStrings {
    pub system_state: &'static str,
    pub cluster: &'static str,
    /// The key to log cells: not synced, durable, committed, applied.
    pub cell_states: [&'static str; 4],
    pub ring: &'static str,
    pub share_of_ring: &'static str,
    pub critical_periods: &'static str,
    pub step_thread: &'static str,
    statuses: [&'static str; 5],
}

static EN: BoardStrings = BoardStrings {
    system_state: "System state",
    cluster: "Cluster",
    cell_states: ["not synced", "on disk", "committed", "applied"],
    ring: "Hash ring",
    share_of_ring: "share of the ring",
    critical_periods: "Critical periods so far: {}",
    step_thread: "Step {}",
    statuses: ["ok", "warning", "critical", "pending", "absent"],
};

static ZH: BoardStrings = BoardStrings {
    system_state: "系统状态",
    cluster: "集群",
    cell_states: ["未落盘", "已落盘", "已提交", "已应用"],
    ring: "哈希环",
    share_of_ring: "占哈希环的比例",
    critical_periods: "至今 critical 的次数：{}",
    step_thread: "单步 {}",
    statuses: ["正常", "警告", "异常", "等待中", "不存在"],
};

impl BoardStrings {
    pub fn of(strings: &Strings) -> &'static BoardStrings {
        if strings.is_translated() { &ZH } else { &EN }
    }

    /// The accessible name of a status glyph without a label.
    pub fn status(&self, status: Status) -> &'static str {
        self.statuses[status as usize]
    }
}
