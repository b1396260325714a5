# SPDX-License-Identifier: Apache-2.0
from __future__ import annotations

import inspect
import os
from collections import deque
from typing import Callable, Generic, TypeVar

from ._flag import Flag
from ._runtime import check_process, start_thread
from ._transport import log

T = TypeVar("T")


class Listener(Generic[T]):
    """Calls back on a thread of its own. A slow callback misses values, but never the latest one.

    The thread lives from `start` to `close`, because a process cannot always start one when a value arrives.
    """

    def __init__(self, callback: Callable[[T], object] | None) -> None:
        if inspect.iscoroutinefunction(callback):
            raise TypeError("a callback cannot be async; let it use loop.call_soon_threadsafe")
        self.callback = callback
        self._pending: deque[T] = deque(maxlen=1)
        self._news = Flag()
        self._started = False
        self._closed = False

    def start(self) -> None:
        if self.callback and not self._started:
            start_thread("callback", self._deliver)
            self._started = True

    def publish(self, value: T) -> None:
        self._pending.append(value)
        self._news.set()

    def close(self) -> None:
        """End the thread after the latest value."""
        self._closed = True
        self._news.set()

    def call(self, value: T) -> None:
        """Call back on this thread."""
        try:
            if self.callback:
                self.callback(value)
        except BaseException:  # Also sys.exit(), which would silently end only this thread.
            log.exception("the callback %r has failed", self.callback)

    def _deliver(self) -> None:
        pid = os.getpid()
        while True:
            check_process(pid)
            self._news = Flag()
            closed = self._closed
            if self._pending:
                self.call(self._pending.pop())
            elif closed:
                return
            else:
                self._news.wait()
