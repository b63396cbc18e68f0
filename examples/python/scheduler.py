"""The application under test: of several schedulers, only the one that holds the lock may run jobs."""

from kazoo.client import KazooClient


class Scheduler:
    def __init__(self, hosts):
        self.client = KazooClient(hosts, timeout=10, connection_retry={"max_tries": -1, "max_delay": 1})
        self.client.start()
        self.lock = self.client.Lock("/scheduler")
        self.locked_in_session = None

    def try_lock(self):
        session = self.client.client_id
        if self.lock.acquire(blocking=False):
            self.locked_in_session = session
        return self.may_run_jobs()

    def may_run_jobs(self):
        # `lock.is_acquired` is not enough: it stays true while the client is disconnected and after its session has
        # expired, when another scheduler may hold the lock. `client_id` is None while it is disconnected.
        session = self.client.client_id
        return session is not None and session == self.locked_in_session

    def stop(self):
        self.client.stop()
        self.client.close()
