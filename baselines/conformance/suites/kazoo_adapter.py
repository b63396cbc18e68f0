"""A pytest plugin that gives kazoo's tests the cluster in place of the servers that its harness would start."""

import sys
import types

import control

# The harness imports these only to make certificates for the servers that it would start.
sys.modules.update({name: types.ModuleType(name) for name in ("jks", "OpenSSL")})

from kazoo.testing import harness  # noqa: E402


class Server:
    def __init__(self, name, address):
        self.name, self.address = name, address

    @property
    def running(self):
        return control.node(self.name)["health"] == "up"

    def run(self):
        if not self.running:
            control.do(f"restart {self.name}")

    def stop(self):
        control.do(f"crash {self.name}")


class Cluster(list):
    def start(self):
        for server in self:
            server.run()

    def terminate(self):
        """Every test has a chroot of its own, so the next class can use the same cluster."""

    def get_logs(self):
        return []


CLUSTER = Cluster(Server(f"n{number}", address) for number, address in enumerate(control.ENDPOINTS, 1))
harness.get_global_cluster = lambda: CLUSTER


def pytest_collection_modifyitems(config, items):
    """Keeps the tests that use the cluster. The others test only the client, and some connect to fixed ports."""
    kept = [item for item in items if item.cls and issubclass(item.cls, harness.KazooTestHarness)]
    config.hook.pytest_deselected(items=[item for item in items if item not in kept])
    items[:] = kept
