"""Tests an application's lock handling through a failover of ZooKeeper. See docs/tasks/examples.md."""

import time

import pytest

from scheduler import Scheduler


@pytest.fixture
def schedulers(cluster):
    active, standby = Scheduler(cluster.hosts), Scheduler(cluster.hosts)
    assert active.try_lock()
    yield active, standby
    active.stop()
    standby.stop()


def eventually(condition, timeout=30):
    deadline = time.monotonic() + timeout
    while not condition():
        assert time.monotonic() < deadline, "timed out"
        time.sleep(0.05)


def test_the_holder_keeps_the_lock_through_a_leader_crash(cluster, schedulers):
    active, standby = schedulers

    cluster.do("crash leader", "until established")

    eventually(lambda: active.may_run_jobs() and standby.client.connected)
    assert not standby.try_lock()


def test_the_holder_stops_while_there_is_no_quorum(cluster, schedulers):
    active, _ = schedulers

    cluster.do("crash n1", "crash n2")
    eventually(lambda: not active.may_run_jobs())

    cluster.do("restart n1", "restart n2", "until established")
    eventually(active.may_run_jobs)
