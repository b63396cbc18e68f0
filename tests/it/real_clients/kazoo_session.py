"""One kazoo session through a leader crash. The arguments are the connect string and the control URL."""

import queue
import sys
import urllib.request

from kazoo.client import KazooClient
from kazoo.exceptions import BadVersionError, RolledBackError

TIMEOUT = 60
hosts, control = sys.argv[1:]

client = KazooClient(hosts, timeout=40, connection_retry={"max_tries": -1, "max_delay": 0.2})
client.start(TIMEOUT)
session, states, events = client.client_id, queue.Queue(), queue.Queue()
client.add_listener(states.put)

assert client.command(b"ruok") == "imok"
client.create("/app", b"\x00\xff")
assert client.create("/app/job-", ephemeral=True, sequence=True) == "/app/job-0000000000"
assert client.get("/app", watch=events.put)[0] == b"\x00\xff"
assert client.set("/app", b"2", version=0).version == 1
assert events.get(timeout=TIMEOUT).type == "CHANGED"

multi = client.transaction()
multi.create("/app/never")
multi.check("/app", 0)
assert [type(result) for result in multi.commit()] == [RolledBackError, BadVersionError]

urllib.request.urlopen(control + "/do", b"crash leader\nuntil established").close()
assert [states.get(timeout=TIMEOUT) for _ in range(2)] == ["SUSPENDED", "CONNECTED"]
assert client.client_id == session
assert client.get_children("/app") == ["job-0000000000"]
assert client.exists("/app/job-0000000000").ephemeralOwner == session[0]

client.stop()
client.start(TIMEOUT)
client.sync("/app")
assert client.get_children("/app") == []
client.stop()
