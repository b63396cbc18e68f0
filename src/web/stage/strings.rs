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
        armed(1): "armed: {}", "已预设：{}";
        lost_writes: "Acknowledged, then lost", "已确认但丢失的写入";
        waiting_for(1): "waiting {} s", "已等待 {} 秒";
        failed: "request failed", "请求失败";
        none: "none", "无";
        votes: "got ", "收到 ";
        idle: "idle", "空闲";
        no_answer: "no answer", "无响应";
        failing_rate(1): "{}/s fail", "{}/s 失败";
        rate(1): "{}/s", "{}/秒";
        bottleneck: "bottleneck", "瓶颈";
        call_queue: "queue", "队列";
        busy(1): "{} % busy", "{}% 忙";
        ejected: "ejected", "已摘除";
        breaker_closed: "breaker closed", "熔断器关闭";
        breaker_open(1): "breaker open {} s", "熔断中 {} 秒";
        breaker_half_open: "half-open", "半开";
        registry: "Registry", "注册中心";
        not_running: "not running", "未运行";
        registry_empty: "lists no instance", "列表为空";
        registry_servers: "Servers", "服务器";
        autoscaler: "Autoscaler", "自动扩缩容";
        load_and_target(2): "load {} %, target {} %", "负载 {}%，目标 {}%";
        desired_instances(1): "instances wanted: {}", "期望实例数：{}";
        starting_instances(1): "starting {}", "正在启动 {}";
        keys_moved(1): "{} % of keys moved", "{}% 的 key 已迁移";
        sampled_keys(1): "{} sample keys", "{} 个示例 key";
        committed: "committed", "已提交";
        stored: "not committed", "未提交";
        partition: "partition", "网络分区";
        nothing_to_cut: "Nothing was cut. Draw across a line between two nodes.", "没有断开任何链路。请划过两个节点之间的连线。";
        reaches_both_sides: "reaches both sides", "与两侧均连通";
        reaches_several_sides: "between the sides", "与多侧连通";
        use_cut_tool: "To cut these links, choose Cut links and draw again.", "要断开这些链路，请先选择“断网”再划线。";
        heal_partition: "Heal the partition", "恢复网络分区";
    }
}

impl StageStrings {
    /// The label of the nodes that are on none of `sides` sides.
    pub fn bridge_label(&self, sides: usize) -> &'static str {
        if sides == 2 { self.reaches_both_sides } else { self.reaches_several_sides }
    }
}
