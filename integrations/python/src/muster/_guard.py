# SPDX-License-Identifier: Apache-2.0
from __future__ import annotations

WIDTH_WITH_EPOCH = 96


class Guard:
    """Refuses numbers of a keyspace that the client may have had in another epoch. No I/O, and not thread-safe."""

    def __init__(self) -> None:
        self.highest = -1
        self.needed_mark = 0  # While it is not 0, the client only reads: each request would raise the mark.
        self._epoch = ""
        self._highest_before = -1  # Of all other epochs, because the answers of one epoch arrive in any order.
        self._refused_epoch = ""
        self._wide_epoch = ""

    def admit(self, numbers: range, epoch: str) -> bool:
        if epoch == self._wide_epoch:
            return True
        needed = self.needed_mark if epoch == self._refused_epoch else 0
        if needed or numbers.start <= self._limit(epoch):
            # The refused set has raised the mark to its own end, which proves nothing.
            self.needed_mark = max(needed, self._limit(epoch) + 1, numbers.stop + 1)
            self._refused_epoch = epoch
            return False
        self._highest_before, self._epoch = self._limit(epoch), epoch
        self.highest = max(self.highest, numbers[-1])
        return True

    def observe(self, width: int, mark: int | None, epoch: str) -> None:
        """End the refusal if the keyspace, as it was read, is safe. An exhausted keyspace has no mark."""
        if width >= WIDTH_WITH_EPOCH:
            self._wide_epoch = epoch
        needed = self.needed_mark if epoch == self._refused_epoch else self._limit(epoch) + 1
        if epoch == self._wide_epoch or mark is None or mark >= needed:
            self.needed_mark = 0

    def _limit(self, epoch: str) -> int:
        return self._highest_before if epoch == self._epoch else self.highest
