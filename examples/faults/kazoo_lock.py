"""Two workers each append their name to a list, under kazoo's Lock. No update may be lost, and both must finish.

    netsplit test zookeeper --clients 2 -- python3 examples/faults/kazoo_lock.py

This passes. With the argument `unfenced` it fails, because a worker writes after its session has expired.
"""

import os
import sys
import time
from concurrent.futures import ThreadPoolExecutor

from kazoo.client import KazooClient
from kazoo.exceptions import ConnectionLoss, SessionExpiredError
from kazoo.handlers.threading import KazooTimeoutError

FOREVER = {"max_tries": -1, "max_delay": 0.5}


def connect(application):
    hosts = os.environ[f"NETSPLIT_ENDPOINTS_{application.upper()}"]
    client = KazooClient(hosts, timeout=4, connection_retry=FOREVER, command_retry=FOREVER)
    while True:
        try:
            client.start()
            return client
        except KazooTimeoutError:  # Also raised if the new connection breaks at once.
            pass


def read_names(client):
    client.sync("/names")
    return client.get("/names")[0].decode().split()


def append_once(client, lock, name):
    """Returns whether the name is in the list. It is safe to repeat."""
    names = client.retry(read_names, client)
    if name in names:
        return True
    time.sleep(0.1)  # The work that needs the lock.
    data = " ".join(names + [name]).encode()
    if "unfenced" in sys.argv:
        client.retry(client.set, "/names", data)
        return True
    # The write is applied only while the lock's znode exists.
    write = client.transaction()
    write.check(f"/lock/{lock.node}", -1)
    write.set_data("/names", data)
    try:
        return not any(isinstance(result, Exception) for result in write.commit())
    except (ConnectionLoss, SessionExpiredError):
        return False


def work(name):
    client = connect(name)
    client.retry(client.ensure_path, "/names")
    while True:
        lock = client.Lock("/lock")
        with lock:
            if append_once(client, lock, name):
                return client


with ThreadPoolExecutor() as pool:
    first, _ = pool.map(work, ["c1", "c2"])
names = first.retry(read_names, first)
if sorted(names) != ["c1", "c2"]:
    sys.exit(f"an update was lost or repeated: {names}")
