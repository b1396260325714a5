# SPDX-License-Identifier: Apache-2.0
from __future__ import annotations

import _thread
import copy
import math
import os
from contextlib import suppress
from time import monotonic

from ._errors import MusterError, UnavailableError
from ._flag import Flag
from ._guard import Guard
from ._log import log
from ._reserve import Reserve
from ._runtime import check_process
from ._task import ROUND
from ._transport import Json, Transport, path
from ._worker import Worker

SHORTEST_ATTEMPT = 0.1


class Request:
    """The one request for which callers without a number wait. It ends at its deadline even if its thread hangs."""

    def __init__(self, deadline: float) -> None:
        self.deadline = deadline
        self.done = Flag()
        self.has_begun = False
        self.error: MusterError | None = None

    def is_running(self, now: float) -> bool:
        return not self.done.is_set() and now < self.deadline + SHORTEST_ATTEMPT

    def wait(self, deadline: float) -> None:
        """Raise the error of the request, unless the caller has a chance with a request of its own."""
        self.done.wait(min(deadline, self.deadline) + SHORTEST_ATTEMPT - monotonic())
        has_time = deadline > self.deadline + SHORTEST_ATTEMPT
        if self.error and not (has_time and self.error.code in ("UNAVAILABLE", "LIMIT")):
            raise copy.copy(self.error)


class Keyspace:
    """Gets the numbers of one keyspace for one process. Thread-safe."""

    def __init__(self, transport: Transport, name: str, seconds: float | None) -> None:
        self._transport = transport
        self._name = name
        self._seconds = seconds
        self._next_path = path("keyspaces", name, "next")
        self._pid = os.getpid()
        self._mutex = _thread.RLock()  # Nothing waits while holding it, so it also suits greenlets.
        self._guard = Guard()
        self._reserve = Reserve(seconds)
        self._reserves = None if seconds is None else seconds > 0  # None until the first request has ended.
        self._request = Request(-math.inf)
        self._reported = ""
        self._closed = Flag()
        self.worker: Worker | None = None  # Of the last refill.

    def for_child(self) -> Keyspace:
        """Return the successor after a fork. Takes no mutex, because a thread of the parent may hold it."""
        child = Keyspace(self._transport, self._name, self._seconds)
        child._guard, child._reserves = copy.copy(self._guard), self._reserves
        return child

    def close(self) -> None:
        """End the waits for a reserve. Other calls that have begun go on."""
        self._closed.set()
        if self._reserves:
            self._request.done.set()

    def next_number(self) -> int:
        with self._mutex:
            now = monotonic()
            number = self._reserve.take(self._transport.epoch_id(), now)
            if number is not None and not self._needs_refill(now):
                return number
        if number is None:
            number = self._wait_for_number(now + self._transport.timeout)
        self._start_refill()
        check_process(self._pid)  # Another greenlet may have forked during a wait.
        return number

    def next_numbers(self, count: int, deadline: float) -> range:
        self._check_guard(deadline)
        answer = self._transport.write_once(self._next_path, {"size": count}, deadline)
        return self._admit(answer.body, deadline)

    def _wait_for_number(self, deadline: float) -> int:
        while not (self._reserves and self._closed.is_set()):
            mine = Request(deadline)
            with self._mutex:
                now, reserves = monotonic(), self._reserves
                if (number := self._reserve.take(self._transport.epoch_id(), now)) is not None:
                    return number
                if now >= deadline:
                    raise UnavailableError(f"no number of {self._name} came in time: {self._transport.last_failure}")
                if not self._request.is_running(now):
                    self._request = mine
                request = mine if reserves is False else self._request
            if request is not mine:
                request.wait(deadline)
                continue
            try:
                if not reserves:
                    return self.next_numbers(1, deadline)[0]
                self._fetch(1, deadline)
            except MusterError as error:
                mine.error = copy.copy(error) if reserves else None
                raise
            finally:
                with self._mutex:
                    self._reserves = bool(self._reserves)
                mine.done.set()
        raise MusterError("the client is closed", "CANCELLED")

    def _needs_refill(self, now: float) -> bool:
        return bool(self._reserves) and self._reserve.needs_refill(now) and not self._request.is_running(now)

    def _start_refill(self) -> None:
        with self._mutex:
            if not self._needs_refill(now := monotonic()):
                return
            self._request = request = Request(now + ROUND)
        with suppress(RuntimeError, MemoryError):  # Without a thread, the caller that finds the reserve empty fills it.
            self.worker = Worker(lambda: self._refill(request), self._refill_failed).start_without_waiting()
            return
        with self._mutex:
            self._reserve.request_ended(1, 0, now)
        request.done.set()

    def _refill(self, request: Request) -> None:
        if not request.has_begun:  # After a failure, the next call for a number decides on a further request.
            request.has_begun = True
            try:
                self._fetch(0, request.deadline)
            except MusterError as error:
                self._refill_failed(error)
        request.done.set()

    def _refill_failed(self, thrown: BaseException) -> None:
        if isinstance(thrown, MusterError):
            self._warn_once(thrown.code, f"is not refilled: {thrown}")
        else:
            self._warn_once("INTERNAL", f"is not refilled: {thrown!r}")

    def _fetch(self, size: int, deadline: float) -> None:
        """Add to the reserve. The request needs no key, because a set that gets lost is only a gap."""
        with self._mutex:
            body = {"size": size, "upTo": self._reserve.missing(), "inReserve": max(0, self._reserve.size)}
        numbers = range(0)
        try:
            self._check_guard(deadline)
            answer = self._call("POST", self._next_path, body, deadline)
            if "first" in answer:
                numbers = self._admit(answer, deadline)
                with self._mutex:
                    self._reserve.add(numbers, None if answer.get("rate") else answer["epochId"])
            self._reported = ""
        except MusterError as error:
            if error.code in ("CLOSED", "NOT_FOUND"):  # Signs of a restore. An error names no epoch.
                with self._mutex:
                    self._reserve.end_epoch()
            if not self._closed.is_set():
                raise
        finally:
            check_process(self._pid)
            with self._mutex:
                self._reserve.request_ended(body["upTo"], len(numbers), monotonic())

    def _admit(self, answer: Json, deadline: float) -> range:
        numbers = range(int(answer["first"]), int(answer["last"]) + 1)
        for is_last_try in False, True:
            with self._mutex:
                if self._guard.admit(numbers, answer["epochId"]):
                    if self._seconds is None or (self._seconds and answer.get("rate")):
                        self._reserves = bool(answer.get("rate"))
                    return numbers
            if not is_last_try:
                self._check_guard(deadline)  # Only a read tells whether the numbers have an epoch field.
        raise self._refusal()

    def _check_guard(self, deadline: float) -> None:
        if self._guard.needed_mark:
            answer = self._call("GET", path("keyspaces", self._name, pageSize="1"), None, deadline)
            width, mark = answer["keyspace"]["width"], answer["keyspace"].get("next")
            with self._mutex:
                self._guard.observe(width, None if mark is None else int(mark), answer["epochId"])
                if self._guard.needed_mark:
                    raise self._refusal()

    def _refusal(self) -> MusterError:
        return MusterError(
            f"keyspace {self._name} would repeat numbers: this client had numbers up to {self._guard.highest} before"
            f" the cluster was restored or replaced; an operator runs 'muster keys advance {self._name} --to N', with"
            f" N above the numbers of all clients, and at least {self._guard.needed_mark}",
            "CLOSED",
        )

    def _call(self, method: str, target: str, body: Json | None, deadline: float) -> Json:
        return self._transport.call(method, target, body, timeout=deadline - monotonic(), stop=self._closed).body

    def _warn_once(self, code: str, message: str) -> None:
        if code != self._reported:
            self._reported = code
            log.warning("the reserve of %s %s", self._name, message)
