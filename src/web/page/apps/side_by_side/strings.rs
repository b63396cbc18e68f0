//! The strings that only the side-by-side page uses. The shared ones are in `ui_strings`.

use ui_strings::string_table;

string_table! {
    pub struct SideBySideStrings {
        title: "Side by side", "并排对比";
        two_runs: "Two runs", "两次运行";
        cap_comparison: "CAP comparison", "CAP 对比";
        examples: "Examples", "对比示例";
        sides[2]: ["left run", "right run"], ["左侧运行", "右侧运行"];
        open_separately: "Open separately", "单独打开";
        save: "Save both as a file", "将两次运行保存为文件";
        drop_kinds: "A file with two runs, or a script for the right side", "包含两次运行的文件，或用于右侧的脚本";
        no_counterpart(1):
            "This run has no counterpart of {}, so the action was not applied here.",
            "这一侧没有与 {} 对应的节点，未执行该操作。";
        comparing: "Comparing …", "对比中……";
        no_difference:
            "So far clients got the same responses in both runs, within one second.",
            "到目前为止，两侧客户端得到的响应相同（时间差在一秒以内）。";
        successful_requests: "Successful requests, total", "成功请求（累计）";
        first_difference(2): "First difference: {} {}", "第一处差异：{} {}";
        up_to(1): "Up to {} s", "截至 {} s";
        after(1): "after {}", "耗时 {}";
        successful_requests_at(1): "Successful requests at {} s", "{} s 时的成功请求";
        in_partition: "On each side of the partition", "分区两侧";
        invariants_violated: "Invariants violated", "违反的不变量";
        latency: "Latency, no partition", "无分区时的延迟";
        next_events: "Next events", "后续事件";
        no_such_event: "no such event", "没有对应事件";
        not_invoked: "not invoked", "未发起";
        no_response: "no response yet", "尚无响应";
        stale_reads: "Stale reads", "读到旧值";
        stale_read_count(3): "{} of {}, by up to {}", "{}/{} 次，最多落后 {}";
        system_and_mode: "System and mode", "系统与模式";
        writes: "writes", "写";
        reads: "reads", "读";
        writes_lost: "Writes lost", "丢失的写入";
        time_to_converge: "Time to converge", "收敛耗时";
        chart_label: "The table as a chart", "表格对应的图表";
        save_chart: "Save chart", "保存图表";
        majority_side: "Majority side, ok within 1 s", "多数派一侧 1 秒内成功";
        minority_side: "Minority side, ok within 1 s", "少数派一侧 1 秒内成功";
        guarantee: "The product guarantees", "产品的保证";
        violations: "Linearizability violations", "违反线性一致";
        violated_in(2): "in {} of {} runs", "{}/{} 次运行";
        undecided_in(2): "undecided in {} of {} runs", "{}/{} 次运行无法判定";
        none_seen: "none seen", "未观察到";
        failover: "First write after the cut", "分区后首次写入成功";
        never: "never", "从未";
        measuring(2): "Measuring: {} of {} seeds done", "测量中：已完成 {}/{} 个随机种子";
        measured(1):
            "Ranges are over {} seeds. Click a value to open its worst run at that moment.",
            "范围来自 {} 个随机种子。点击数值可打开最差一次运行的对应时刻。";
        summarized(1):
            "Ranges are over {} seeds. An operation is ok if it succeeds within 1 s. Details has the table of all stores.",
            "范围来自 {} 个随机种子，1 秒内成功的操作记为成功。打开“详情”可查看所有存储系统的表格。";
        table_note:
            "Five servers are split 3:2 for 50 seconds, with the leader in the minority. Two clients on each side \
             read and write throughout, so the failover is included.",
            "五台服务器按 3:2 分区 50 秒，Leader 在少数派一侧。两侧各有两个客户端全程读写，因此结果包含故障切换的时间。";
        chart_subtitle(1):
            "Five simulated servers split 3:2 for 50 s, failover included. Ranges over {} seeds.",
            "模拟五台服务器按 3:2 分区 50 秒，包含故障切换。范围来自 {} 个随机种子。";
        theorem[4]:
            [
                "The CAP theorem: during a partition, a system cannot be both available to every client and linearizable.",
                "Partitions cannot be ruled out. The trade-off is made per operation, not per system, so some systems appear more than once.",
                "Without a partition a system can be both, at the cost of latency (PACELC).",
                "A run can disprove linearizability but not prove it. Where no violation was seen, rely on the guarantee.",
            ],
            [
                "CAP 定理：网络分区期间，系统无法既对所有客户端可用，又保持线性一致。",
                "网络分区无法避免。取舍针对的是每种操作，而不是整个系统，所以有的系统出现了多次。",
                "没有分区时两者可以兼得，代价是延迟（PACELC）。",
                "运行结果只能否定线性一致，不能证明它。未观察到违反时，请以产品的保证为准。",
            ];
    }
}
