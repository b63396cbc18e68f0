//! Chinese names for the words of scripts and traces, which English shows as they are.

use worker_api::TraceKind;

pub fn event_name(kind: TraceKind) -> &'static str {
    match kind {
        TraceKind::Boot => "启动",
        TraceKind::Send => "发送",
        TraceKind::Unsent => "未发出",
        TraceKind::Deliver => "送达",
        TraceKind::Drop => "丢弃",
        TraceKind::Fire => "触发",
        TraceKind::Write => "写入",
        TraceKind::Sync => "刷盘",
        TraceKind::Durable => "已落盘",
        TraceKind::Connect => "连接",
        TraceKind::Disconnect => "断开",
        TraceKind::Offer => "输入",
        TraceKind::Invoke => "请求",
        TraceKind::Complete => "响应",
        TraceKind::Output => "输出",
        TraceKind::Mark => "标记",
        TraceKind::Note => "说明",
        TraceKind::Crash => "崩溃",
        TraceKind::Pause => "暂停",
        TraceKind::Resume => "恢复",
        TraceKind::Fault => "故障",
        TraceKind::AssertionFailed => "违反",
    }
}

pub fn fault(verb: &str) -> Option<&'static str> {
    Some(match verb {
        "crash" => "崩溃",
        "stop" => "优雅停机",
        "pause" => "暂停",
        "isolate" => "隔离",
        "cut" => "断开链路",
        "partition" => "网络分区",
        "slow" => "增加延迟",
        "lose" => "丢包",
        "double" => "重复报文",
        "narrow" => "限制带宽",
        "reset" => "重置连接",
        "forget" => "静默丢弃连接",
        "drop" => "丢弃消息",
        "duplicate" => "重复消息",
        "hold" => "拦截消息",
        "fire" => "触发定时器",
        "clock" => "时钟偏移",
        "slow-disk" => "磁盘变慢",
        "disk-error" => "磁盘错误",
        "wipe" => "清空磁盘",
        "save-disk" => "备份磁盘",
        "restore-disk" => "回滚磁盘",
        "restart" => "重启",
        "resume" => "恢复进程",
        "rejoin" => "解除隔离",
        "mend" => "恢复链路",
        "heal" => "全部恢复",
        "release" => "放行消息",
        _ => return None,
    })
}
