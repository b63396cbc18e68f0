//! The shared table. A feature with many strings of its own declares them beside its code.

use crate::string_table;

string_table! {
    /// The strings that several parts of the page use. There is one value for each language.
    pub struct Strings {
        language_tag: "en", "zh-Hans";
        embed_or_export: "Embed or export", "嵌入或导出";
        learn: "Learn", "课程";
        /// The name of the other language, in that language.
        other_language: "中文", "English";
        scenarios: "Scenarios", "场景";
        options: "Options", "选项";
        share: "Share", "分享";
        keys: "Keys and glossary", "快捷键与术语表";
        seed: "seed", "种子";
        theme: "Light or dark theme", "浅色或深色主题";
        menu: "Menu", "菜单";
        close: "Close", "关闭";
        dismiss: "Dismiss", "收起";
        starting: "Starting the simulator …", "正在启动模拟器……";
        translation_failed:
            "The translation could not be loaded, so simulator messages stay in English. Switch the language again \
             to retry.",
            "译文加载失败，模拟器的消息仍显示为英文。再切换一次语言即可重试。";
        simulator_restarted:
            "The simulator crashed and was restarted. The run continues from the same point.",
            "模拟器崩溃后已重启，将从原位置继续运行。";
        simulator_crashed:
            "The simulator keeps crashing. Reload the page or open another scenario.",
            "模拟器反复崩溃。请刷新页面或打开其他场景。";
        simulator_unavailable:
            "The simulator could not be loaded. Reload the page: the site may have been updated.",
            "模拟器加载失败。站点可能已更新，请刷新页面。";
        reload: "Reload", "刷新";
        broken_link: "This link cannot be opened", "无法打开此链接";
        not_applied: "Not applied", "未执行";
        stage: "Cluster", "集群";
        clock: "virtual time", "虚拟时间";
        idle: "idle: no pending events", "空闲：没有待处理的事件";
        down: "down", "宕机";
        crashed: "crashed", "已崩溃";
        node_starting: "starting", "启动中";
        power_lost: "power lost", "已断电";
        paused: "paused", "已暂停";
        cut_both: "cut", "已断开";
        cut_from(2): "cut from {} to {}", "{} 到 {} 单向断开";
        link: "link", "链路";
        more: "More", "更多";
        message: "message", "消息";
        operation(3): "operation {} of {}, {}", "操作 {}（{}），{}";
        pending: "pending", "进行中";
        outcome_ok: "ok", "成功";
        link_cut: "link cut", "链路断开";
        timer: "timer", "定时器";
        electing: "electing a leader", "选举中";
        tally: "votes, quorum mark", "得票数与过半线";
        unconfirmed_leader: "unconfirmed leader", "未获确认的 Leader";
        catching_up: "catching up", "同步中";
        thread_named(1): "thread {}", "线程 {}";
        of(2): "{} of {}", "{}/{}";
        votes_needed(1): "{} needed", "需要 {} 个";
        time_left(1): "{} left", "还剩 {}";
        more_in_flight(1): "{} more message{s} in flight", "另有 {} 条消息在传输中";
        outcome_indeterminate: "indeterminate", "结果未知";
        legend: "Legend", "图例";
        command_button: "Command", "命令";
        client: "Client", "客户端";
        cluster_controls: "Cluster", "集群";
        heal_all: "Heal all", "全部恢复";
        command: "Command", "命令";
        command_hint: "any script line, such as crash n2", "任意一行脚本，例如 crash n2";
        send: "Send", "发送";
        no_invariant_violated: "No invariant violated", "未违反不变量";
        invariants_checked(1): "{} checked", "已检查 {} 条";
        invariants_unexercised(1): "{} not yet exercised", "{} 条尚未触发";
        invariants_inapplicable(1): "{} no longer applicable", "{} 条不再适用";
        parenthesized(1): " ({})", "（{}）";
        blocked_count(1): "{} blocked", "{} 个阻塞";
        invariants_violated(2): "{} of {} invariants violated", "违反 {}/{} 条不变量";
        no_invariants: "No invariants", "没有不变量";
        in_total(1): "{} in total", "累计 {}";
        leaderless_for: "Leaderless for", "无 Leader 时长";
        last_leaderless_period: "Last leaderless period", "上次无 Leader 时长";
        lost_write: "acknowledged, then lost", "已确认但丢失";
        leader_now: "Leader", "Leader";
        leads(1): "{} leads", "{} 是 Leader";
        no_leader: "no leader", "无 Leader";
        last_leaderless: "last leaderless", "上次无 Leader";
        leader_none: "none", "无";
        operations: "Operations", "操作";
        operations_since(1): "Since {}", "自 {} 起";
        ok_count: "ok", "成功";
        failed_count: "failed", "失败";
        indeterminate_count: "indeterminate", "结果未知";
        all_sides: "all nodes", "全部节点";
        replicas_per_write: "Replicas per acknowledged write", "每次已确认写入的副本数";
        kept_lost(2): "{} kept, {} lost", "保留 {}，丢失 {}";
        blocked: "Blocked", "阻塞";
        is_waiting_for(2): "{} is waiting for {}", "{} 正在等待 {}";
        are_waiting_for(2): "{} are waiting for {}", "{} 正在等待 {}";
        needed_of(2): "{} of {}", "{} 个节点（{}）";
        and: " and ", " 和 ";
        is_waiting_for_from(3): "{} is waiting for {} from {}", "{} 正在等待 {}（来自 {}）";
        or: " or ", " 或 ";
        details: "Details", "详情";
        recent_events: "Recent events", "最近事件";
        select_hint: "select a node to inspect it", "选中节点以查看详情";
        no_events: "No events yet.", "暂无事件。";
        deselect: "Deselect", "取消选择";
        explain_selection: "Explain this state", "解释当前状态";
        in_duration(1): "in {}", "{} 后";
        clock_row: "Clock", "时钟";
        disk_row: "Disk", "磁盘";
        unsynced(1): "{} not yet fsynced", "{} 条未落盘";
        inbox_row: "Receive queue", "接收队列";
        inbox_waiting(1): "{} queued", "{} 条排队";
        log_snapshot(1): "snapshot up to {}", "快照至 {}";
        log_ends(1): "ends at {}", "止于 {}";
        log_before(1): "{} earlier", "前面还有 {} 条";
        log_empty: "empty", "空";
        from_to(2): "{} to {}", "{} 到 {}";
        connection: "Connection", "连接";
        link_idle: "none", "无";
        link_opening: "connecting", "连接中";
        link_open: "open", "已建立";
        link_half_open: "half-open", "半开连接";
        link_lost: "lost", "已断开";
        direction_open: "open", "正常";
        stalled(1): "{} queued at the cut", "{} 条因断网积压";
        sent: "Sent", "发出";
        arrives: "Arrives", "到达";
        held: "held for manual delivery", "已拦截，等待手动投递";
        behind_cut: "queued until the link heals", "等待链路恢复";
        bytes: "Size", "大小";
        delivered: "Delivered.", "已送达。";
        does_not_exist: "Does not exist at this time.", "此刻不存在。";
        response: "Response", "响应";
        invoked: "Invoked", "发起";
        completed: "Completed", "完成";
        latency: "Latency", "耗时";
        pending_for: "Pending for", "已等待";
        in_logs: "In logs", "日志中";
        in_no_log: "none", "无";
        committed_on(2): "{} on {}, committed", "{}，位于 {}，已提交";
        uncommitted_on(2): "{} on {}, not committed", "{}，位于 {}，未提交";
        earlier(1): "{} earlier", "更早的 {} 条";
        play: "Play", "播放";
        pause: "Pause", "暂停";
        step_forward: "Next event", "下一事件";
        step_back: "Previous event", "上一事件";
        next_marker: "Next marker", "下一标记";
        previous_marker: "Previous marker", "上一标记";
        to_start: "Go to start", "回到开头";
        to_end: "Go to end", "跳到末尾";
        auto: "Auto", "自动";
        steady: "Steady", "匀速";
        step: "Step", "单步";
        playback_mode: "Playback mode", "播放模式";
        speed: "Speed", "速度";
        track_faults: "Faults", "故障";
        track_writes_to(1): "Writes to {}", "对 {} 的写入";
        track_writes: "Writes", "写入";
        track_markers: "Markers", "标记";
        track_branches: "Branches", "分支";
        none: "none", "无";
        timeline: "Timeline", "时间线";
        first_branch: "original", "原始运行";
        undo: "Undo", "撤销";
        remove_fault: "Remove this fault", "移除此故障";
        drawer: "Views", "视图";
        view_script: "Script", "脚本";
        view_properties: "Invariants", "不变量";
        view_logs: "Logs", "日志";
        run: "Run", "运行";
        revert: "Revert", "还原";
        script_label: "Script of this branch", "当前分支的脚本";
        script_note:
            "Each action is a line of this script. Edit it, then run.",
            "每个操作都对应一行脚本，可以编辑后运行。";
        script_reference: "Script reference for this system", "本系统的脚本命令参考";
        line_column(2): "Line {}, column {}", "第 {} 行，第 {} 列";
        property_holds: "holds", "成立";
        property_inapplicable: "unchecked", "未检查";
        property_known_problem: "known problem", "已知问题";
        property_violated: "violated", "已违反";
        property_unexercised: "not exercised", "未触发";
        times_checked(1): "checked {} time{s}", "已检查 {} 次";
        never_checked: "not yet exercised", "尚未触发";
        always: "always", "始终";
        sometimes: "sometimes", "有时";
        eventually: "eventually", "最终";
        show_violation: "Go to", "跳到";
        no_logs: "This system has no replicated log.", "本系统没有复制日志。";
        threads: "Threads", "线程";
        share_title: "Link to this moment", "当前时刻的链接";
        link_copied: "Link copied. It opens this run paused at this moment.", "链接已复制，打开后会暂停在当前时刻。";
        copy_by_hand: "Clipboard access was denied. Copy the link manually:", "无法访问剪贴板，请手动复制链接：";
        seeded_bugs: "Seeded bugs", "注入缺陷";
        bug_violates(1): "violates {}", "违反 {}";
        default_value(1): "default {}", "默认 {}";
        options_note: "A change creates a new branch and keeps the old one.", "修改会创建新分支，原分支保留。";
        key_play: "play or pause", "播放或暂停";
        key_events: "previous or next event", "上一个或下一个事件";
        key_markers: "previous or next marker", "上一个或下一个标记";
        key_ends: "go to start or end", "跳到开头或末尾";
        key_crash: "crash or restart the node", "让节点崩溃或重启";
        key_pause: "pause or resume the process", "暂停或恢复进程";
        key_cut: "cut or heal the link; hold and drag to cut several", "断开或恢复链路；按住并拖动可断开多条";
        key_isolate: "isolate the node", "隔离节点";
        key_remove_fault: "remove the selected fault", "移除选中的故障";
        key_heal: "heal all faults", "恢复所有故障";
        key_escape: "deselect or close", "取消选择或关闭";
        key_drawer: "open a side view", "打开侧边视图";
        key_nodes: "move between nodes", "在节点间移动";
        key_help: "show this list", "显示本列表";
        keys_note: "Shortcuts are off while a text field has the focus.", "在输入框中输入时，快捷键不生效。";
        manual: "Manual", "使用手册（英文）";
        system_manual: "Model, limits and sources", "建模范围、限制与参考资料（英文）";
        tools: "Tools", "工具";
        tool_select: "Select", "选择";
        tool_cut: "Cut links", "断网";
        tool_cut_hint: ": drag across them (hold X)", "：划过链路即可断开（按住 X）";
        partition_from_rest: "Partition from the rest", "与其余节点分区";
        no_other_nodes: "there are no other nodes", "没有其他节点";
        crash_all: "Crash all", "全部崩溃";
        restart_all: "Restart all", "全部重启";
        pause_all: "Pause all", "全部暂停";
        resume_all: "Resume all", "全部恢复运行";
        all_down: "all are down", "均已宕机";
        node_count(1): "{} node{s}", "{} 个节点";
        cut: "Cut", "断开";
        heal: "Heal", "恢复";
        add_latency: "Add latency", "增加延迟";
        remove_latency: "Remove latency", "取消延迟";
        hold: "Hold", "拦截";
        release: "Release", "放行";
        reset_connection: "Reset connection", "重置连接";
        drop_connections: "Silently drop connections", "静默丢弃连接";
        add_loss: "Drop 30%", "丢包 30%";
        remove_loss: "Stop dropping", "停止丢包";
        deliver: "Deliver", "投递";
        release_link: "Release link", "放行链路";
        drop: "Drop", "丢弃";
        duplicate: "Duplicate", "重复发送";
        cut_direction(2): "Cut {} → {}", "断开 {} → {}";
        heal_direction(2): "Heal {} → {}", "恢复 {} → {}";
        outbound(1): "outbound from {}", "{} 的出方向";
        inbound(1): "inbound to {}", "{} 的入方向";
        key_group: "add the node to the selection, or remove it", "将节点加入或移出选区";
        bottom_sheet: "Resize the panel", "调整面板高度";
        next_branch(1): "Branch {}; switch to the next", "分支 {}；切换到下一个";
        skip: "Skip", "跳过";
        hint_cut(2):
            "The cluster recovered. Now cut the link between {} and {}.",
            "集群已恢复。接着断开 {} 与 {} 之间的链路。";
        paused_at(1): "Paused at {} s", "暂停于 {} 秒";
        /// The separator between sentences.
        full_stop: ". ", "。";
        colon: ": ", "：";
        epoch(1): "epoch {}", "epoch {}";
        term(1): "term {}", "term {}";
        promotion(1): "promotion {}", "第 {} 次升主";
        present: "Present", "演示";
        exit_presentation: "Exit", "退出";
        previous_step: "Previous step", "上一步";
        next_step: "Next step", "下一步";
        restart_scenario: "Restart the scenario", "重新开始场景";
        loop_range: "Loop a range: set start, set end, off", "区间循环：设起点、设终点、关闭";
        qr: "QR code of the link", "链接的二维码";
        qr_label: "The link as a QR code", "链接的二维码";
        qr_too_long: "This link is too long for a QR code.", "链接太长，无法生成二维码。";
        copy_state: "Copy state as text", "复制状态文本";
        text_copied: "Copied as text.", "已复制为文本。";
        copy_text_by_hand: "Clipboard access was denied. Copy the text manually:", "无法访问剪贴板，请手动复制：";
        role_row: "Role", "角色";
        last_row: "Last", "最新";
        committed_row: "Committed", "已提交";
        log_row: "Log", "日志";
        workload: "Client workload", "客户端负载";
        workload_kind: "Operations", "操作类型";
        workload_none: "none", "无";
        workload_every: "Interval per client", "每个客户端的请求间隔";
        workload_apply: "Apply from now", "从现在起生效";
        key_steps: "previous or next step", "上一步或下一步";
        key_present: "presentation mode", "演示模式";
        key_while_presenting: "while presenting: restart the scenario, loop a range", "演示时：重新开始场景、区间循环";
        key_qr: "QR code of the link", "链接的二维码";
        key_zoom: "zoom in, zoom out, reset the layout", "放大、缩小、重置布局";
        lock_of(1): "lock “{}”", "锁“{}”";
        held_by: "held by", "持有者";
        offered_to: "offered to", "待授予";
        lock_free: "free", "空闲";
        waiting: "Waiting", "等待中";
        wait_for_graph: "Wait-for graph", "等待图";
        needs_some(1): "needs {} of them", "需要其中 {} 个";
        needs_any_one: "needs any one of them", "需要其中任意一个";
        deadlock_cycle: "cycle: deadlock", "循环等待：死锁";
        unknown_party: "unknown", "未知";
        how_to_unblock: "How to unblock", "如何解除阻塞";
        holder_of(1): "Holder of “{}”: actual and believed", "“{}”的持有者：实际与自认为";
        last_duration(1): "last {}", "最近 {}";
        actual: "Actual", "实际";
        conflicting_beliefs: "Two believe they hold it", "两方都认为自己持有";
        holds: "holds", "持有";
        believes: "believes it holds", "自认为持有";
        grant_pending: "grant pending", "待授予";
        write_rejected: "write rejected", "写入被拒";
        stale_write_accepted: "stale write accepted", "过期写入被接受";
        in_doubt: "in doubt", "未决（in doubt）";
        committed: "committed", "已提交";
        aborted: "aborted", "已回滚";
        in_progress: "in progress", "进行中";
        overloaded: "overloaded, queueing", "过载，请求排队";
        request_traffic: "request traffic", "请求流量";
        suspects: "suspects", "怀疑故障";
        failing_requests: "failing requests", "失败的请求";
        believes_it_leads(2): "{} {} believes it is the leader", "{} {} 自认为是 Leader";
        jump_to: "Jump to it", "跳到该处";
        ongoing: "ongoing", "持续中";
        fault_keys:
            "Drag to move, or drag an end to resize. Keyboard: arrows move it, Shift and arrows move its end, Enter \
             applies, Delete removes it.",
            "拖动可移动，拖动两端可调整时长。键盘：方向键移动，Shift 加方向键调整终点，Enter 确认，Delete 删除。";
        fault_being_moved(1): "{} · Enter to apply", "{} · 按 Enter 生效";
        find_scenario: "Search scenarios", "搜索场景";
        no_scenario: "No matching scenarios.", "没有匹配的场景。";
        conclusion: "Conclusion", "结论";
        next_scenario(1): "Next: {}", "下一个：{}";
        more_scenarios: "More scenarios", "更多场景";
        watch_again: "Watch again", "再看一遍";
        find_scenario_hint: "Search: split brain, 2PC, distributed lock …", "搜索：脑裂、2PC、分布式锁……";
        gallery_back: "All systems and topics", "全部系统与主题";
        gallery_systems: "Systems", "系统";
        gallery_systems_note: "each with its scenarios and a new, empty cluster", "可查看场景，或新建空集群";
        gallery_topics: "Topics", "主题";
        scenario_count(1): "{} scenario{s}", "{} 个场景";
        new_cluster: "New cluster", "新建集群";
        new_cluster_note: "An empty, running cluster with no script", "一个正在运行、没有脚本的空集群";
        group_start: "Start here", "从这里开始";
        group_basics: "Basics", "基础";
        group_failures: "Failures", "故障";
        group_operations: "Operations", "运维";
        group_bugs: "Historical and seeded bugs", "历史 Bug 与预置 Bug";
        topic_replicas: "Replicated data", "数据复制";
        topic_election: "Leader election", "Leader 选举";
        topic_partitions: "Network partitions", "网络分区";
        topic_locks: "Locks", "锁与分布式锁";
        topic_transactions: "Transactions", "分布式事务";
        topic_failure_detection: "Failure detection", "故障检测";
        topic_discovery: "Service discovery", "服务发现";
        topic_balancing: "Load balancing", "负载均衡";
        cap_comparison: "CAP comparison", "CAP 对比";
        cap_tile_note: "all stores, one partition", "同一次网络分区";
        acknowledged_writes_lost(1): "{} acknowledged write{s} lost", "丢失 {} 次已确认的写入";
        cannot_proceed: "A node or client cannot proceed", "有节点或客户端无法继续";
        would_resolve: "would end the wait", "可以结束等待";
        unhelpful_repairs(1): "{} other repair{s} would not help", "另外 {} 项修复不起作用";
        service_calls: "Calls between services", "服务间调用";
        primary: "Primary", "主节点";
        no_primary: "no primary", "无主节点";
        without_primary_for: "Without a primary for", "无主节点时长";
        last_without_primary: "Last period without a primary", "上次无主节点时长";
        after_startup(1): "{} after start-up", "启动后共 {}";
        fuzz_no_bug_note:
            "Without a seeded bug, no violation is expected. Choose one to see the fuzzer find it.",
            "未启用预置 Bug 时，预期不会发现违反。选一个 Bug，可以看到模糊测试如何找到它。";
        identical_runs_hint:
            "To compare, change the scenario or an option on one side.",
            "修改其中一侧的场景或选项，即可对比。";
        scenario_over:
            "End of the scenario. Inject a fault, keep playing, or rewind.",
            "场景结束。可以注入故障、继续播放或回退。";
        measured(4): "{} message{s}, {} · {} ok, {} not ok", "{} 条消息，{} · {} 次成功，{} 次未成功";
        measure: "Measure", "测量";
        measure_hint: "Drag over the timeline to measure.", "在时间线上拖动以测量。";
        run_until: "Run until …", "运行至 …";
        until_violation: "an invariant is violated", "违反不变量";
        axis: "Time", "时间";
        scale_stretched: "Stretched", "按事件";
        scale_linear: "Linear", "线性";
        flight_time: "Message animation time", "消息动画时长";
        flight_takes(1): "Each message takes {} s on screen", "每条消息的动画为 {} 秒";
        view_diagram: "Space-time", "时空图";
        view_events: "Events", "事件";
        view_charts: "Charts", "图表";
        view_branches: "Branches", "分支";
        diagram_label:
            "Space-time diagram: one line per node, one arrow per message, time runs downwards. Arrow keys move \
             between events.",
            "时空图：每个节点一条线，每条消息一个箭头，时间向下。方向键逐个事件移动。";
        zoom_in: "Zoom in", "放大";
        zoom_out: "Zoom out", "缩小";
        zoom_reset: "Back to the playhead", "回到播放位置";
        /// Shown when the space-time diagram omits overlapping messages.
        messages_hidden: "Some messages are hidden. Zoom in to see all.", "部分消息未显示，放大可查看全部。";
        loading: " Loading …", " 加载中 …";
        events_count(2): "{} of {} events.", "{} / {} 个事件。";
        filter: "Filter events", "筛选事件";
        filter_node: "Node", "节点";
        filter_kind: "Type", "类型";
        all_nodes: "all nodes", "所有节点";
        kind_notable: "notable", "关键事件";
        kind_all: "all", "全部";
        kind_messages: "messages", "消息";
        kind_timers: "timers", "定时器";
        kind_disk: "disk", "磁盘";
        kind_clients: "clients", "客户端";
        kind_notes: "notes", "说明";
        kind_faults: "faults", "故障";
        why: "Why?", "为什么？";
        because(2): "{}, because {}.", "{}，因为 {}。";
        because_of_bug(2): "{}, because of a seeded bug: {}.", "{}，原因是注入缺陷：{}。";
        recovers_after(2): "{} after {}", "{}：{} 后恢复";
        recovers_immediately(1): "{} immediately", "{}：立即恢复";
        would_not_help(1): "would not help: {}", "无效：{}";
        runs_done(2): "{} of {} runs", "已运行 {} / {}";
        since_time(1): "since {} s", "自 {} 秒起";
        causes: "Causes (tested by re-running without each)", "原因（逐项去掉后重跑验证）";
        no_cause_found:
            "No fault, option or seeded bug that was tested changes the outcome.",
            "已测试的故障、选项和注入缺陷都不影响结果。";
        no_effect(1): "Other actions that made no difference: {}", "其他不影响结果的操作：{} 项";
        quoted_at(2): "“{}” at {} s", "“{}”（{} s 时）";
        opens_a_branch: "Open this run as a new branch", "在新分支中打开";
        related_scenario(1): "Related scenario: {}", "相关场景：{}";
        deadline(3): "{}: {} in {}", "{}：{}（{} 后）";
        deadline_option: "The option that controls this timeout", "控制该超时的选项";
        key_why: "explain the status, or the selection", "解释集群状态或所选对象";
        concurrent_faults: "Faults during the operation", "操作期间的故障";
        undo_last: "Undo the last change", "撤销上次更改";
        one_branch:
            "Rewind and make a change, or move a fault, to create a second branch.",
            "回退后再操作，或移动故障，即可创建第二个分支。";
        differences: "Differences", "差异";
        side_by_side: "Compare side by side", "并排对比";
        rename_branch(1): "Rename branch {}", "重命名分支 {}";
        branch_name: "Branch name", "分支名称";
        save_name: "Save name", "保存名称";
        comparison_title(3): "{} and {}, up to {} s", "{} 与 {}，截至 {} 秒";
        first_difference: "First difference", "第一处差异";
        no_difference: "No differences.", "没有差异。";
        no_further_events: "no further events", "没有后续事件";
        compared_partly: "These runs are too long to compare in full.", "运行过长，只对比了一部分。";
        writes: "Writes", "写入";
        messages_per_second: "Messages per second", "每秒消息数";
        periodic: "periodic", "周期性";
        logarithmic:
            "Log scale. Thin, pale lines are periodic traffic such as heartbeats.",
            "对数刻度。浅色细线是心跳等周期性消息。";
        view_fuzz: "Fuzz", "模糊测试";
        fuzz_title: "Find a bug", "查找缺陷";
        fuzz_note:
            "The fuzzer injects faults into each run while clients send requests, heals all faults at the end, and \
             checks every property. It shrinks a failing run to a short counterexample.",
            "模糊测试在每次运行中一边发送请求一边注入故障，最后恢复所有故障，并检查每条性质。失败的运行会被缩减为简短的反例。";
        fuzz_system: "System", "系统";
        fuzz_bug: "Seeded bug", "注入缺陷";
        fuzz_no_bug: "none", "无";
        fuzz_subject: "What to fuzz", "测试对象";
        fuzz_cluster: "This cluster", "当前集群";
        fuzz_cluster_note(2):
            "Keeps all options and zones ({}: {}). Only faults, requests and timing vary.",
            "保留全部选项和可用区（{}：{}），只改变故障、请求和时序。";
        fuzz_default_options: "default options", "默认选项";
        fuzz_zones(1): "zones {}", "可用区 {}";
        fuzz_random: "Random configurations", "随机配置";
        fuzz_random_note:
            "The cluster size, options and latencies also vary from run to run.",
            "每次运行的集群规模、选项和延迟也随机生成。";
        fuzz_continue(1): "Continue from seed {}", "从种子 {} 继续";
        fuzz_running(1): "Fuzzing on {} worker{s}", "模糊测试中，{} 个 Worker 并行";
        fuzz_shrinking(1): "Seed {} violates a property; shrinking the counterexample", "种子 {} 违反了性质，正在缩减反例";
        fuzz_size(2): "{} step{s} left after {} attempt{s}", "还剩 {} 步，已尝试 {} 次";
        fuzz_stop_shrinking: "Stop shrinking", "停止缩减";
        fuzz_found(1): "Found a violation of “{}”", "发现反例，违反了“{}”";
        fuzz_reproduced(2): "Reproduced in {} step{s}. Found with seed {}.", "{} 步即可复现，来自种子 {}。";
        fuzz_replay: "Replay", "回放";
        fuzz_branch(1): "counterexample from seed {}", "种子 {} 的反例";
        fuzz_not_found: "No violation found", "未发现违反";
        fuzz_stopped: "Stopped; no violation found so far", "已停止，目前未发现违反";
        fuzz_crashed: "The fuzzer crashed. Start it again or reload the page.", "模糊测试崩溃。请重新开始或刷新页面。";
        fuzz_runs: "Runs", "运行次数";
        fuzz_rate(1): "{} per second", "每秒 {} 次";
        fuzz_effective_runs: "Non-trivial runs", "有效运行";
        fuzz_effective_runs_note:
            "an operation succeeded before a fault, and another after healing",
            "故障前和恢复后都有操作成功";
        fuzz_known_problems: "Runs with a known problem", "出现已知问题的运行";
        fuzz_faults: "Faults injected", "注入的故障";
        fuzz_messages: "Message types covered", "覆盖的消息类型";
        fuzz_milestones: "Milestones reached", "到达的里程碑";
        fuzz_not_covered(1): "not covered: {}", "未覆盖：{}";
        sweep_title: "Does it always happen?", "每次都这样吗？";
        sweep_note(1):
            "Replays the same script up to {} s with 100 seeds and random latencies.",
            "用 100 个种子和随机延迟，将同一脚本重跑到 {} 秒。";
        sweep_start: "Run 100 seeds", "运行 100 个种子";
        stop: "Stop", "停止";
        show_seed(1): "Show seed {}", "查看种子 {}";
        leaderless_spread(3):
            "Time without a leader, including start-up: min {}, median {}, max {}.",
            "无 Leader 时长（含启动）：最短 {}，中位数 {}，最长 {}。";
        no_violation: "no violation", "未违反不变量";
        writes_lost: "writes lost", "写入丢失";
        still_waiting: "still waiting", "仍在等待";
        key_axis: "stretched or linear time axis", "切换时间轴：按事件或线性";
        key_measure: "measure a time range", "测量一段时间";
        violated_later(1): "violated later, at {} s", "将在 {} 秒违反";
        violated_at(1): "violated at {} s", "在 {} 秒违反";
        download_script: "Script", "脚本";
        download_transcript: "Transcript", "运行记录";
        older_positions(1): "{} earlier", "之前 {} 条";
        view_history: "History", "操作历史";
        history_label:
            "History: one row per client, one bar per operation, time runs to the right. Left and Right move \
             between operations, Up and Down between clients; Enter selects, E goes to the first error",
            "操作历史：每个客户端一行，每个操作一个横条，时间向右。左右键切换操作，上下键切换客户端；Enter 选中，E 跳到第一个错误";
        history_hint:
            "Point at an operation to see a valid order that includes it; select it to pin that order.",
            "指向一个操作可查看包含它的合法顺序，选中可固定该顺序。";
        history_counts(2): "{} operation{s} by {} client{s}", "{} 个操作，{} 个客户端";
        no_consistency_model:
            "This configuration has no consistency guarantee to check the history against",
            "当前配置没有可用操作历史检查的一致性保证";
        is_linearizable: "Linearizable: one order explains all responses", "线性一致：存在一个能解释所有响应的顺序";
        is_sequential:
            "Sequentially consistent: one order explains all responses",
            "顺序一致：存在一个能解释所有响应的顺序";
        holds_until(1): "Consistent so far; violated at {} s", "目前仍一致，将在 {} s 违反";
        not_linearizable(2): "Not linearizable: no order explains {}, {}", "不满足线性一致：没有顺序能解释 {} 的 {}";
        not_sequential(2):
            "Not sequentially consistent: no order explains {}, {}",
            "不满足顺序一致：没有顺序能解释 {} 的 {}";
        verdict_unknown: "Unknown: the checker reached its search limit", "未知：检查器已达到搜索上限";
        linearizable: "linearizable", "线性一致";
        sequential: "sequentially consistent", "顺序一致";
        checked_for(2): "Checked for: {}, {} model", "检查目标：{}，{} 模型";
        first_error: "First error", "第一个错误";
        unexplained_response: "No order explains this response", "没有顺序能解释这个响应";
        order_position(2): "Position {} of {} in the order shown", "在所示顺序中排第 {} 位，共 {} 位";
        omitted_from_order: "Indeterminate: the order shown does not need it", "结果未知：所示顺序不需要该操作";
        failed_without_effect: "Failed and had no effect", "操作失败，未生效";
        after_the_error: "After the first error; not checked", "位于第一个错误之后，未检查";
        show_messages: "Show messages", "查看消息";
        in_line(1): "line {}", "第 {} 行";
        in_entry(1): "entry {}", "第 {} 条";
        unexplained: "no order explains it", "没有顺序能解释";
        checking(3):
            "{} operation{s}: {} configuration{s} tried, {} per second",
            "{} 个操作：已搜索 {} 个状态，每秒 {} 个";
        checked_in(2): "{} · {} ms", "{} · {} 毫秒";
        model: "Model", "模型";
        model_automatic: "model: automatic", "模型：自动";
        format: "Format", "格式";
        format_automatic: "format: automatic", "格式：自动";
        initial_value: "Initial value", "初始值";
        inferred_initial_value(1): "initial value: {}", "初始值：{}";
        back_to_run: "Back to the simulation", "返回模拟";
        open_history: "Open a history …", "打开操作历史……";
        open_history_note:
            "Jepsen, Porcupine or JSON Lines, optionally gzipped; or drop the file on the page",
            "支持 Jepsen、Porcupine 和 JSON Lines（可为 .gz），也可直接拖到页面上";
        slower(1): "{} × slower", "1/{} 倍速";
        faster(1): "{} × faster", "{} 倍速";
        real_time: "real time", "实时";
        auto_suffix: " · auto", " · 自动";
        scale_stretched_note: "Busy periods are drawn wider than idle ones", "事件密集的时段画得宽，空闲时段画得窄";
        scale_linear_note: "Every second has the same width", "每秒宽度相同";
        undo_that(1): "Undo: {}", "撤销：{}";
        nothing_to_undo: "Nothing to undo", "没有可撤销的操作";
        run_kept: "Opened another run; yours is saved", "已打开另一次运行，之前的运行已保留";
        back_to_your_run: "Back to your run", "返回之前的运行";
        about: "About this run", "关于本次运行";
        glossary: "Glossary", "术语表";
        no_glossary: "This run has no glossary.", "本次运行没有术语表。";
        other_options: "Other options", "其他选项";
        hint_heal(2):
            "{} has no quorum, so it cannot commit conflicting writes. Press “{}”.",
            "{} 凑不齐多数派，因此不会提交冲突的写入。请点击“{}”。";
        drop_here: "Drop the file here", "拖放到此处";
        drop_kinds:
            "A script, a history (Jepsen, Porcupine or JSON Lines, optionally gzipped), or the configuration files \
             of a cluster",
            "脚本、操作历史（Jepsen、Porcupine、JSON Lines，可为 .gz）或集群的配置文件";
        picture_at(1): "The cluster at {} s", "{} 秒时的集群";
        open_moment: "Open this moment", "打开该时刻";
        configuration: "Configuration", "配置";
        incident: "Incident report", "故障报告";
        incident_note:
            "Saves your notes as one HTML file, with a picture and a link for each, and the configuration.",
            "将备注保存为一个 HTML 文件，每条备注附截图和链接，并包含配置。";
        incident_title: "Title", "标题";
        note_here: "Note for this moment", "当前时刻的备注";
        add_note: "Add", "添加";
        save_report: "Save report", "保存报告";
        presentation: "Lecture", "课件";
        presentation_note:
            "A sequence of slides, each a moment in a run. While presenting, the clicker plays to the next slide.",
            "课件由若干页组成，每页是某次运行的一个时刻。演示时按翻页器即播放到下一页。";
        presentation_title: "Title", "标题";
        speaker_note: "Speaker notes for this moment", "当前时刻的讲稿";
        add_slide: "Add slide", "添加一页";
        remove_slide: "Remove slide", "删除此页";
        copy_presentation: "Copy link", "复制链接";
        start_presentation: "Start lecture", "开始演示";
        notes_window: "Open speaker notes in a separate window", "在单独的窗口中显示讲稿";
        next_note: "Next", "下一页";
        presentation_over: "End of the lecture.", "课件结束。";
        broken_presentation:
            "This lecture link is damaged or incomplete. Copy the whole link again.",
            "课件链接已损坏或不完整，请重新复制完整链接。";
        untitled: "Untitled run", "未命名的运行";
        comma: ", ", "，";
        list_separator: ", ", "、";
        save_verdict: "Save", "保存";
        recording_linked:
            "Link copied. It opens this history and its verdict.",
            "链接已复制，打开即可看到该操作历史及检查结论。";
        recording_too_long: "This history is too long for a link", "操作历史太长，无法生成链接";
        recording_save_instead:
            "A link holds at most 60,000 characters. Save the verdict and send it with the file.",
            "链接最多 60,000 个字符。请保存结论，并连同文件一起发送。";
        nearby_operations: "Nearby operations", "前后的操作";
        recording_link: "Link to this history", "该操作历史的链接";
    }
}
