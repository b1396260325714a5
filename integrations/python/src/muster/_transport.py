# SPDX-License-Identifier: Apache-2.0
from __future__ import annotations

import json
import math
import random
import re
import sys
from collections.abc import Generator, Sequence
from contextlib import ExitStack, closing, suppress
from http.client import HTTPException, HTTPResponse
from time import monotonic
from typing import Any, Callable, NamedTuple
from urllib.parse import quote, urlencode
from uuid import uuid4

from ._connection import Connection, cut_by
from ._errors import MusterError, UnavailableError, UnknownOutcomeError
from ._flag import Flag
from ._lane import Lane
from ._log import log
from ._node import Node
from ._runtime import same_process

Json = dict[str, Any]

TRANSIENT = {"UNAVAILABLE", "UNKNOWN_OUTCOME", "TOO_OLD", "STALE_TERM", "REQUEST_TIMEOUT"}
CLOCK_REVISIONS = 10**10  # From here on, the revision tells which of two restores of one day is the later one.
POSITION_LIFETIME = 10  # The older its position, the sooner an automatic key counts as forgotten.
AT_CEILING = re.compile(r"keyspace \S+ has \d+ numbers available now")


class Answer(NamedTuple):
    body: Json
    sent_at: float


class Retry(Exception):
    """An attempt has failed, and another one may succeed. `uncertain` is whether it may have been executed.

    `node_full` is whether the pause `after` applies only to this node, which has no memory.
    `tls_refused` is whether a new TLS connection was refused. Open ones have an earlier certificate, and may work.
    """

    def __init__(
        self,
        message: str,
        *,
        uncertain: bool = False,
        after: float = 0,
        node_full: bool = False,
        tls_refused: bool = False,
    ) -> None:
        super().__init__(message)
        self.uncertain = uncertain
        self.after = after
        self.node_full = node_full
        self.tls_refused = tls_refused


def path(*names: str, **query: str) -> str:
    for name in names:
        if not isinstance(name, str):
            raise TypeError(f"name or id: {name!r} (expected: a str)")
    if not all(name.strip(".") for name in names):
        raise ValueError(f"{'/'.join(names)}: a name is missing")
    return "/v1/" + "/".join(quote(name, safe="") for name in names) + (f"?{urlencode(query)}" if query else "")


def backoff(failures: int, longest: float) -> float:
    return random.uniform(0.5, 1) * min(longest, 0.025 * 2.0 ** min(failures, 10))


class Transport:
    """Chooses nodes and repeats requests. Thread-safe."""

    def __init__(self, nodes: Sequence[Node], token: Callable[[], str | None], timeout: float) -> None:
        self.nodes = random.sample(nodes, len(nodes))
        self.timeout = timeout
        self.last_failure = "no answer yet"
        self._token = token
        self._epoch = "", (1, 0)
        self._position = "", -math.inf
        self.answered_at = monotonic()
        self.reset_lanes()

    def reset_lanes(self) -> None:
        """Without bounds, a burst makes a slow node miss every time limit, and each repetition adds to its load."""
        self.lanes = {"calls": Lane(8), "views": Lane(8), "leases": Lane(16), "locks": Lane(sys.maxsize)}

    def choose(self, avoided: Node | None = None) -> Node:
        """Return the node that has not failed for the longest time, and the avoided one only if there is no other."""
        return min(self.nodes, key=lambda node: (node is avoided, node.failed_at))

    def call(
        self,
        method: str,
        target: str,
        body: Json | None = None,
        *,
        key: str | None = None,
        timeout: float | None = None,
        patience: float = 1,
        wait: float = 0,
        stop: Flag | None = None,
        cut: Flag | None = None,
        lane: str = "calls",
    ) -> Answer:
        """Ask one node after the other. A write that must not be executed twice needs a `key`.

        A node may be silent for `patience`, after the `wait` that the request asks of it. No attempt begins after
        `stop`. The attempt under way ends at `cut`, which by default is `stop`.
        """
        deadline = monotonic() + (self.timeout if timeout is None else timeout)
        stop = stop or Flag()
        cut = cut or stop
        headers = {"Idempotency-Key": key} if key else {}
        error: MusterError = UnavailableError("the time was over before a node was asked; earlier calls may be waiting")
        uncertain, failures, limit = False, 0, patience
        while (left := deadline - monotonic()) > 0 and not stop.is_set():
            queued_at = monotonic()
            # An attempt that begins at the last moment would only cost a connection.
            longest_wait = math.inf if lane == "leases" else left - min(limit, left / 2)
            with self.lanes[lane].turn(stop, longest_wait) as admitted:
                if lane == "leases":  # Waiting is free while nodes answer, so that closing removes every instance.
                    deadline += max(0, self.answered_at - queued_at)
                node, now = self.choose(), monotonic()
                if not admitted or now >= deadline or stop.is_set():
                    break
                try:
                    allowed = limit + node.extra_time
                    if lane == "locks":  # After a failover, one silent node must not take the rest of the validity.
                        allowed = min(allowed, max(patience, (deadline - now) / 2))
                    answer = self._ask(node, method, target, body, headers, min(wait + allowed, deadline - now), cut)
                    node.served()
                    self.answered_at = monotonic()
                    self._position = f"{answer['epochId']}:{answer['revision']}", now
                    return Answer(answer, now)
                except MusterError as refusal:
                    error = refusal
                    break
                except Retry as retry:
                    uncertain |= retry.uncertain
                    if cut.is_set():  # The node has not failed.
                        break
                    if key and key.startswith("muster-auto:") and AT_CEILING.match(str(retry)):
                        # The registry has stored this refusal as the result of all attempts with the key.
                        headers, uncertain = {"Idempotency-Key": f"{key.rpartition(':')[0]}:{uuid4()}"}, False
                    error, after = self.failed(node, retry), self.pause_after(retry)
            if monotonic() - now >= wait + limit:
                limit *= 1.5  # All nodes may be slow.
            failures += 1
            waited = monotonic() - now if lane == "locks" else 0
            stop.wait(min(after + max(0, backoff(failures, patience) - waited), deadline - monotonic()))
        if key and uncertain:
            raise UnknownOutcomeError(f"{method} {target} may be executed, now or later: {error}") from error
        raise error

    def write_once(self, target: str, body: Json, deadline: float) -> Answer:
        """Post with an automatic key if a recent answer has shown a position, and otherwise with an ordinary key."""
        position, seen_at = self._position
        if monotonic() - seen_at < POSITION_LIFETIME:
            try:
                key = f"muster-auto:{position}:{uuid4()}"
                return self.call("POST", target, body, key=key, timeout=deadline - monotonic())
            except MusterError as error:
                if error.code != "NOT_RETAINED":  # After an uncertain attempt, the code is UNKNOWN_OUTCOME.
                    raise
        return self.call("POST", target, body, key=str(uuid4()), timeout=deadline - monotonic())

    def stream(
        self,
        node: Node,
        target: str,
        last_id: str,
        patience: float,
        silence: float,
        on_open: Callable[[], None],
        cut: Flag,
    ) -> Generator[dict[str, str], None, None]:
        """Yield the fields of each server-sent event. A comment is the field with the empty name."""
        headers = {"Accept": "text/event-stream", "Last-Event-ID": last_id}
        connection = None
        try:
            with same_process(), ExitStack() as stack:
                connection = stack.enter_context(closing(node.connect(patience + node.extra_time, cut)))
                stack.enter_context(cut_by(cut, sock := connection.sock))
                with self._send(connection, "GET", node.prefix + target, None, headers, patience) as response:
                    if response.status != 200:
                        raise _refusal(response, _read_json(response))
                    node.has_answered = True
                    node.served()
                    on_open()
                    sock.settimeout(silence)
                    event: dict[str, str] = {}
                    for line in response:
                        if line.strip():
                            name, _, value = line.decode(errors="replace").partition(":")
                            event[name] = value.strip()
                        else:
                            yield event
                            event = {}
        except (OSError, HTTPException) as error:
            raise Retry(_describe(error, node), tls_refused=node.is_tls_refusal(connection, error)) from error

    def failed(self, node: Node, retry: Retry) -> MusterError:
        """Take note of a failed attempt. Return the error for a caller that gives up."""
        self.last_failure = failure = f"{node.url}: {retry}"
        if not (node.has_port or node.has_answered):
            self.last_failure = failure = f"{failure} (the endpoint has no port; that of a node is 7442 by default)"
        log.debug("%s", failure)
        if retry.node_full:
            node.failed_at = monotonic()  # The connections stay, because a full node admits no new ones.
        if retry.after:
            return MusterError(failure, "LIMIT")
        if retry.tls_refused:
            node.failed_at = monotonic()
        else:
            node.fail()
        return UnavailableError(f"no node serves; the last one was {failure}")

    def pause_after(self, retry: Retry) -> float:
        """Return the least time until the next attempt. Call `failed` first."""
        return max(0, self.choose().failed_at + retry.after - monotonic()) if retry.node_full else retry.after

    def epoch_id(self) -> str:
        return self._epoch[0]

    def check_epoch(self, body: Json) -> None:
        """Follow a restore, and never go back to the cluster that it has replaced."""
        known_id, known_rank = self._epoch
        if body["epochId"] != known_id:
            rank = body["epochOrdinal"], body["revision"] if body["revision"] >= CLOCK_REVISIONS else 0
            if rank < known_rank:
                raise Retry("it has no cluster yet, or one that a restore has replaced", uncertain=True)
            self._epoch = body["epochId"], rank

    def _ask(
        self,
        node: Node,
        method: str,
        target: str,
        body: Json | None,
        headers: dict[str, str],
        timeout: float,
        cut: Flag,
    ) -> Json:
        connection = None
        with same_process(), ExitStack() as on_failure:
            try:
                connection = on_failure.enter_context(closing(node.connect(timeout, cut)))
                with cut_by(cut, connection.sock):
                    with self._send(connection, method, node.prefix + target, body, headers, timeout) as response:
                        answer = _read_json(response)
            except (OSError, HTTPException) as error:
                refused = node.is_tls_refusal(connection, error)
                raise Retry(_describe(error, node), uncertain=connection is not None, tls_refused=refused) from error
            # After 401, a new connection may have a renewed certificate.
            if response.status != 401 and not cut.is_set():
                on_failure.pop_all()
                node.keep(connection)
        node.has_answered |= "epochId" in answer
        if response.status != 200 or "epochId" not in answer:
            raise _refusal(response, answer)
        self.check_epoch(answer)
        return answer

    def _send(
        self, to: Connection, method: str, target: str, body: Json | None, headers: dict[str, str], timeout: float
    ) -> HTTPResponse:
        headers = {"Content-Type": "application/json", **headers}
        if token := self._token():
            headers["Authorization"] = f"Bearer {token}"
        to.sock.settimeout(timeout)
        to.request(method, target, None if body is None else json.dumps(body).encode(), headers)
        response = to.getresponse()
        to.has_answered = True
        return response


def _read_json(response: HTTPResponse) -> Json:
    with suppress(ValueError):
        if isinstance(body := json.loads(response.read()), dict):
            return body
    return {}


def _refusal(response: HTTPResponse, body: Json) -> Exception:
    from_node = {"code", "message", "hint"} <= body.keys()
    message = body["message"] if from_node else f"HTTP {response.status}, not from Muster"
    after = response.getheader("Retry-After", "")
    if response.status == 429 and (after or not from_node):
        return Retry(message, after=int(after) if after.isdecimal() else 1, node_full=bool(body.get("tryAnotherNode")))
    if not from_node or body["code"] in TRANSIENT:
        return Retry(message, uncertain=not from_node or response.status == 504)
    # The message about a missing permission contains its hint.
    if response.status == 403 and body.get("kind") != "MISSING_PERMISSION":
        message += f"; {body['hint']}"
    return MusterError(message, body["code"])


def _describe(error: Exception, node: Node) -> str:
    if isinstance(error, (HTTPException, ConnectionResetError)):
        if node.has_answered:
            return type(error).__name__
        return f"{type(error).__name__} (expected: the HTTP port of a node, 7442 by default, with TLS if it needs that)"
    if re.search("alert.*(certificate|unknown ca)", str(error)):
        return f"{error} (expected: the options cert and key, with a certificate that the node trusts)"
    return str(error)
