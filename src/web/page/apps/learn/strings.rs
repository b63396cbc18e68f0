//! The strings that only the course's page uses.

use ui_strings::{Strings, fill, string_table};
use worker_api::course::{Language, Level};

string_table! {
    pub struct LearnStrings {
        title: "Distributed coordination, by experiment", "动手学分布式协调";
        introduction:
            "Short chapters about how clusters keep their data and agree, and how they fail to. Every figure is a \
             running simulation that you can pause and break. Each chapter takes about ten minutes and ends with \
             challenges.",
            "几篇短文，讲集群如何保住数据、达成一致，又如何出错。每幅图都是真实运行的模拟，可以暂停，也可以亲手制造故障。每章约十分钟，章末附有挑战。";
        contents: "Contents", "目录";
        loading: "Loading …", "正在加载…";
        cannot_open: "This page cannot be opened", "无法打开这个页面";
        unreachable: "The simulator did not respond.", "模拟器没有响应。";
        try_again: "Check your connection and try again.", "请检查网络后重试。";
        line(1): "Line {}", "第 {} 行";
        start_with(1): "Start with chapter {}", "从第 {} 章开始";
        continue_with(1): "Continue with chapter {}", "继续学习第 {} 章";
        totals(4): "{} of {} chapters read, {} of {} challenges solved", "已读 {}/{} 章，已完成 {}/{} 个挑战";
        unreadable_progress:
            "This browser has saved progress that this version cannot read. It is kept unchanged, and new progress \
             is saved separately.",
            "浏览器中有一份当前版本无法读取的学习进度。它会原样保留，新的进度另行保存。";
        unsaved_progress:
            "This browser does not let the page save, so your progress lasts only until you close it.",
            "浏览器不允许本页保存数据，关闭页面后进度会丢失。";
        for_teachers: "For teachers", "写给教师";
        teaching:
            "A chapter is a Markdown file and a challenge is a script. Open your own to preview it, then share its \
             address.",
            "章节是 Markdown 文件，挑战是脚本。打开自己的文件即可预览，再把地址分享给学生。";
        open_file: "Open your own file", "打开自己的文件";
        teaching_manual: "How to write one", "编写方法（英文）";
        done: "Read", "已读";
        started: "Started", "阅读中";
        challenges: "Challenges", "挑战";
        solved: "Solved", "已完成";
        own_file: "From a shared file", "来自分享的文件";
        chapter_of(2): "Chapter {} of {}", "第 {} 章，共 {} 章";
        go_on: "Continue", "继续";
        step_of(2): "Step {} of {}", "第 {}/{} 步";
        start_over: "Start this chapter again", "重新开始本章";
        predict: "Predict", "先猜一猜";
        what_happens: "Right answer", "正确答案";
        your_answer: "Your answer", "你的选择";
        right: "Right.", "答对了。";
        wrong: "Not quite.", "不太对。";
        watch_result: "Watch the figure for the result.", "请看图中的结果。";
        skip: "Skip to the result", "直接看结果";
        puzzle: "One-minute puzzle", "一分钟小题";
        try_another: "Try another move", "换一种做法";
        try_it: "Try it yourself", "动手试试";
        next_chapter: "Next chapter", "下一章";
        next_challenge: "Next challenge", "下一个挑战";
        back_to: "Back to", "返回";
        your_best(1): "your best: {}", "最好成绩：{}";
        your_moves: "Your moves", "你的操作";
        used_of(2): "{} of {} used", "已用 {}/{} 步";
        how_to: "Choose your moves, then press Check.", "选好操作，然后点击“检查”。";
        how_to_with_waits:
            "The clock does not run by itself, and waiting is free. Press Check when you are ready.",
            "时钟不会自己走，等待不计步数。准备好后点击“检查”。";
        time_passes: "Some time passes after each move.", "每次操作之后，时间都会前进一段。";
        allowed_moves: "Allowed moves", "允许的操作";
        no_moves_left: "No moves left: undo one first", "步数已用完，请先撤销一步";
        no_effect: "This would have no effect now", "现在这样做不起作用";
        not_allowed: "This challenge does not allow that move", "本挑战不允许这个操作";
        none_now: "None at the moment", "暂时没有";
        type_a_move(1): "Or type a move: {}", "也可以输入操作：{}";
        add_move: "Add", "添加";
        check: "Check", "检查";
        undo: "Undo", "撤销";
        reset: "Reset", "重置";
        working: "Simulating …", "正在模拟…";
        met: "Met:", "已达成：";
        not_met: "Not met:", "未达成：";
        trial(1): "Trial {}", "第 {} 轮";
        watch: "Watch", "观看";
        not_yet: "Not solved yet", "还没有成功";
        try_more:
            "The figure shows what happened after your moves. Add a move or undo one, then check again.",
            "图中是你操作之后发生的事。再加一步或撤销一步，然后重新检查。";
        solved_in(1): "Solved in {}", "挑战成功，用了 {}";
        watched: "This is the known solution", "这是已知的解法";
        solve_it_yourself: "Press Reset to solve it yourself.", "点击“重置”，自己动手试试。";
        shorter_than_known: "That is shorter than the shortest solution we know.", "比已知的最短解法还要短。";
        as_short_as_known: "No shorter solution is known.", "这已是已知的最少步数。";
        shortest_known(1): "The shortest known solution has {}.", "已知的最短解法只需 {}。";
        explanation: "Why it works", "原理";
        solution_link: "Link to your solution", "你的解法链接";
        copy_link: "Copy link", "复制链接";
        copied: "Copied", "已复制";
        not_copied: "Select the link and copy it", "请选中链接后手动复制";
        hint(1): "Hint {}", "提示 {}";
        show_hint(2): "Show hint {} of {}", "查看提示 {}/{}";
        solution: "Shortest known solution", "已知的最短解法";
        show_solution: "Show the solution", "查看解法";
        play_solution: "Play this solution", "演示这个解法";
        one_move: "1 move", "1 步";
        many_moves(1): "{} moves", "{} 步";
        easy: "Easy", "简单";
        medium: "Medium", "中等";
        hard: "Hard", "困难";
    }
}

impl LearnStrings {
    pub fn in_language(language: Language) -> &'static LearnStrings {
        LearnStrings::of(Strings::for_language(language.code()))
    }

    pub fn level(&self, level: Level) -> &'static str {
        match level {
            Level::Easy => self.easy,
            Level::Medium => self.medium,
            Level::Hard => self.hard,
        }
    }

    pub fn moves(&self, count: u32) -> String {
        if count == 1 { self.one_move.to_owned() } else { fill(self.many_moves, &[&count]) }
    }
}
