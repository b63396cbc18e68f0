//! The labels around a resilience report. The report's own text comes from the worker.

use ui_strings::string_table;

string_table! {
    pub struct AssessStrings {
        /// The button that opens the report.
        assess: "Assess", "评估";
        title: "Resilience report", "容灾评估报告";
        running: "Simulating failures …", "正在模拟故障……";
        stopped: "Stopped", "已停止";
        done: "Done", "已完成";
        crashed:
            "The simulator stopped. Close the report and open it again.",
            "模拟器已停止运行。请关闭报告后重新打开。";
        stop: "Stop", "停止";
        resume: "Continue", "继续";
        save: "Save as HTML", "保存为 HTML";
        pause: "Longest leader pause", "Leader 最长停顿";
        assess_with: "Assess with this value", "用此值重新评估";
        apply: "Apply to the cluster", "应用到集群";
        confirm_size: "Confirm the size", "确认节点数";
        confirm_zones: "Confirm the zones", "确认可用区";
        confirm_hosts: "Confirm separate hosts", "确认主机各自独立";
        skip_zones: "Skip zones", "跳过可用区";
        choose_system: "Choose a system", "选择系统";
    }
}
