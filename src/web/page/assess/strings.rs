//! The labels around a resilience report. The report's own text comes from the worker.

use crate::strings::Strings;

pub struct AssessStrings {
    /// The button that opens the report.
    pub assess: &'static str,
    pub title: &'static str,
    pub running: &'static str,
    pub stopped: &'static str,
    pub done: &'static str,
    pub crashed: &'static str,
    pub stop: &'static str,
    pub resume: &'static str,
    pub save: &'static str,
    pub pause: &'static str,
    pub assess_with: &'static str,
    pub choose_system: &'static str,
}

const EN: AssessStrings = AssessStrings {
    assess: "Assess",
    title: "Resilience report",
    running: "Simulating failures …",
    stopped: "Stopped",
    done: "Done",
    crashed: "The simulator stopped. Close the report and open it again.",
    stop: "Stop",
    resume: "Continue",
    save: "Save as HTML",
    pause: "Longest leader pause",
    assess_with: "Assess with this value",
    choose_system: "Choose a system",
};

const ZH: AssessStrings = AssessStrings {
    assess: "评估",
    title: "容灾评估报告",
    running: "正在模拟故障……",
    stopped: "已停止",
    done: "已完成",
    crashed: "模拟器已停止运行。请关闭报告后重新打开。",
    stop: "停止",
    resume: "继续",
    save: "保存为 HTML",
    pause: "Leader 最长停顿",
    assess_with: "用此值重新评估",
    choose_system: "选择系统",
};

impl AssessStrings {
    pub fn of(strings: &Strings) -> &'static AssessStrings {
        if strings.is_translated() { &ZH } else { &EN }
    }
}
