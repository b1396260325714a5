# SPDX-License-Identifier: Apache-2.0
"""Registers a gunicorn server, with any kind of workers. See `hooks`."""

from __future__ import annotations

import mmap
import signal
from time import monotonic
from typing import Any, Callable, NamedTuple

from ._client import Client
from ._instance import Endpoint
from ._serving import Serving
from ._transport import log

__all__ = ["hooks"]

_Hook = Callable[[Any], None]
_BOOT_TIME = 60.0


class _Master(NamedTuple):
    serving: Serving
    booted: mmap.mmap  # A byte that the workers share with the master.


_master: _Master | None = None  # Not in the hooks, because SIGHUP reads the configuration again, and replaces them.


def hooks(
    service: str, id: str, *endpoints: str | Endpoint, client: Client | None = None, **options: Any
) -> tuple[_Hook, _Hook, _Hook]:
    """Return three hooks for ``gunicorn.conf.py``. The other arguments are those of `Client.register`::

        when_ready, post_worker_init, on_exit = muster.gunicorn.hooks("orders", "orders-1", "http://10.0.0.5:8000")

    The master registers one instance as soon as a worker has loaded the application. At SIGTERM it drains the instance
    before it closes the port. `client` is by default one that the environment variables configure.
    """

    def when_ready(arbiter: Any) -> None:
        global _master
        booted, patience = mmap.mmap(-1, 1), [monotonic() + _BOOT_TIME]

        def accepts_calls() -> bool:
            if patience and monotonic() > patience[0]:
                patience.clear()
                log.warning("%s is not registered yet: no worker has called the hook post_worker_init", service)
            return bool(booted[0])

        _master = _Master(Serving(client or Client(), service, id, endpoints, options), booted)
        _master.serving.start(accepts_calls, [signal.SIGTERM])

    return when_ready, _post_worker_init, _on_exit


def _post_worker_init(worker: Any) -> None:
    if _master:
        _master.booted[0] = 1
    else:
        log.warning("the server is not registered: its master has not called the hook when_ready at its start")


def _on_exit(arbiter: Any) -> None:
    if _master:
        _master.serving.end()
