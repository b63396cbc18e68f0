"""A pytest plugin that points python-etcd3's tests at the cluster. Neither the tests nor the client are edited."""

import contextlib
import os

import etcd3
import pytest
from hypothesis import HealthCheck, settings

import control

# Tests that name no endpoint would use localhost:2379.
host, port = control.ENDPOINTS[0].split(":")
etcd3.client.__defaults__ = (host, int(port), *etcd3.client.__defaults__[2:])
os.environ["ETCDCTL_ENDPOINTS"] = control.ENDPOINTS[0]
# Tests of newer features skip themselves otherwise.
os.environ["TEST_ETCD_VERSION"] = "v3.6"

# The tests are older than this health check. Each example starts etcdctl, so there are fewer than the default 100.
settings.register_profile("netsplit", suppress_health_check=[HealthCheck.function_scoped_fixture], max_examples=20)
settings.load_profile("netsplit")


@contextlib.contextmanager
def without_quorum():
    control.do("pause n2", "pause n3")
    try:
        yield
    finally:
        control.do("resume n2", "resume n3")


@pytest.fixture(autouse=True)
def adapt(request, monkeypatch):
    # The original sends SIGSTOP to processes that it finds by name.
    monkeypatch.setattr(request.module, "_out_quorum", without_quorum)
    # The tests open certificates by relative paths.
    monkeypatch.chdir(request.config.rootpath)
