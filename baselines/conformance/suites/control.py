"""The cluster that the conformance program has started."""

import json
import os
import urllib.request

ENDPOINTS = os.environ["NETSPLIT_ENDPOINTS"].split(",")
CONTROL = os.environ["NETSPLIT_CONTROL"]


def do(*lines):
    """Runs script lines and returns when they are done."""
    urllib.request.urlopen(CONTROL + "/do", "\n".join(lines).encode()).close()


def node(name):
    with urllib.request.urlopen(CONTROL + "/state") as response:
        return next(node for node in json.load(response)["nodes"] if node["name"] == name)
