//! The labels of a live cluster's page.

use ui_strings::string_table;

use super::LiveStatus;

string_table! {
    pub struct LiveStrings {
        title: "Live cluster", "实时集群";
        live: "Live", "实时";
        behind(1): "{} behind", "落后 {}";
        catching_up: "Catching up", "正在追赶";
        go_live: "Go live", "回到实时";
        recording_stopped: "Recording stopped", "录制已停止";
        disconnected: "Disconnected", "连接已断开";
        reconnect: "Reconnect", "重新连接";
        copy: "Copy, not live", "副本（非实时）";
        endpoints: "Endpoints", "连接地址";
        endpoints_of(1): "Endpoints of {}", "{} 的连接地址";
        control: "Control address", "控制地址";
        copy_address(1): "Copy {}", "复制 {}";
        copy_all: "Copy all", "全部复制";
        copied: "Copied", "已复制";
        edit_copy: "Edit a copy", "编辑副本";
        about_live:
            "Point a real client at these endpoints. Faults and commands act on the cluster now; pausing and \
             rewinding move only the view.",
            "把真实客户端连到这些地址即可。故障和命令立即作用于集群；暂停和回退只影响画面。";
        about_recording_stopped:
            "The recording has reached its budget, so the view ends here. The cluster is still running, and faults \
             and commands still act on it.",
            "录制已达到上限，画面到此为止。集群仍在运行，故障和命令仍会作用于它。";
        about_disconnected:
            "The connection to the live cluster has ended. You can explore and edit the run so far.",
            "与实时集群的连接已断开。已记录的运行仍可查看和编辑。";
        about_copy:
            "This is a copy of the run so far. Changes are only simulated, and the clients' requests stay as they \
             were recorded.",
            "这是截至目前的运行副本。修改只在模拟中生效，客户端的请求保持录制时的内容。";
        about_script:
            "The script grows with every request, and contains the application's data.",
            "脚本随每个请求增长，其中包含应用的数据。";
        unreachable:
            "No live cluster answers at this address. Start one with `netsplit serve`.",
            "此地址上没有实时集群。请用 `netsplit serve` 启动。";
        applied_now: "Applied to the live cluster; the view is behind it", "已作用于实时集群；当前画面落后于集群";
        not_shown: "Applied to the live cluster; the view no longer updates", "已作用于实时集群；画面不再更新";
        no_effect(1): "No effect: {}", "没有效果：{}";
        no_edits:
            "A live cluster's past and options cannot change, because real clients have seen them.",
            "实时集群的历史和选项不能修改，因为真实客户端已经看到了结果。";
        no_reruns: "This re-runs the script, which is still growing.", "此功能需要重新运行脚本，而脚本仍在增长。";
        no_sharing:
            "A live run cannot be shared. A link to a copy contains the application's data.",
            "实时运行不能分享。副本的链接中会包含应用的数据。";
        no_speed:
            "A live cluster runs in real time. Pause or rewind to replay it at another speed.",
            "实时集群按真实时间运行。暂停或回退后可以用其他速度回放。";
        no_hold: "A live cluster cannot hold messages", "实时集群不能拦截消息";
        no_message_actions: "The live cluster is already past this moment", "实时集群已经过了这一时刻";
    }
}

impl LiveStrings {
    /// Explains what a status means for the user.
    pub fn summary(&self, status: LiveStatus) -> &'static str {
        match status {
            LiveStatus::Connected => self.about_live,
            LiveStatus::RecordingStopped => self.about_recording_stopped,
            LiveStatus::Disconnected => self.about_disconnected,
            LiveStatus::Copied => self.about_copy,
        }
    }
}
