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
from ._log import log
from ._runtime import can_wait, check_process
from ._task import ROUND, Task
from ._transport import Answer, Json, Transport, path
from ._worker import Worker

POLL = 2.0  # A wait consists of calls of this length, so that a node that hangs is noticed.


class Lock(Task):
    """One acquisition of a lock. See `Client.lock`."""

    def __init__(
        self, transport: Transport, name: str, ttl: float, wait: float, listener: Listener[LockLostError]
    ) -> None:
        super().__init__(transport, f"lock {name}", listener)
        self._timeout = max(wait + POLL, transport.timeout) + ROUND  # Ends the wait only if the thread hangs.
        self._path = path("locks", name)
        self._ttl = ttl
        self._max_wait = wait
        self._contender = str(uuid4())
        self._token = 0
        self._handle = ""
        self._used = False
        self._acquirer: threading.Thread | None = None
        self._use_mutex = threading.RLock()
        self._valid_until = -math.inf
        self._over = Flag()  # A late renewal cannot undo this, so `held` needs no mutex.
        self._sent_at = -math.inf  # Of the last attempt to acquire or renew.
        self._clock: Worker | None = None
        self._lost_at_release = False
        self._reported_loss: LockLostError | None = None
        self._parted = Flag()  # By a release, or by the end of the client.
        self._given_up = Flag()
        self._left_to_holder = False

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

    def close(self) -> None:
        """End this, and wait until the registry knows or does not answer. Raises no `MusterError`."""
        super().close()
        if self._left_to_holder and self._pid == os.getpid():  # The thread has ended with the client.
            self._left_to_holder = False
            if can_wait():
                self._release_late()
            else:
                Worker(self._release_late, self._recover).start_without_waiting()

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

    def _start_listener(self) -> None:
        """The thread of `_watch` calls back."""

    def _workers(self) -> list[Worker | None]:
        return [self._worker, self._clock]

    def _cancel(self) -> None:
        if self._pid == os.getpid():
            if self._has_loss():  # The holder may notice the loss and release before `_watch` has woken.
                self._lost_at_release = True
            super()._cancel()
            self._over.set()
            self._parted.set()

    def _overdue(self) -> MusterError | None:
        return self._loss() if self._pid == os.getpid() and self._has_loss() else None

    def _run(self) -> None:
        if not self._ready.is_set():
            try:
                self._take()
            except BaseException as thrown:  # The caller waits, so it learns of each failure.
                raise self._problem_of(thrown)  # noqa: B904 Justification: the problem has its cause.
        self._settle(MusterError(f"the {self._name} is closed", "CANCELLED") if self._stop.is_set() else None)
        # The validity counts from the sending, so the pause does, too.
        while not self._over.wait(self._sent_at + min(2.5, self._ttl / 6) - monotonic()) and self.held:
            sent_at = monotonic()
            try:
                renewal = self._call("renew", {"handle": self._handle}, self.remaining, self._over)
                if self.held:
                    self._valid_until = self._validity(renewal)
                    self._report(None)
            except Exception as thrown:
                if self._over.is_set():  # It has cut the call, and the loss has another reason.
                    return
                self._report(problem := self._problem_of(thrown))
                if problem.code == "NOT_FOUND":
                    self._over.set()
            self._sent_at = sent_at

    def _take(self) -> None:
        if not self._handle:
            grant = self._acquire()
            self._sent_at, self._valid_until = grant.sent_at, self._validity(grant)
            self._token, self._handle = int(grant.body["token"]), grant.body["handle"]
        if not (self._clock or self._stop.is_set()):
            self._clock = Worker(self._watch, self._watch_failed).start(f"clock of {self._name}")

    def _acquire(self) -> Answer:
        end = monotonic() + self._max_wait
        deadline = max(end + POLL, monotonic() + self._transport.timeout)
        owner = f"{os.getpid()}@{socket.gethostname()}"
        request: Json = {"contender": self._contender, "ttlMillis": round(self._ttl * 1000), "owner": owner}
        while True:
            wait = min(POLL, max(0, end - monotonic()))
            request.update(waitMillis=round(wait * 1000), keepPlace=wait == POLL)
            try:
                # The attempt under way goes on after a stop. Otherwise the release could overtake it.
                grant = self._call("acquire", request, deadline - monotonic(), self._stop, self._given_up, wait)
                if self._validity(grant) - monotonic() > self._ttl / 3:  # The same request renews a late grant.
                    return grant
            except MusterError as error:
                if error.code != "CONFLICT":
                    raise
                if wait < POLL:
                    raise LockBusyError(str(error)) from None

    def _watch(self) -> None:
        """Report the loss in time, even while a renewal hangs."""
        self._ready.wait()
        while left := self.remaining:
            self._over.wait(left)
        check_process(self._pid)
        if self._has_loss() and not self._reported_loss:
            self._reported_loss = self._loss()
            log.warning("%s", self._reported_loss)
        if self._reported_loss:
            self._listener.publish(self._reported_loss)
            self._listener.call()

    def _watch_failed(self, thrown: BaseException) -> None:
        log.warning("unexpected failure in the clock of the %s", self._name, exc_info=thrown)

    def _await_close(self) -> None:
        self._over.set()
        if not self._outcome:
            self._parted.wait()  # Only the holder knows when its work has ended.

    def _clean_up(self) -> None:
        if self._outcome or self._stop.is_set():
            self._release()
        else:
            self._left_to_holder = True

    def _release(self) -> None:
        try:
            # The contender also covers a grant whose answer has not arrived.
            target, body = f"{self._path}/release", {"contender": self._contender}
            self._transport.call("POST", target, body, timeout=ROUND, stop=self._given_up, lane="locks")
        except MusterError:
            if self._handle:
                raise

    def _release_late(self) -> None:
        try:
            self._release()
        except Exception as error:
            log.warning("the %s is left to expire: %s", self._name, error)

    def _call(
        self, verb: str, body: Json, timeout: float, stop: Flag, cut: Flag | None = None, wait: float = 0
    ) -> Answer:
        check_process(self._pid)
        target, patience = f"{self._path}/{verb}", min(1, self._ttl / 10)
        return self._transport.call(
            "POST", target, body, timeout=timeout, patience=patience, wait=wait, stop=stop, cut=cut, lane="locks"
        )

    def _validity(self, answer: Answer) -> float:
        return answer.sent_at + int(answer.body["validMillis"]) / 1000 - self._ttl / 3

    def _abandon(self) -> None:
        """The work may still run, so a held lock is lost, and not released."""
        if not self._handle or self._stop.is_set():
            super()._abandon()
        else:
            self._problem = MusterError("the client is closed", "CANCELLED")
            self._over.set()
            self._parted.set()

    def _give_up(self) -> None:
        if not self._handle:
            self._given_up.set()

    def _is_lost(self) -> bool:
        return not self.held and not self._stop.is_set()

    def _has_loss(self) -> bool:
        """Return whether the holder has lost the lock, also if it has released it since."""
        return self._ready.is_set() and not self._outcome and (self._is_lost() or self._lost_at_release)

    def _loss(self) -> LockLostError:
        return LockLostError(f"the {self._name} is lost: {self._problem or 'no node has renewed it in time'}")
