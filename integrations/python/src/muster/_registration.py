# SPDX-License-Identifier: Apache-2.0
from __future__ import annotations

import json
import logging
import random
from enum import Enum
from time import monotonic
from uuid import uuid4

from ._errors import MusterError, UnknownOutcomeError
from ._flag import Flag
from ._listener import Listener
from ._runtime import check_process
from ._task import ROUND, Task
from ._transport import Json, Transport, backoff, log, path

PERMANENT = {"INVALID", "UNSUPPORTED", "PERMISSION_DENIED"}
GONE = {"LEASE_UNKNOWN", "NOT_FOUND", "CONFLICT", "FENCED"}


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

    state = State.REGISTERING

    def __init__(
        self, transport: Transport, instance: Json, ttl: float, drain: float, listener: Listener[State]
    ) -> None:
        service, id, namespace = instance["service"], instance["id"], instance["namespace"]
        super().__init__(transport, f"registration of {service}/{id}")
        self._path = path("services", service, id, namespace=namespace)
        self._lookup = path("services", service, id=id, namespace=namespace, all="true")
        self._instance = json.loads(json.dumps(instance))  # A value that cannot be sent fails in the caller.
        self._ttl = ttl
        self._drain = drain
        self._closing_time += drain
        self._listener = listener
        self._cleaning = False
        self._may_be_listed = False
        self._epoch = ""  # Lease and incarnation have a meaning only in this epoch.
        self._lease = 0
        self._incarnation = 0
        self._key = uuid4()

    def wait(self) -> None:
        """Wait for the first acceptance. If the timeout of the client raises an error, the attempts go on."""
        self._wait()

    def _succeed(self, closed: Registration) -> Registration:
        """Register as the same process as `closed`, which keeps what operators have set, and fences nobody."""
        self._epoch, self._incarnation = closed._epoch, closed._incarnation
        return self

    def _start(self) -> None:
        self._listener.start()
        try:
            super()._start()
        except RuntimeError:  # There is no room for a further thread.
            self._listener.close()
            raise

    def _continue_in_child(self) -> bool:
        self.state = State.CLOSED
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
                    self._set_state(State.FENCED if error.code == "FENCED" else State.REFUSED)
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

    def _renew(self) -> Json | None:
        """Return None if there is no lease any more."""
        if self._lease:
            try:
                renewal = self._call("POST", f"/v1/leases/{self._lease}/keep-alive")
                if renewal["epochId"] == self._epoch:
                    return renewal
            except MusterError as error:
                if error.code != "LEASE_UNKNOWN":
                    raise
        self._lease = 0
        return None

    def _is_listed(self, renewal: Json | None) -> bool:
        if not (renewal and self._incarnation):
            return False
        if "instances" in renewal:
            return bool(renewal["instances"])
        # Nodes before 0.4.0 do not count.
        return any(found["lease"] == self._lease for found in self._call("GET", self._lookup)["instances"])

    def _register(self) -> None:
        if not self._lease:
            grant = self._call("POST", "/v1/leases", {"ttlMillis": round(self._ttl * 1000)})
            if grant["epochId"] != self._epoch:
                self._incarnation = 0
            self._epoch, self._lease, self._key = grant["epochId"], grant["lease"], uuid4()
        self._may_be_listed = True
        # The key lasts until a success. Otherwise a delayed attempt would count as a newer process, and fence this one.
        request = {**self._instance, "lease": self._lease, "supersedes": self._incarnation}
        self._incarnation = self._call("PUT", self._path, request, key=str(self._key))["incarnation"]

    def _clean_up(self) -> None:
        self._cleaning = True
        is_open = self.state in (State.REGISTERING, State.REGISTERED)
        drain = self._drain if is_open and self._may_be_listed else 0
        end = monotonic() + drain
        try:
            # After a restore, the number of the lease can belong to another process. The renewal tells.
            has_drained = self._renew() and drain and self._give_notice()
            if self._lease:
                self._call("DELETE", f"/v1/leases/{self._lease}")
            if not has_drained:  # The removal is the notice, as for a registration whose answer was lost.
                end = monotonic() + drain
        except MusterError as error:
            if error.code not in GONE:
                raise
        finally:
            if end > monotonic():
                Flag().wait(end - monotonic())
            if is_open:
                self._set_state(State.CLOSED)
            self._listener.close()

    def _give_notice(self) -> bool:
        """Return False if the instance is not listed with the known incarnation."""
        if not self._incarnation:
            return False
        sent_at = monotonic()
        try:
            self._call("PATCH", self._path, {"status": "draining", "incarnation": self._incarnation})
        except MusterError as error:
            if error.code in GONE:
                return False
            raise
        end = monotonic() + self._drain
        while monotonic() < end:
            Flag().wait(min(end, sent_at + self._ttl / 3) - monotonic())
            sent_at = monotonic()
            self._renew()
        return True

    def _call(self, method: str, target: str, body: Json | None = None, key: str | None = None) -> Json:
        check_process(self._pid)
        patience = min(1, self._ttl / 10)
        stop = None if self._cleaning else self._stop
        lane = "leases" if self._lease else "calls"  # A lease that runs does not wait behind new ones.
        return self._transport.call(
            method, target, body, key=key, timeout=ROUND, patience=patience, stop=stop, lane=lane
        ).body

    def _set_state(self, state: State) -> None:
        if state is not self.state:
            self.state = state
            self._listener.publish(state)
            message = logging.INFO, "the %s is now %s", self._name, state.value
            if self._stop.is_set():
                self._last_messages.append(message)
            else:
                log.log(*message)

    def _timeout_error(self) -> MusterError:
        error = super()._timeout_error()
        return UnknownOutcomeError(f"the {self._name} is not confirmed: {error}") if self._lease else error
