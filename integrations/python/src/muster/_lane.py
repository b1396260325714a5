# SPDX-License-Identifier: Apache-2.0
from __future__ import annotations

import math
import threading
from collections import deque
from collections.abc import Iterator
from contextlib import contextmanager, suppress

from ._flag import Flag


class Lane:
    """Bounds the requests in flight. The others wait in order, which a semaphore does not promise."""

    def __init__(self, width: int) -> None:
        self._width = width
        self._queue: deque[Flag] = deque()  # The first `width` have their turn.
        self._mutex = threading.RLock()

    @contextmanager
    def turn(self, timeout: float = math.inf) -> Iterator[bool]:
        """Yield whether the turn has come in time."""
        mine = Flag()
        try:
            with self._mutex:
                self._queue.append(mine)
                if len(self._queue) <= self._width:
                    mine.set()
            yield mine.wait(timeout)
        finally:
            with self._mutex, suppress(ValueError, IndexError):
                self._queue.remove(mine)
                self._queue[self._width - 1].set()
