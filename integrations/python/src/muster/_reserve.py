# SPDX-License-Identifier: Apache-2.0
from __future__ import annotations

import math
from collections.abc import Iterator
from operator import length_hint

DEFAULT_SECONDS = 600
INITIAL_SIZE = 600
MAX_TIMES_USED = 10  # A short job would otherwise waste the default time at its peak rate.
MAX_SET_SIZE = 1 << 30
MAX_SETS = 64
REFILL_BELOW = 0.9
AVERAGING_TIME = 10.0
SHORTEST_SAMPLE = 1.0  # Two calls in a row are no high rate.
SHORTEST_PAUSE = 0.25
LONGEST_PAUSE = 16.0


class Reserve:
    """The unused numbers of a keyspace, and the decision when to ask for how many more. No I/O, and not thread-safe.

    A signal handler may interrupt `take` and call it again: a number leaves its iterator in one step.
    """

    def __init__(self, seconds: float | None) -> None:
        self.size = 0
        self._seconds = DEFAULT_SECONDS if seconds is None else seconds
        self._limit = 0.0 if seconds is None else math.inf
        self._sets: tuple[tuple[Iterator[int], str | None], ...] = ()
        self._used = self._elapsed = 0.0  # Both decay exponentially.
        self._used_at = math.inf
        self._asked_at = -math.inf
        self._size_after_request = 0
        self._pause = SHORTEST_PAUSE

    def take(self, epoch: str, now: float) -> int | None:
        while sets := self._sets:
            numbers, only_in = sets[0]
            if only_in in (None, epoch) and (number := next(numbers, None)) is not None:
                self.size -= 1
                self._count_use(now)
                return number
            self._keep(sets[1:])
        self._used_at = math.inf  # The time without numbers says nothing about the use.
        return None

    def add(self, numbers: range, only_in: str | None) -> None:
        """`only_in` is the epoch with which the numbers end, or None if they outlast a restore."""
        self._keep((*self._sets, (iter(numbers), only_in)))

    def end_epoch(self) -> None:
        self._keep(tuple(each for each in self._sets if each[1] is None))

    def needs_refill(self, now: float) -> bool:
        pause = SHORTEST_PAUSE if self.size * 2 < self._size_after_request else self._pause
        if now - self._asked_at < pause or len(self._sets) >= MAX_SETS:
            return False
        return self.size < REFILL_BELOW * self._target()

    def missing(self) -> int:
        return max(1, min(MAX_SET_SIZE, math.ceil(self._target()) - self.size))

    def request_ended(self, asked: int, granted: int, now: float) -> None:
        self._pause = SHORTEST_PAUSE if granted * 2 >= asked else min(LONGEST_PAUSE, self._pause * 4)
        self._asked_at, self._size_after_request = now, self.size

    def _count_use(self, now: float) -> None:
        if now > self._used_at:
            weight = math.exp((self._used_at - now) / AVERAGING_TIME)
            self._used *= weight
            self._elapsed = self._elapsed * weight + AVERAGING_TIME * (1 - weight)
        self._used += 1
        self._limit += MAX_TIMES_USED
        self._used_at = now

    def _target(self) -> float:
        use = self._seconds * (self._used or 1) / max(self._elapsed, SHORTEST_SAMPLE)
        return use if use <= self._limit else min(use, max(INITIAL_SIZE, self._limit))

    def _keep(self, sets: tuple[tuple[Iterator[int], str | None], ...]) -> None:
        self._sets = sets
        self.size = sum(length_hint(numbers) for numbers, _ in sets)
