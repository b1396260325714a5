# SPDX-License-Identifier: Apache-2.0
from __future__ import annotations

import math
import os
import socket
import threading
from time import monotonic
from uuid import uuid4

from ._errors import LockBusyError, LockLostError, MusterError
from ._flag import Flag
from ._listener import Listener
from ._runtime import check_process, start_thread
from ._task import ROUND, Task
from ._transport import Answer, Json, Transport, log, path

POLL = 2.0  # A wait consists of calls of this length, so that a node that hangs is noticed.


class Lock(Task):
    """One acquisition of a lock. See `Client.lock`."""

    def __init__(
        self, transport: Transport, name: str, ttl: float, wait: float, listener: Listener[LockLostError]
    ) -> None:
        super().__init__(transport, f"lock {name}")
        self._timeout = math.inf
        self._path = path("locks", name)
        self._ttl = ttl
        self._max_wait = wait
        self._listener = listener
        self._contender = str(uuid4())
        self._token = 0
        self._handle = ""
        self._used = False
        self._acquirer: threading.Thread | None = None
        self._use_mutex = threading.RLock()
        self._valid_until = -math.inf
        self._over = Flag()  # A late renewal cannot undo this, so `held` needs no mutex.

    @property
    def token(self) -> int:
        """The fencing token: higher than that of every earlier holder. Send it with each write."""
        if not self._token:
            raise RuntimeError(f"the {self._name} is not acquired; use 'with' or acquire()")
        return self._token

    @property
    def remaining(self) -> float:
        """The time for which `held` stays true without a renewal. The work then has a third of the ttl to end."""
        if not self._handle or self._pid != os.getpid() or self._stop.is_set():
            return 0.0
        now = monotonic()
        if (left := self._valid_until - now) <= 0:
            self._over.set()
        return 0.0 if self._over.is_set() else left

    @property
    def held(self) -> bool:
        """Becomes false for good, by the clock of this process, before anybody else can get the lock."""
        return self.remaining > 0

    def acquire(self) -> Lock:
        """Wait for the lock, as ``with`` does. A call that raises anything holds nothing."""
        self._acquirer = None
        self.__enter__()
        self._acquirer = threading.current_thread()
        return self

    def release(self) -> None:
        """Release the lock, also after a loss. The same as `close`."""
        self.close()

    def __enter__(self) -> Lock:
        self._use()
        return super().__enter__()

    async def __aenter__(self) -> Lock:
        self._use()
        return await super().__aenter__()

    def __exit__(self, *exc_info: object) -> None:
        lost = self._is_lost()
        self.close()
        if lost and exc_info[0] is None:
            raise self._loss()

    async def __aexit__(self, *exc_info: object) -> None:
        lost = self._is_lost()
        await self.aclose()
        if lost and exc_info[0] is None:
            raise self._loss()

    def _use(self) -> None:
        with self._use_mutex:
            if self._acquirer is threading.current_thread() and self.held:  # with lock.acquire():
                self._acquirer = None
            elif self._used or self._pid != os.getpid():
                raise RuntimeError(f"this {self._name} is used up; call Client.lock for each acquisition")
            self._used = True

    def _run(self) -> None:
        grant = self._acquire()
        self._valid_until = self._validity(grant)
        self._token, self._handle = int(grant.body["token"]), grant.body["handle"]
        if self._stop.is_set():
            return
        start_thread(f"clock of {self._name}", self._watch)
        self._settle()
        sent_at = grant.sent_at
        # The validity counts from the sending, so the pause does, too.
        while not self._stop.wait(sent_at + min(2.5, self._ttl / 6) - monotonic()) and self.held:
            sent_at = monotonic()
            try:
                valid_until = self._validity(self._call("renew", {"handle": self._handle}, self.remaining))
                if self.held:
                    self._valid_until = valid_until
                self._report(None)
            except Exception as thrown:
                self._report(problem := self._problem_of(thrown))
                if problem.code == "NOT_FOUND":
                    self._over.set()

    def _acquire(self) -> Answer:
        end = monotonic() + self._max_wait
        deadline = max(end + POLL, monotonic() + self._transport.timeout)
        owner = f"{os.getpid()}@{socket.gethostname()}"
        request: Json = {"contender": self._contender, "ttlMillis": round(self._ttl * 1000), "owner": owner}
        while True:
            wait = min(POLL, max(0, end - monotonic()))
            request.update(waitMillis=round(wait * 1000), keepPlace=wait == POLL)
            try:
                grant = self._call("acquire", request, deadline - monotonic(), wait)
                if self._validity(grant) - monotonic() > self._ttl / 3:  # The same request renews a late grant.
                    return grant
            except MusterError as error:
                if error.code == "NOT_FOUND":
                    raise MusterError("locks need nodes of 0.4.0 and feature level 4", "UNSUPPORTED") from error
                if error.code != "CONFLICT":
                    raise
                if wait < POLL:
                    raise LockBusyError(str(error)) from None

    def _watch(self) -> None:
        """Report the loss in time, even while a renewal hangs."""
        while left := self.remaining:
            self._over.wait(left)
        check_process(self._pid)
        if self._is_lost():
            log.warning("%s", loss := self._loss())
            self._listener.call(loss)

    def _clean_up(self) -> None:
        self._over.set()
        if not self._outcome:
            self._stop.wait()  # Only the holder knows when its work has ended.
        try:
            # The contender also covers a grant whose answer has not arrived.
            body = {"contender": self._contender}
            self._transport.call("POST", f"{self._path}/release", body, timeout=ROUND, lane="locks")
        except MusterError:
            if self._handle:
                raise

    def _call(self, verb: str, body: Json, timeout: float, wait: float = 0) -> Answer:
        check_process(self._pid)
        target, patience = f"{self._path}/{verb}", min(1, self._ttl / 10)
        return self._transport.call(
            "POST", target, body, timeout=timeout, patience=patience, wait=wait, stop=self._stop, lane="locks"
        )

    def _validity(self, answer: Answer) -> float:
        return answer.sent_at + int(answer.body["validMillis"]) / 1000 - self._ttl / 3

    def _abandon(self) -> bool:
        """The work may still run, so a held lock is lost, and not released."""
        if not self._handle or self._stop.is_set():
            return super()._abandon()
        self.problem = MusterError("the client is closed", "CANCELLED")
        self._over.set()
        return False

    def _is_lost(self) -> bool:
        return not self.held and not self._stop.is_set()

    def _loss(self) -> LockLostError:
        return LockLostError(f"the {self._name} is lost: {self.problem or 'no node has renewed it in time'}")
