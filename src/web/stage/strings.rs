//! The words that the stage draws.

use ui_strings::string_table;

string_table! {
    pub struct StageStrings {
        lock: "lock", "锁";
        holder: "holder", "持有者";
        offered: "offered to", "待确认";
        queue: "waiting", "等待队列";
        free: "free", "空闲";
        stale_holder: "lost the lock", "已失去锁";
        set_to_crash: "set to crash", "即将崩溃";
        set_to_pause: "set to pause", "即将暂停";
        armed: "armed: {}", "已预设：{}";
        lost_writes: "Acknowledged, then lost", "已确认但丢失的写入";
        waiting_for: "waiting {} s", "已等待 {} 秒";
        failed: "failed", "失败";
        no_answer: "no answer", "无响应";
        failing_rate: "{}/s fail", "{}/s 失败";
        committed: "committed", "已提交";
        stored: "not committed", "未提交";
        partition: "partition", "网络分区";
        nothing_to_cut: "Nothing was cut. Draw across a line between two nodes.", "没有断开任何链路。请划过两个节点之间的连线。";
        heal_partition: "Heal the partition", "恢复网络分区";
    }
}
