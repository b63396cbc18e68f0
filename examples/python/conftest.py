"""A pytest fixture: a ZooKeeper ensemble in `netsplit serve`."""

import json
import os
import subprocess
import urllib.error
import urllib.request

import pytest


class Cluster:
    def __init__(self, addresses):
        self.hosts = ",".join(addresses["endpoints"])
        self.control = addresses["control"]

    def do(self, *lines):
        """Runs script lines and returns when they are done."""
        try:
            urllib.request.urlopen(self.control + "/do", "\n".join(lines).encode()).close()
        except urllib.error.HTTPError as error:
            pytest.fail(error.read().decode())


@pytest.fixture
def cluster():
    program = os.environ.get("NETSPLIT_PROGRAM", "netsplit")
    command = [program, "serve", "zookeeper", "--port", "0", "--no-browser", "--json"]
    with subprocess.Popen(command, stdout=subprocess.PIPE) as process:
        try:
            # The line is printed once there is a leader.
            yield Cluster(json.loads(process.stdout.readline()))
        finally:
            process.terminate()
