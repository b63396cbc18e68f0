//! The labels of a live cluster's page.

use super::LiveStatus;
use crate::strings::Strings;

pub struct LiveStrings {
    pub title: &'static str,
    pub live: &'static str,
    pub behind: &'static str,
    pub catching_up: &'static str,
    pub go_live: &'static str,
    pub recording_stopped: &'static str,
    pub disconnected: &'static str,
    pub reconnect: &'static str,
    pub copy: &'static str,
    pub endpoints: &'static str,
    pub endpoints_of: &'static str,
    pub control: &'static str,
    pub copy_address: &'static str,
    pub copy_all: &'static str,
    pub copied: &'static str,
    pub edit_copy: &'static str,
    pub about_live: &'static str,
    pub about_recording_stopped: &'static str,
    pub about_disconnected: &'static str,
    pub about_copy: &'static str,
    pub about_script: &'static str,
    pub unreachable: &'static str,
    pub applied_now: &'static str,
    pub not_shown: &'static str,
    pub no_effect: &'static str,
    pub no_edits: &'static str,
    pub no_reruns: &'static str,
    pub no_sharing: &'static str,
    pub no_speed: &'static str,
    pub no_hold: &'static str,
    pub no_message_actions: &'static str,
}

const EN: LiveStrings = LiveStrings {
    title: "Live cluster",
    live: "Live",
    behind: "{} behind",
    catching_up: "Catching up",
    go_live: "Go live",
    recording_stopped: "Recording stopped",
    disconnected: "Disconnected",
    reconnect: "Reconnect",
    copy: "Copy, not live",
    endpoints: "Endpoints",
    endpoints_of: "Endpoints of {}",
    control: "Control address",
    copy_address: "Copy {}",
    copy_all: "Copy all",
    copied: "Copied",
    edit_copy: "Edit a copy",
    about_live: "Point a real client at these endpoints. Faults and commands act on the cluster now; pausing and \
                 rewinding move only the view.",
    about_recording_stopped: "The recording has reached its budget, so the view ends here. The cluster is still \
                              running, and faults and commands still act on it.",
    about_disconnected: "The connection to the live cluster has ended. You can explore and edit the run so far.",
    about_copy: "This is a copy of the run so far. Changes are only simulated, and the clients' requests stay as \
                 they were recorded.",
    about_script: "The script grows with every request, and contains the application's data.",
    unreachable: "No live cluster answers at this address. Start one with `netsplit serve`.",
    applied_now: "Applied to the live cluster; the view is behind it",
    not_shown: "Applied to the live cluster; the view no longer updates",
    no_effect: "No effect: {}",
    no_edits: "A live cluster's past and options cannot change, because real clients have seen them.",
    no_reruns: "This re-runs the script, which is still growing.",
    no_sharing: "A live run cannot be shared. A link to a copy contains the application's data.",
    no_speed: "A live cluster runs in real time. Pause or rewind to replay it at another speed.",
    no_hold: "A live cluster cannot hold messages",
    no_message_actions: "The live cluster is already past this moment",
};

const ZH: LiveStrings = LiveStrings {
    title: "实时集群",
    live: "实时",
    behind: "落后 {}",
    catching_up: "正在追赶",
    go_live: "回到实时",
    recording_stopped: "录制已停止",
    disconnected: "连接已断开",
    reconnect: "重新连接",
    copy: "副本（非实时）",
    endpoints: "连接地址",
    endpoints_of: "{} 的连接地址",
    control: "控制地址",
    copy_address: "复制 {}",
    copy_all: "全部复制",
    copied: "已复制",
    edit_copy: "编辑副本",
    about_live: "把真实客户端连到这些地址即可。故障和命令立即作用于集群；暂停和回退只影响画面。",
    about_recording_stopped: "录制已达到上限，画面到此为止。集群仍在运行，故障和命令仍会作用于它。",
    about_disconnected: "与实时集群的连接已断开。已记录的运行仍可查看和编辑。",
    about_copy: "这是截至目前的运行副本。修改只在模拟中生效，客户端的请求保持录制时的内容。",
    about_script: "脚本随每个请求增长，其中包含应用的数据。",
    unreachable: "此地址上没有实时集群。请用 `netsplit serve` 启动。",
    applied_now: "已作用于实时集群；当前画面落后于集群",
    not_shown: "已作用于实时集群；画面不再更新",
    no_effect: "没有效果：{}",
    no_edits: "实时集群的历史和选项不能修改，因为真实客户端已经看到了结果。",
    no_reruns: "此功能需要重新运行脚本，而脚本仍在增长。",
    no_sharing: "实时运行不能分享。副本的链接中会包含应用的数据。",
    no_speed: "实时集群按真实时间运行。暂停或回退后可以用其他速度回放。",
    no_hold: "实时集群不能拦截消息",
    no_message_actions: "实时集群已经过了这一时刻",
};

impl LiveStrings {
    pub fn of(strings: &Strings) -> &'static LiveStrings {
        if strings.is_translated() { &ZH } else { &EN }
    }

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
