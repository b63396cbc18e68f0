//! The labels of the import dialog.

use crate::strings::Strings;

pub struct ImportStrings {
    pub title: &'static str,
    pub introduction: &'static str,
    pub privacy: &'static str,
    pub paste_here: &'static str,
    /// The file name of pasted text.
    pub pasted_text: &'static str,
    pub choose_files: &'static str,
    pub import: &'static str,
    pub reading: &'static str,
    pub assumed: &'static str,
    pub used: &'static str,
    pub columns: [&'static str; 3],
    pub ignored: &'static str,
    pub ignored_note: &'static str,
    pub with_sessions: &'static str,
    pub show_cluster: &'static str,
    pub assess: &'static str,
    pub unreadable_not_shared: &'static str,
}

pub fn for_language(common: &Strings) -> &'static ImportStrings {
    if common.is_translated() { &ZH } else { &EN }
}

static EN: ImportStrings = ImportStrings {
    title: "Import configuration",
    introduction: "Simulate your own cluster: paste its configuration file or command line, or choose all of its files.",
    privacy: "Files are read in your browser. Passwords, tokens and addresses never reach the script or a link.",
    paste_here: "Configuration",
    pasted_text: "pasted text",
    choose_files: "Choose files",
    import: "Import",
    reading: "Reading …",
    assumed: "Assumptions",
    used: "Used settings",
    columns: ["Setting", "In the simulation", "Place"],
    ignored: "Ignored settings",
    ignored_note: "These have no effect on the simulation. Their values were not kept.",
    with_sessions: "Also simulate client sessions and locks",
    show_cluster: "Show the cluster",
    assess: "Assess resilience",
    unreadable_not_shared: "A file that could not be read as a history is not put into a link",
};

static ZH: ImportStrings = ImportStrings {
    title: "导入配置",
    introduction: "模拟你自己的集群：粘贴它的配置文件或启动命令，或选择它的全部配置文件。",
    privacy: "文件只在浏览器中读取，密码、Token 和地址不会写入脚本或链接。",
    paste_here: "配置内容",
    pasted_text: "粘贴的文本",
    choose_files: "选择文件",
    import: "导入",
    reading: "正在读取……",
    assumed: "假设",
    used: "已使用的配置项",
    columns: ["配置项", "模拟中的取值", "位置"],
    ignored: "已忽略的配置项",
    ignored_note: "这些配置项不影响模拟，其取值未被保留。",
    with_sessions: "同时模拟客户端会话和锁",
    show_cluster: "查看集群",
    assess: "评估容灾能力",
    unreadable_not_shared: "无法作为操作历史读取的文件不会写入链接",
};
