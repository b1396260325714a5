# SPDX-License-Identifier: Apache-2.0
from __future__ import annotations

import asyncio
import os
import signal
import socket
from contextlib import suppress
from typing import Callable


def filter_signals(is_held_back: Callable[[int], bool]) -> Callable[[], None]:
    """Keep signals from the running event loop. Return a function that ends this.

    A handler of `loop.add_signal_handler` runs whatever `signal.signal` installs later, because the loop reads the
    numbers of signals from the descriptor of `signal.set_wakeup_fd`. This function stands between the two.
    """
    loop = asyncio.get_running_loop()
    reader, writer = socket.socketpair()
    reader.setblocking(False)
    writer.setblocking(False)
    original = signal.set_wakeup_fd(writer.fileno())

    def forward() -> None:
        with suppress(BlockingIOError):
            numbers = bytes(number for number in reader.recv(4096) if not is_held_back(number))
            if numbers and original >= 0:
                os.write(original, numbers)

    def end() -> None:
        if (current := signal.set_wakeup_fd(original)) != writer.fileno():
            signal.set_wakeup_fd(current)  # Somebody else has replaced it since.
        loop.remove_reader(reader)
        reader.close()
        writer.close()

    loop.add_reader(reader, forward)
    return end
