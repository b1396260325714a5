# SPDX-License-Identifier: Apache-2.0
from __future__ import annotations

import json
import logging
import math
import random
from enum import Enum
from time import monotonic
from uuid import uuid4

from ._errors import MusterError, UnavailableError, UnknownOutcomeError
from ._flag import Flag
from ._listener import Listener
from ._log import log
from ._runtime import check_process
from ._task import ROUND, Task
from ._transport import Answer, Json, Transport, backoff, path

PERMANENT = {"INVALID", "UNSUPPORTED", "PERMISSION_DENIED"}
GONE = {"LEASE_UNKNOWN", "NOT_FOUND", "CONFLICT", "FENCED"}
REMOVAL_TIME = 3.0  # For a call after the drain. The instance gets no calls any more, and would expire.


class State(str, Enum):
    """The state of a registration. The last three are final."""

    REGISTERING = "registering"
    """Not known to be listed. The client keeps trying."""
    REGISTERED = "registered"
    REFUSED = "refused"
    """Refused from the start, for a reason that another attempt cannot change."""
    FENCED = "fenced"
    """A newer process has registered the same id. This one should stop."""
    CLOSED = "closed"


class Registration(Task):
    """An instance that stays registered until it is closed or fenced. See `Client.register`."""

    def __init__(
        self, transport: Transport, instance: Json, ttl: float, drain: float, listener: Listener[State]
    ) -> None:
        service, id, namespace = instance["service"], instance["id"], instance["namespace"]
        super().__init__(transport, f"registration of {service}/{id}", listener)
        self._path = path("services", service, id, namespace=namespace)
        self._instance = json.loads(json.dumps(instance))  # A value that cannot be sent fails in the caller.
        self._ttl = ttl
        self._drain = drain
        self._closing_time += drain
        self._state = State.REGISTERING
        self._renewed_at: float | None = None
        self._noticed_at = math.inf  # When the instance has left the lists.
        self._may_be_listed = False
        self._epoch = ""  # Lease and incarnation have a meaning only in this epoch.
        self._lease = 0
        self._incarnation = 0
        self._key = uuid4()

    @property
    def state(self) -> State:
        """Returns to ``registering`` after a ttl without a renewal, by the clock of this process."""
        state = self._state
        return State.REGISTERING if state is State.REGISTERED and self._overdue() else state

    def wait(self) -> None:
        """Wait for the first acceptance. If the timeout of the client raises an error, the attempts go on."""
        self._wait()

    def _succeed(self, closed: Registration) -> Registration:
        """Register as the same process as `closed`, which keeps what operators have set, and fences nobody."""
        self._epoch, self._incarnation = closed._epoch, closed._incarnation
        return self

    def _overdue(self) -> MusterError | None:
        age = monotonic() - (self._started_at if self._renewed_at is None else self._renewed_at)
        if age > self._ttl and self._state in (State.REGISTERING, State.REGISTERED):
            return UnavailableError(f"the {self._name} has had no renewal for {age:.1f} s, and may have expired")
        return None

    def _continue_in_child(self) -> bool:
        self._state = State.CLOSED
        self._settle(MusterError(f"the {self._name} has stayed with the parent process", "CANCELLED"))
        return False

    def _run(self) -> None:
        pause, failures = 0.0, 0
        while not self._stop.wait(pause):
            sent_at = monotonic()
            try:
                if not self._is_listed(self._renew()):
                    self._set_state(State.REGISTERING)
                    self._register()
            except Exception as thrown:
                error = self._problem_of(thrown)
                if self._stop.is_set():
                    return
                self._report(error)
                if error.code == "FENCED" or (error.code in PERMANENT and not self._ready.is_set()):
                    raise
                self._set_state(State.REGISTERING)
                failures += 1
                pause = backoff(failures, min(2, self._ttl / 6))
            else:
                self._key = uuid4()
                self._report(None)
                self._set_state(State.REGISTERED)
                self._settle()
                pause, failures = sent_at + random.uniform(0.25, 0.33) * self._ttl - monotonic(), 0

    def _end_with(self, problem: MusterError) -> None:
        self._set_state(State.FENCED if problem.code == "FENCED" else State.REFUSED)
        super()._end_with(problem)

    def _renew(self) -> Json | None:
        """Return None if there is no lease any more."""
        if self._lease:
            try:
                renewal, sent_at = self._call("POST", f"/v1/leases/{self._lease}/keep-alive")
                if renewal["epochId"] == self._epoch:
                    self._renewed_at = sent_at
                    return renewal
            except MusterError as error:
                if error.code != "LEASE_UNKNOWN":
                    raise
        self._lease = 0
        return None

    def _is_listed(self, renewal: Json | None) -> bool:
        return bool(renewal and self._incarnation and renewal["instances"])

    def _register(self) -> None:
        if not self._lease:
            grant, sent_at = self._call("POST", "/v1/leases", {"ttlMillis": round(self._ttl * 1000)})
            if grant["epochId"] != self._epoch:
                self._incarnation = 0
            self._epoch, self._lease, self._key = grant["epochId"], grant["lease"], uuid4()
            self._renewed_at = sent_at
        self._may_be_listed = True
        # The key lasts until a success. Otherwise a delayed attempt would count as a newer process, and fence this one.
        request = {**self._instance, "lease": self._lease, "supersedes": self._incarnation}
        answer = self._call("PUT", self._path, request, key=str(self._key))
        self._incarnation, self._key = answer.body["incarnation"], uuid4()

    def _clean_up(self) -> None:
        try:
            # After a restore, the number of the lease can belong to another process. The renewal tells.
            if self._renew() and self._drain_time() and self._give_notice():
                self._await_drain()
            if self._lease:
                self._call("DELETE", f"/v1/leases/{self._lease}")
            # Without an earlier notice the removal is one, as for a registration whose answer was lost.
            self._noticed_at = min(self._noticed_at, monotonic())
        except MusterError as error:
            if error.code not in GONE:
                raise

    def _finish(self) -> None:
        since = self._noticed_at if self._noticed_at < math.inf else self._cleaning_since
        Flag().wait(since + self._drain_time() - monotonic())
        if not self._has_failed():
            self._set_state(State.CLOSED)
        super()._finish()

    def _has_failed(self) -> bool:
        return self._state in (State.FENCED, State.REFUSED)

    def _drain_time(self) -> float:
        return self._drain if self._may_be_listed and not self._has_failed() else 0

    def _give_notice(self) -> bool:
        """Return False if the instance is not listed with the known incarnation."""
        if not self._incarnation:
            return False
        if self._noticed_at == math.inf:
            try:
                self._call("PATCH", self._path, {"status": "draining", "incarnation": self._incarnation})
            except MusterError as error:
                if error.code in GONE:
                    return False
                raise
            self._noticed_at = monotonic()
        return True

    def _await_drain(self) -> None:
        end = self._noticed_at + self._drain
        while self._lease and monotonic() < end:
            Flag().wait(min(end, (self._renewed_at or 0) + self._ttl / 3) - monotonic())
            self._renew()

    def _call(self, method: str, target: str, body: Json | None = None, key: str | None = None) -> Answer:
        check_process(self._pid)
        timeout = min(ROUND, max(0, self._noticed_at + self._drain - monotonic()) + REMOVAL_TIME)
        patience = min(1, self._ttl / 10)
        stop = self._stop if self._cleaning_since == math.inf else None
        lane = "leases" if self._lease else "calls"  # A lease that runs does not wait behind new ones.
        return self._transport.call(
            method, target, body, key=key, timeout=timeout, patience=patience, stop=stop, lane=lane
        )

    def _set_state(self, state: State) -> None:
        before, self._state = self._state, state
        self._listener.publish(state)
        if state is not before:
            message = logging.INFO, "the %s is now %s", self._name, state.value
            if self._stop.is_set():
                self._last_messages.append(message)
            else:
                log.log(*message)

    def _timeout_error(self) -> MusterError:
        error = super()._timeout_error()
        return UnknownOutcomeError(f"the {self._name} is not confirmed: {error}") if self._lease else error
