"""Adds 1 to kazoo's Counter, which must then be 1.

    netsplit test zookeeper -- python3 examples/faults/kazoo_counter.py

This fails: after a lost reply, the client's retry policy repeats a write that has been applied.
"""

import os
import sys

from kazoo.client import KazooClient

client = KazooClient(os.environ["NETSPLIT_ENDPOINTS"], command_retry={"max_tries": -1})
client.start()
counter = client.Counter("/counter")
counter += 1
value = client.retry(lambda: counter.value)
if value != 1:
    sys.exit(f"the counter is {value} after one increment")
