//! The labels of the import dialog.

use ui_strings::string_table;

string_table! {
    pub struct ImportStrings {
        title: "Import configuration", "导入配置";
        introduction:
            "Simulate your own cluster: paste its configuration file or command line, or choose all of its files.",
            "模拟你自己的集群：粘贴它的配置文件或启动命令，或选择它的全部配置文件。";
        privacy:
            "Files are read in your browser. Passwords, tokens and addresses never reach the script or a link.",
            "文件只在浏览器中读取，密码、Token 和地址不会写入脚本或链接。";
        paste_here: "Configuration", "配置内容";
        /// The file name of pasted text.
        pasted_text: "pasted text", "粘贴的文本";
        choose_files: "Choose files", "选择文件";
        import: "Import", "导入";
        reading: "Reading …", "正在读取……";
        assumed: "Assumptions", "假设";
        used: "Used settings", "已使用的配置项";
        columns[3]: ["Setting", "In the simulation", "Place"], ["配置项", "模拟中的取值", "位置"];
        ignored: "Ignored settings", "已忽略的配置项";
        ignored_note:
            "These have no effect on the simulation. Their values were not kept.",
            "这些配置项不影响模拟，其取值未被保留。";
        with_sessions: "Also simulate client sessions and locks", "同时模拟客户端会话和锁";
        show_cluster: "Show the cluster", "查看集群";
        assess: "Assess resilience", "评估容灾能力";
        unreadable_not_shared:
            "A file that could not be read as a history is not put into a link",
            "无法作为操作历史读取的文件不会写入链接";
    }
}
