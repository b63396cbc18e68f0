//! The status sentence.

use std::fmt::Write as _;

use expect_test::{Expect, expect};
use sim::{Span, Time};
use worker_api::frame::Frame;
use worker_api::status::StatusLevel;

use crate::chinese::{catalog, play};

/// The level, the sentence and the sides, on one line.
pub fn describe(frame: &Frame) -> String {
    let mut line = format!("{:?}: {}", frame.status.level, frame.status.sentence);
    for side in &frame.status.sides {
        let names: Vec<&str> = side.members.iter().map(|id| frame.nodes[usize::from(id.0)].name.as_str()).collect();
        let sign = if side.can_serve { '+' } else { '-' };
        write!(line, " [{} {sign}{}]", names.join(" "), side.label).expect("a string");
    }
    line
}

/// Expands `SYSTEM; LINE; ..` or `SYSTEM/SCENARIO; LINE; ..` to a script.
pub fn script(case: &str) -> String {
    let (first, lines) = case.split_once("; ").unwrap_or((case, ""));
    let start = match first.split_once('/') {
        Some((system, name)) => {
            let scenario =
                engine::system::scenario(catalogue::find(system).expect("a system"), name).expect("a scenario");
            scenario.split("\n---").next().unwrap_or_default().to_owned()
        }
        None => format!("system {first}"),
    };
    format!("{start}\n{}\n", lines.replace("; ", "\n"))
}

/// Plays each unindented line of `expected`, and compares the status at its end, in both languages.
fn check(expected: &Expect) {
    let lines = expected.data().lines().filter(|line| !line.trim().is_empty());
    let indent = |line: &str| line.len() - line.trim_start().len();
    let outermost = lines.clone().map(indent).min();
    let mut actual = String::new();
    for case in lines.filter(|line| Some(indent(line)) == outermost).map(str::trim) {
        let playback = play(case, &script(case));
        let (frame, chinese) = (playback.engine.frame(), catalog(&[playback.system.name()]));
        let labels = frame.status.sides.iter().map(|side| format!(" [{}]", side.label.translate(&chinese)));
        let translation = frame.status.sentence.translate(&chinese) + &labels.collect::<String>();
        writeln!(actual, "{case}\n  {}\n  {translation}", describe(&frame)).expect("a string");
    }
    expected.assert_eq(&actual);
}

#[test]
fn clients_that_serving_servers_do_not_serve() {
    check(&expect![[r#"
        raft/opening; pause n2; run 1s
          Degraded: n2 is paused. n1, n3, n4 and n5 keep serving. c2 still uses a server that cannot serve.
          n2 已暂停。n1、n3、n4 和 n5 继续提供服务。c2 仍在使用无法服务的节点。
        raft/opening; pause n2; crash c1; run 1s
          Unavailable: c1 is down; n2 is paused. n1, n3, n4 and n5 keep serving. c2 still uses a server that cannot serve.
          c1 已宕机；n2 已暂停。n1、n3、n4 和 n5 继续提供服务。c2 仍在使用无法服务的节点。
        raft/opening; pause n1; pause n2; run 1s
          Unavailable: n1 and n2 are paused. n3, n4 and n5 keep serving. c1 and c2 still use servers that cannot serve.
          n1 和 n2 已暂停。n3、n4 和 n5 继续提供服务。c1 和 c2 仍在使用无法服务的节点。
        raft/opening; crash n2; crash c1; run 1s
          Degraded: n2 and c1 are down. n1, n3, n4 and n5 keep serving.
          n2 和 c1 已宕机。n1、n3、n4 和 n5 继续提供服务。
        replication; run 1s; partition n1 | n2 n3; n2 promote; run 10s
          Unavailable: n1 is cut off. n1 and n2 act as the primary, but only n2 accepts writes. c1 and c2 still use servers that cannot serve. [n1 -cannot commit] [n2 n3 +accepts writes]
          n1 已被隔离。n1 和 n2 都自认为是主节点，但只有 n2 能写入。c1 和 c2 仍在使用无法服务的节点。 [无法提交] [可写入]
        lock_service; run 2s; cut c1 leader
          Degraded: The link between c1 and n3 is cut. n3 leads. c1 cannot reach the leader.
          c1 与 n3 之间的链路已断开。n3 是 Leader。c1 连不上 Leader。
        lock_service; run 2s; cut c1 leader; cut c2 leader; cut c3 leader
          Unavailable: 3 links are cut. n3 leads. No client reaches the leader.
          3 条链路已断开。n3 是 Leader。没有客户端能连上 Leader。
        consul/opening; pause n3; run 30s; cut n1 n2
          Unavailable: n3 is paused; the link between n1 and n2 is cut. No quorum: writes must wait.
          n3 已暂停；n1 与 n2 之间的链路已断开。凑不齐多数派：写请求只能等待。
    "#]]);
}

#[test]
fn a_leader_and_its_quorum() {
    check(&expect![[r#"
        raft; run 100ms
          Unavailable: The cluster is starting and has no leader yet.
          集群正在启动，还没有 Leader。
        raft/opening
          Healthy: n4 leads. All 5 servers are serving.
          n4 是 Leader。5 台服务器都在正常服务。
        raft/opening; crash leader; run 10ms
          Unavailable: n4 is down. No leader: writes must wait.
          n4 已宕机。没有 Leader：写请求只能等待。
        raft/opening; crash leader; run 8s
          Degraded: n4 is down. n1 now leads n2, n3 and n5.
          n4 已宕机。n1 已接任 Leader，n2、n3 和 n5 跟随。
        raft/opening; pause leader; run 10ms
          Unavailable: n4 is paused. n4 is the leader, but writes must wait.
          n4 已暂停。n4 是 Leader，但写请求只能等待。
        raft; option check_quorum off; fire n1 election; run 2s; isolate n1; run 8s
          Degraded: n1 is cut off and still thinks it leads. n5 now leads n2, n3 and n4. [n1 -cannot commit] [n2 n3 n4 n5 c1 c2 +serving]
          n1 已被隔离，仍自认为是 Leader。n5 已接任 Leader，n2、n3 和 n4 跟随。 [无法提交] [正常服务]
        raft/opening; partition n1 n4 c1 | n2 n3 n5 c2; run 8s
          Degraded: n1, n4 and c1 are cut off. n3 now leads n2 and n5. [n1 n4 c1 -cannot commit] [n2 n3 n5 c2 +serving]
          n1、n4 和 c1 已被隔离。n3 已接任 Leader，n2 和 n5 跟随。 [无法提交] [正常服务]
        raft/opening; cut n4 -> n1; run 3s
          Degraded: Messages from n4 do not reach n1. n2, n3, n4 and n5 keep serving. c1 still uses a server that cannot serve.
          n4 的消息到不了 n1。n2、n3、n4 和 n5 继续提供服务。c1 仍在使用无法服务的节点。
        raft/opening; slow-disk n2 200ms
          Degraded: The disk of n2 is slow. All 5 servers keep serving.
          n2 的磁盘变慢。5 台服务器都继续提供服务。
        etcd/opening; isolate n3; run 5s
          Degraded: n3 is cut off. n1 and n2 keep serving. [n1 n2 c1 c2 c3 r1 +serving] [n3 -cannot commit]
          n3 已被隔离。n1 和 n2 继续提供服务。 [正常] [无法提交]
        etcd/opening; cut n1 n3; run 5s
          Degraded: The link between n1 and n3 is cut. n1 and n2 keep serving.
          n1 与 n3 之间的链路已断开。n1 和 n2 继续提供服务。
        etcd/opening; partition n1 | n2 | n3; run 5s
          Unavailable: The network is split into 3 parts. No quorum: writes must wait. [n1 -cannot commit] [n2 -cannot commit] [n3 -cannot commit]
          网络分成了 3 个分区。凑不齐多数派：写请求只能等待。 [无法提交] [无法提交] [无法提交]
        zab/opening; isolate n1; run 20s
          Degraded: n1 is cut off. n2, n3, n4 and n5 keep serving. [n1 -cannot commit] [n2 n3 n4 n5 c1 c2 +serving]
          n1 已被隔离。n2、n3、n4 和 n5 继续提供服务。 [无法提交] [正常服务]
        zookeeper/opening; crash n3; isolate n1; run 3s
          Unavailable: n3 is down; n1 is cut off. No quorum: writes must wait. c2 holds the lock; c3 waits. [n1 -cannot commit] [n2 n3 c1 c2 c3 r1 -cannot commit]
          n3 已宕机；n1 已被隔离。凑不齐多数派：写请求只能等待。c2 持有锁，c3 在等待。 [无法提交] [无法提交]
    "#]]);
}

#[test]
fn clients_that_working_servers_do_not_serve() {
    check(&expect![[r#"
        etcd/opening; partition c1 c2 c3 | n1 n2 n3; run 1s
          Unavailable: c1, c2 and c3 are cut off. n1 leads. No client reaches a working server. [n1 n2 n3 +serving] [c1 c2 c3 -cut off]
          c1、c2 和 c3 已被隔离。n1 是 Leader。没有客户端能连上可用的服务器。 [正常] [被隔离]
        etcd/one_link_cut
          Degraded: The link between n1 and n3 is cut. n1 and n2 keep serving. c3 cannot reach a working server.
          n1 与 n3 之间的链路已断开。n1 和 n2 继续提供服务。c3 连不上可用的服务器。
        zookeeper/opening; crash n3; until established; run 10ms
          Unavailable: n3 is down. n2 now leads, and n1 follows. c1, c2 and c3 are reconnecting.
          n3 已宕机。n2 已接任 Leader，n1 跟随。c1、c2 和 c3 正在重连。
    "#]]);
}

#[test]
fn locks_and_their_holders() {
    check(&expect![[r#"
        lock_queue; c1 lock printer; run 100ms; c2 lock printer; c3 lock printer; run 1s
          Healthy: c1 holds the lock; c2 and c3 wait.
          c1 持有锁，c2 和 c3 在等待。
        lock_queue; c1 lock printer; run 1s; cut c1 b1; run 4s
          Degraded: c1 is cut off but still holds the lock; its lease ends in 6 s.
          c1 已被隔离，但仍持有锁；租约 6 秒后到期。
        lock_queue; c1 lock printer; run 1s; crash b1
          Unavailable: b1 is down. No lock request gets through. c1 holds the lock.
          b1 已宕机。加锁请求都无法处理。c1 持有锁。
        lock_queue; c1 lock printer; run 1s; isolate b1
          Unavailable: b1 is cut off. No lock request gets through. c1 holds the lock. [c1 c2 c3 n1 r1 -cannot serve] [b1 -cannot serve]
          b1 已被隔离。加锁请求都无法处理。c1 持有锁。 [无法服务] [无法服务]
        lock_queue; c1 lock printer; run 1s; pause c1; run 12s
          Degraded: c1 is paused and has lost the lock without knowing it.
          c1 已暂停，还不知道自己已失去锁。
        lock_queue; c1 lock printer; run 1s; c2 lock printer; pause c1; run 12s
          Harmed: c1 is paused. c1 and c2 both think they hold the lock.
          c1 已暂停。c1 和 c2 都认为自己持有锁。
        lock_service/opening; crash c2; run 1s
          Degraded: c2 is down but still holds the lock; its lease ends in 9 s.
          c2 已宕机，但仍持有锁；租约 9 秒后到期。
        lock_service/opening; isolate c1; crash n3; run 100ms
          Unavailable: n3 is down; c1 is cut off. No leader: lock requests must wait. c2 holds the lock. [c1 -cut off] [c2 n1 n2 n3 r1 -awaiting a leader]
          n3 已宕机；c1 已被隔离。没有 Leader：加锁请求只能等待。c2 持有锁。 [被隔离] [等待选出 Leader]
        zookeeper/opening; pause c2; run 3s
          Degraded: c2 is paused but still holds the lock; its session ends within 9 s.
          c2 已暂停，但仍持有锁；会话将在 9 秒内失效。
        consul; until elected; run 1s; c1 lock printer; run 1s; c2 lock printer; crash c1; until serfHealth critical; run 1s
          Degraded: c1 is down. n2 leads. The lock cannot be taken for 15 s; c2 waits.
          c1 已宕机。n2 是 Leader。锁在 15 秒内不可获取，c2 在等待。
        mutex/opposite_orders
          Harmed: The program hung. Deadlock: t1 and t2 wait for each other's locks.
          程序卡死了。死锁：t1 和 t2 互相等待对方的锁。
        mutex/owner_dies_not_robust
          Degraded: t2 is blocked on lock a, held by t1, which is dead. t1 holds the lock; t2 and t3 wait.
          t2 阻塞在锁 a 上，而持有者 t1 已终止。t1 持有锁，t2 和 t3 在等待。
    "#]]);
}

#[test]
fn primaries_and_lost_writes() {
    check(&expect![[r#"
        replication/opening
          Healthy: The primary n1 accepts writes and replicates to n2 and n3.
          主节点 n1 接受写入，并复制到 n2 和 n3。
        replication
          Unavailable: No primary yet: writes must wait.
          主节点尚未就绪：写请求只能等待。
        replication/opening; crash n1; run 1s
          Unavailable: n1 is down. No primary: promote a backup.
          n1 已宕机。没有主节点：请提升一个备节点。
        replication/opening; isolate n1; run 3s; n2 promote; run 1s
          Degraded: n1 is cut off. n1 and n2 act as the primary, but only n2 accepts writes. [n1 -cannot commit] [n2 n3 c1 c2 +accepts writes]
          n1 已被隔离。n1 和 n2 都自认为是主节点，但只有 n2 能写入。 [无法提交] [可写入]
        replication; option mode asynchronous; run 1s; partition n1 c1 | n2 n3 c2; c1 put x 2; run 1s; n2 promote; run 1s
          Harmed: An acknowledged write was lost. n1 and c1 are cut off. Two primaries accept writes: n1 and n2. [n1 c1 +accepts writes] [n2 n3 c2 +accepts writes]
          一次已确认的写入丢失了。n1 和 c1 已被隔离。两个主节点都在接受写入：n1 和 n2。 [可写入] [可写入]
        raft/change_before_own_commit
          Harmed: A leader lacked a committed write. n2, n3 and c2 are cut off. Two leaders accept writes: n1 and n2. [n1 n4 n5 c1 +serving] [n2 n3 c2 +serving]
          有 Leader 缺少已提交的写入。n2、n3 和 c2 已被隔离。两个 Leader 都在接受写入：n1 和 n2。 [正常服务] [正常服务]
        zookeeper/second_ensemble
          Harmed: n1, n2, c1 and c2 are cut off. n1 and n2 keep serving. Two leaders accept writes: n1 and n5. [n1 n2 c1 c2 +serving] [n3 n4 n5 c3 +serving]
          n1、n2、c1 和 c2 已被隔离。n1 和 n2 继续提供服务。两个 Leader 都在接受写入：n1 和 n5。 [正常] [正常]
    "#]]);
}

#[test]
fn transactions() {
    check(&expect![[r#"
        two_phase_commit/opening
          Healthy: t1 coordinates n1 and n2; transactions can commit.
          t1 协调 n1 和 n2，事务可以提交。
        two_phase_commit/opening; isolate n1
          Degraded: n1 is cut off. Transactions that involve n1 cannot commit. [t1 n2 c1 +some transactions commit] [n1 -cannot serve]
          n1 已被隔离。涉及 n1 的事务无法提交。 [部分事务可提交] [无法服务]
        two_phase_commit; c1 transfer a b 30; until all voted yes; crash t1; run 3s
          Unavailable: t1 is down. n1 and n2 voted yes and are blocked until they learn the decision.
          t1 已宕机。n1 和 n2 已投赞成票，得知决议前只能阻塞。
    "#]]);
}

#[test]
fn systems_without_a_quorum() {
    check(&expect![[r#"
        bully/opening
          Healthy: n5 is the only leader.
          n5 是唯一的 Leader。
        bully/opening; crash n5
          Unavailable: n5 is down. No leader has been elected yet.
          n5 已宕机。尚未选出 Leader。
        bully/opening; isolate n1; run 10s
          Harmed: n1 is cut off. Two leaders: n1 and n5. [n1 +led by n1] [n2 n3 n4 n5 +led by n5]
          n1 已被隔离。出现两个 Leader：n1 和 n5。 [Leader 是 n1] [Leader 是 n5]
        swim; run 5s
          Healthy: All 5 members list each other as alive.
          5 个成员都认为彼此存活。
        swim; run 5s; crash n2; until suspects
          Degraded: n2 is down. n3 suspects n2.
          n2 已宕机。n3 怀疑 n2 有故障。
        swim; option agents 8; run 5s; partition n1 n2 n3 | n4 n5 n6 n7 n8; run 60s
          Degraded: n1, n2 and n3 are cut off. 5 members list n1, n2 and n3 as failed. [n1 n2 n3 +gossiping] [n4 n5 n6 n7 n8 +gossiping]
          n1、n2 和 n3 已被隔离。5 个成员已将 n1、n2 和 n3 标记为故障。 [内部仍在 gossip] [内部仍在 gossip]
        swim/no_refutation
          Degraded: 7 members list n4 as failed, although it is running.
          7 个成员已将 n4 标记为故障，但它其实仍在运行。
        nacos/opening; isolate n3; run 5s
          Degraded: n3 is cut off. Each server keeps serving, but their lists can differ. [n1 n2 c1 c2 c3 +serving] [n3 +serving]
          n3 已被隔离。各服务器继续提供服务，但实例列表可能不一致。 [正常] [正常]
        nacos; run 10s; c1 lock printer; run 1s; isolate n3; crash n1; run 5s
          Degraded: n1 is down; n3 is cut off. No quorum: service discovery works, but other writes must wait. c1 holds the lock. [n1 n2 c1 c2 c3 +discovery only] [n3 +discovery only]
          n1 已宕机；n3 已被隔离。凑不齐多数派：服务发现仍可用，其他写请求只能等待。c1 持有锁。 [仅服务发现可用] [仅服务发现可用]
    "#]]);
}

#[test]
fn the_background_workload_leaves_the_status_calm() {
    for system in catalogue::SYSTEMS {
        let mut run = play(system.name(), &script(&format!("{}; run 15s; workload on", system.name()))).engine;
        let (start, mut changes, mut last) = (run.position().time, 0, run.frame().status);
        let end: Time = start + Span::seconds(5);
        while run.next_event_time().is_some_and(|next| next <= end) && run.step() {
            let status = run.frame().status;
            assert_eq!(status.level, StatusLevel::Healthy, "{}: {}", system.name(), status.sentence);
            changes += u32::from(status.sentence != last.sentence);
            last = status;
        }
        let has_locks = !run.frame().locks.is_empty();
        assert!(changes <= if has_locks { 20 } else { 0 }, "{}: {changes} changes", system.name());
    }
}

#[test]
fn a_blocked_wait_names_the_servers_that_lack_a_quorum() {
    let frame = |case| play(case, &script(case)).engine.frame();
    let reasons = |frame: &Frame| frame.waits.iter().filter_map(|wait| wait.blocked_reason.clone()).collect::<Vec<_>>();
    let isolated = frame("etcd/opening; isolate n3; run 5s");
    assert_eq!(reasons(&isolated), ["n3 cannot reach a quorum (2 of 3 voters)"]);
    let members = isolated.stats.sides.iter().flat_map(|side| &side.members);
    assert_eq!(
        members.map(|id| isolated.nodes[usize::from(id.0)].name.as_str()).collect::<Vec<_>>(),
        ["n1", "n2", "n3"]
    );
    assert!(reasons(&frame("raft/change_before_own_commit")).is_empty(), "each leader has a quorum of its own voters");
}

#[test]
fn a_service_reports_its_calls() {
    check(&expect![[r#"
        etcd/playground
          Healthy: All calls succeed.
          所有调用都成功。
        etcd/playground; crash i2; run 5s
          Degraded: i2 is down. A third of the calls fail until the registry notices.
          i2 已宕机。在注册中心察觉之前，约三分之一的调用失败。
        etcd/playground; crash i2; run 20s
          Degraded: i2 is down. i1 is the bottleneck.
          i2 已宕机。i1 是瓶颈。
        etcd/playground; i2 slowdown 4; run 12s
          Degraded: i2 is slow. Some calls fail: i2 is the bottleneck.
          i2 变慢。部分调用失败：i2 是瓶颈。
        etcd/playground; c1 rate 30; run 8s
          Degraded: Half of the calls fail: i1, i2 and i3 are at their limit.
          约一半的调用失败：i1、i2 和 i3 已满负荷。
        etcd/playground; crash n1; crash n2; run 10s
          Degraded: n1 and n2 are down. The registry cannot change its list. All calls succeed.
          n1 和 n2 已宕机。注册中心无法更新列表。所有调用都成功。
        etcd/playground; c1 rate 0; run 1s
          Healthy: The traffic is stopped.
          流量已停止。
        etcd/one_instance; i1 drain; run 26s
          Unavailable: All calls fail: c1 has no instance to call.
          所有调用都失败：c1 没有可调用的实例。
        etcd/retry_storm
          Harmed: Callers retried more than their budget allows. All calls fail: i1, i2 and i3 are at their limit.
          调用方的重试超出了预算。所有调用都失败：i1、i2 和 i3 已满负荷。
        etcd/bottleneck_moves
          Degraded: A third of the calls fail: the database is the bottleneck.
          约三分之一的调用失败：数据库是瓶颈。
        etcd/without_ejection; cut c1 i2; run 5s
          Degraded: The link between i2 and c1 is cut. A third of the calls fail: c1 cannot reach i2.
          i2 与 c1 之间的链路已断开。约三分之一的调用失败：c1 无法连通 i2。
        etcd/passive_ejection; crash i1; run 5s
          Degraded: i1 is down. c1 has ejected i1, and all calls succeed.
          i1 已宕机。c1 已摘除 i1，所有调用都成功。
        etcd/circuit_breaker; pause i1; pause i2; run 4s
          Unavailable: i1 and i2 are paused. All calls fail: c1's circuit breaker has tripped.
          i1 和 i2 已暂停。所有调用都失败：c1 已熔断。
        zookeeper/instance_dies; crash i1; run 4s
          Degraded: i1 and i2 are down. A third of the calls fail until the registry notices.
          i1 和 i2 已宕机。在注册中心察觉之前，约三分之一的调用失败。
        consul/instance_dies; crash i1 power; run 4s
          Degraded: i1 and i2 are down. A third of the calls fail until the registry notices.
          i1 和 i2 已宕机。在注册中心察觉之前，约三分之一的调用失败。
        nacos/instance_dies; crash i1 power; run 5s
          Degraded: i1 and i2 are down. A third of the calls fail until the registry notices.
          i1 和 i2 已宕机。在注册中心察觉之前，约三分之一的调用失败。
        nacos/known_for_ever
          Degraded: i2 is down. A quarter of the calls fail: c1 still lists i2.
          i2 已宕机。约四分之一的调用失败：c1 的列表里仍有 i2。
    "#]]);
}
