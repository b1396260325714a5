# SPDX-License-Identifier: Apache-2.0
from __future__ import annotations

import asyncio
import copy
import logging
import os
from abc import ABC, abstractmethod
from collections.abc import Iterable
from typing import Any, TypeVar

from ._errors import MusterError, UnavailableError, UnknownOutcomeError
from ._flag import Flag
from ._runtime import ForkedError, can_wait, check_process, start_thread
from ._transport import Transport, log

Self = TypeVar("Self", bound="Task")

ROUND = 5.0  # The time for a call in the background: enough for a silent node and an election.
LOG_TIME = 0.2  # For the last messages of a task that has ended.


class Task(ABC):
    """Work on a thread of its own, which also cleans up. Callers only wait, so they can be interrupted at any point."""

    problem: MusterError | None = None
    """Why this does not work at the moment, or why it has ended."""

    def __init__(self, transport: Transport, name: str) -> None:
        self._transport = transport
        self._name = name
        self._owner: object = None  # Keeps the client alive, so that it finds this task after a fork.
        self._timeout = transport.timeout
        self._closing_time = 2 * ROUND  # For the call that is under way, and the one that cleans up.
        self._reset()

    def close(self) -> None:
        """End this, and wait until the registry knows or does not answer. Raises no `MusterError`."""
        self._cancel()
        wait_for_end([self])

    async def aclose(self) -> None:
        """Like `close`, for asyncio."""
        self._cancel()
        await asyncio.to_thread(self.close)

    def __enter__(self: Self) -> Self:
        try:
            self._start()
            self._wait()
        except BaseException:
            self._cancel()
            raise
        return self

    async def __aenter__(self: Self) -> Self:
        try:
            self._start()
            await self._ready.wait_async(self._timeout)
            self._check_ready()
        except BaseException:
            self._cancel()
            raise
        return self

    def __exit__(self, *exc_info: object) -> None:
        self.close()

    async def __aexit__(self, *exc_info: object) -> None:
        await self.aclose()

    def __repr__(self) -> str:
        return f"<muster {self._name}>"

    @abstractmethod
    def _run(self) -> None:
        """Work until `_stop` is set, and call `_settle` at the first success."""

    @abstractmethod
    def _clean_up(self) -> None:
        """Undo the work, however it has ended."""

    def _reset(self) -> None:
        self._pid = os.getpid()
        self._started = False
        self._stop = Flag()
        self._ready = Flag()
        self._outcome: MusterError | None = None  # Of the wait for the first success.
        self._done = Flag()
        self._last_messages: list[tuple[Any, ...]] = []
        self._logged = Flag()

    def _start(self) -> None:
        if not self._started:
            start_thread(self._name, self._main)
            self._started = True

    def _continue_in_child(self) -> bool:
        """Adjust to a fork. Return whether the child has this task, too."""
        return False

    def _is_running(self) -> bool:
        return self._started and self._pid == os.getpid() and not self._done.is_set()

    def _cancel(self) -> None:
        if self._pid == os.getpid():
            self._stop.set()

    def _abandon(self) -> bool:
        """Begin to end, because the client closes. Return whether it should wait for that."""
        self._cancel()
        return True

    def _main(self) -> None:
        pid = self._pid
        try:
            self._run()
        except BaseException as thrown:
            check_process(pid)
            self._end_with(self._problem_of(thrown), thrown)
        check_process(pid)
        self._settle(MusterError(f"the {self._name} is closed", "CANCELLED"))
        try:
            self._clean_up()
        except BaseException as thrown:
            check_process(pid)
            self._last_messages.append((logging.WARNING, "the %s is left to expire: %s", self._name, thrown))
        self._done.set()
        for message in self._last_messages:
            log.log(*message)
        self._logged.set()

    def _end_with(self, problem: MusterError, thrown: BaseException) -> None:
        if problem is not thrown:
            self._last_messages.append((logging.ERROR, "the %s has ended: %s", self._name, problem))
        if not self._stop.is_set():
            self.problem = problem
            self._settle(problem)

    def _problem_of(self, thrown: BaseException) -> MusterError:
        if isinstance(thrown, ForkedError):
            raise thrown
        if isinstance(thrown, MusterError):
            return thrown
        problem = MusterError(f"unexpected failure in the {self._name}: {thrown!r}")
        problem.__cause__ = thrown
        return problem

    def _settle(self, error: MusterError | None = None) -> None:
        if not self._ready.is_set():
            self._outcome = error
            self._ready.set()

    def _wait(self) -> None:
        self._ready.wait(self._timeout)
        self._check_ready()

    def _check_ready(self) -> None:
        if error := (self._outcome if self._ready.is_set() else self._timeout_error()):
            raise copy.copy(error)  # The traceback of a shared error would grow with each caller.

    def _timeout_error(self) -> MusterError:
        return self.problem or UnavailableError(f"no node serves the {self._name}: {self._transport.last_failure}")

    def _report(self, problem: MusterError | None) -> None:
        if self._stop.is_set():
            return
        before, self.problem = self.problem, problem
        if problem and (not before or problem.code != before.code):
            cause = problem.__cause__ if problem.code == "INTERNAL" else None
            log.warning("the %s fails: %s", self._name, problem, exc_info=cause)
        elif before and not problem:
            log.info("the %s works again", self._name)


def wait_for_end(tasks: Iterable[Task]) -> None:
    """Wait for cancelled tasks, until none has ended for the time that one needs.

    The caller may be a signal handler that has interrupted the logging module, whose mutex a task then waits for. So
    this function logs nothing, and a task that closes logs only after its work.
    """
    waiting = [task for task in tasks if task._is_running()]
    ending = waiting
    while waiting and can_wait():
        waiting[0]._done.wait(max(task._closing_time for task in waiting))
        before, waiting = waiting, [task for task in waiting if task._is_running()]
        if len(waiting) == len(before):
            break
    for task in waiting:
        task.problem = UnknownOutcomeError(f"the end of the {task._name} is not confirmed yet")
    if not waiting:
        all(task._logged.wait(LOG_TIME) for task in ending)
