//! The labels of "Embed or export".

use ui_strings::string_table;

string_table! {
    pub struct ExportStrings {
        preview: "Preview", "预览";
        range: "Range and appearance", "时间范围与外观";
        from: "From", "起点";
        to: "To", "终点";
        use_playhead(1): "{}: use the time shown in the preview", "{}：使用预览中的当前时刻";
        caption: "Caption", "图注";
        caption_hint: "the run's title", "默认为运行的标题";
        theme: "Theme", "主题";
        language: "Language", "语言";
        automatic: "The reader's", "跟随读者";
        light: "Light", "浅色";
        dark: "Dark", "深色";
        embed: "Embed", "嵌入";
        extra: "Extra view or control", "附加视图或控件";
        nothing: "None", "无";
        /// In the order of `ExtraView::ALL`.
        views[7]:
            ["System state", "Timeline", "Recent events", "Verdict", "Metrics", "Logs", "Command field"],
            ["系统状态", "时间线", "最近事件", "检查结论", "指标", "日志", "命令输入框"];
        script_button: "Button with a script line", "执行脚本命令的按钮";
        script_button_hint: "Crash n1: crash n1", "让 n1 宕机: crash n1";
        option_switch: "Switch for an option", "选项开关";
        option_switch_hint: "latency: 1ms 50ms", "latency: 1ms 50ms";
        autoplay: "Play when visible", "可见时自动播放";
        repeat: "Loop", "循环播放";
        interactive: "Readers can crash and cut", "允许读者注入故障";
        format: "Snippet format", "代码格式";
        script_tag: "Script tag", "script 标签";
        snippet: "HTML snippet", "HTML 代码";
        copy: "Copy snippet", "复制代码";
        copied: "Snippet copied.", "代码已复制。";
        copy_by_hand:
            "Clipboard access was denied. Copy the selected snippet manually.",
            "无法访问剪贴板，请手动复制选中的代码。";
        local_site:
            "This site runs on your machine, so the snippet works only there.",
            "本站点运行在你的本机上，这段代码只能在本机使用。";
        export: "Export", "导出";
        image: "The moment in the preview", "预览中的当前时刻";
        animation: "The time range", "所选时间范围";
        save(1): "Save {}", "保存 {}";
        width: "Width", "宽度";
        rendering: "Rendering the animation", "正在渲染动画";
        cancel: "Cancel", "取消";
        cancelled: "Cancelled.", "已取消。";
        saved(2): "Saved {} ({}).", "已保存 {}（{}）。";
        empty_range: "The time range is empty. Set From before To.", "时间范围为空，起点必须早于终点。";
        too_long(1):
            "The animation would be longer than {} s. Choose a shorter range or a higher speed.",
            "动画将超过 {} 秒。请缩短时间范围或提高速度。";
        cannot_draw: "The browser could not draw the picture.", "浏览器无法绘制图片。";
    }
}
