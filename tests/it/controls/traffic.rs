//! The controls and the picture of a service, and the callers' remedies.

use describe::calls::{BreakerState, CallCounts, CallsView, TrafficControls};
use itertools::Itertools;
use services::balancer::Policy;
use stage::links::drawn_links;
use stage::placement::layout::{Layout, Roster};
use worker_api::controls::{HEAL_ALL, Procedure};
use worker_api::frame::Position;
use worker_api::{Reply, Request, RunSource};

use super::User;
use crate::layout::PAGE_STAGES;
use crate::status::script;

const SERVICE: &str = "option clients 0; option instances 3; option callers 1";

impl User {
    fn after(case: &str) -> User {
        User::after_script(script(case))
    }

    fn after_script(text: String) -> User {
        let mut user = User::open(RunSource::Script { text });
        user.send(Request::Seek { to: Position { time: user.view.timeline.end, seq: u32::MAX } });
        user
    }

    fn traffic(&self) -> &TrafficControls {
        self.view.controls.traffic.as_ref().expect("a service")
    }

    fn calls(&self) -> &CallsView {
        self.view.frame.calls.as_ref().expect("a service")
    }

    fn calls_during(&mut self, seconds: u64) -> CallCounts {
        let before = self.view.timeline.calls.total();
        self.wait(seconds);
        self.view.timeline.calls.total().since(before)
    }
}

#[test]
fn the_rate_and_the_instances_change_in_a_running_cluster_of_each_registry() {
    for system in ["etcd", "zookeeper", "consul", "nacos"] {
        let mut user =
            User::after(&format!("{system}; option clients 0; option instances 2; option callers 2; run 20s"));
        user.execute(&user.traffic().set_rate(51));
        assert!(user.has_line("c1 rate 26") && user.has_line("c2 rate 25"));

        user.perform(Procedure::AddInstance);
        user.wait(15);
        assert_eq!(user.calls().registered.as_ref().map(Vec::len), Some(3), "{system}");
        assert!(user.calls().instances.iter().all(|instance| instance.rate > 10), "{system}: {:?}", user.calls());
        assert_eq!(user.follow_own_link().calls(), user.calls(), "{system}");

        user.execute(&format!("{} drain", user.traffic().newest.as_ref().expect("an instance")));
        assert_eq!(user.calls_during(5).failed, 0, "{system}");
        assert_eq!(user.traffic().instance_count, 2, "{system}");
    }
}

#[test]
fn another_policy_relieves_a_slow_instance_and_heal_all_restores_it() {
    let mut user = User::after("etcd/playground; c1 rate 8; i2 slowdown 4; run 10s");
    assert!(user.calls_during(10).failed > 5);
    assert_eq!(user.calls().instances.iter().positions(|instance| instance.is_bottleneck).collect_vec(), [1]);

    user.execute(&user.traffic().set_policy("least_outstanding"));
    user.wait(10);
    assert_eq!(user.calls_during(10).failed, 0);

    user.execute(HEAL_ALL);
    assert!(!user.calls().instances[1].is_slowed && !user.view.controls.has_faults);
}

#[test]
fn two_policies_get_the_same_calls() {
    let mut user = User::after("etcd/playground; c1 rate 8; i2 slowdown 4; c1 balancer random; run 20s");
    let request = Request::ComparePolicies(["random", "least_outstanding"].map(str::to_owned));
    let Reply::ScriptPair(scripts) = user.session.handle(request) else { panic!("no scripts") };

    let [left, right] = scripts.map(User::after_script);
    assert_eq!(left.node("c1").view.progress[0], right.node("c1").view.progress[0]);
    assert!(left.view.timeline.calls.total().failed > 10);
    assert_eq!(right.view.timeline.calls.total().failed, 0);
}

#[test]
fn the_ring_shows_the_keys_that_move() {
    let ring =
        |case: &str| User::after(&format!("etcd/playground; {case}; run 8s")).calls().ring.clone().expect("a ring");
    assert_eq!(ring("c1 balancer consistent").change, None);
    assert!(matches!(ring("c1 balancer modulo; i4 start").change, Some((_, 70..80))));

    let joined = ring("c1 balancer consistent; i4 start");
    assert!(matches!(&joined.change, Some((text, 18..33)) if *text == "i4 joined"), "{:?}", joined.change);
    assert!(joined.keys.iter().filter(|key| key.moved_from.is_some()).map(|key| key.owner).all_equal_value().is_ok());

    let left = ring("c1 balancer consistent; i2 drain");
    assert!(left.keys.iter().filter_map(|key| key.moved_from).all_equal_value().is_ok());
}

#[test]
fn with_the_settings_of_nginx_a_killed_instance_costs_no_call_under_any_policy() {
    let nginx = "option retry_on untried; option retry_budget off; option max_fails 1";
    for policy in Policy::NAMES {
        let mut user =
            User::after(&format!("etcd; {SERVICE}; {nginx}; option balancer {policy}; option rate 200; run 4s"));
        user.execute("crash i2");
        let calls = user.calls_during(12);
        assert!(calls.failed == 0 && calls.succeeded > 2_000, "{policy}: {calls:?}");
    }
}

#[test]
fn an_ejected_instance_gets_one_trial_per_timeout() {
    let mut user =
        User::after(&format!("etcd; {SERVICE}; option max_fails 1; option retries 0; run 5s; cut c1 i2; run 4s"));
    assert_eq!(user.calls_during(12).failed, 1);
    assert!(user.calls().instances[1].is_ejected);

    user.execute("heal");
    assert!(user.sees(|view| view.frame.calls.as_ref().is_some_and(|calls| calls.instances[1].rate > 2)));
}

#[test]
fn a_breaker_opens_and_closes_only_after_a_successful_trial() {
    let slow = "i1 slowdown 10; i2 slowdown 10; i3 slowdown 10";
    let mut user =
        User::after(&format!("etcd; {SERVICE}; option breaker on; option service_time 400ms; run 6s; {slow}"));
    let reaches = |user: &mut User, state| {
        user.sees(|view| view.frame.calls.as_ref().is_some_and(|calls| calls.callers[0].breaker == Some(state)))
    };
    let open = BreakerState::Open { seconds_left: 2 };
    assert!([open, BreakerState::HalfOpen, open].into_iter().all(|state| reaches(&mut user, state)));
    assert!(user.calls().instances.iter().all(|instance| instance.rate == 0));

    user.execute(HEAL_ALL);
    assert!(reaches(&mut user, BreakerState::Closed));
}

#[test]
fn twelve_instances_are_rows_whose_links_do_not_cross() {
    let frame = User::after("etcd; option clients 0; option instances 12; option callers 1; run 4s").view.frame;
    for (screen, width, height) in PAGE_STAGES {
        let layout = Layout::for_roster(screen, &Roster::of(&frame), width, height);
        assert_eq!((layout.placements.iter().filter(|node| node.is_row()).count(), layout.placements.len()), (12, 13));

        // The links share their end at the caller.
        let links = drawn_links(&frame, &layout, None);
        let paths = links.iter().filter_map(|drawn| layout.link_path(drawn.link.a, drawn.link.b));
        let paths = paths.map(|path| path.slice(0.0, path.length() - 5.0)).collect_vec();
        assert_eq!(paths.len(), 12);
        assert!(
            paths.iter().tuple_combinations().all(|(a, b)| a.first_crossing(&b.segments().collect_vec()).is_none())
        );
    }
}
