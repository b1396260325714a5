# SPDX-License-Identifier: Apache-2.0
"""What is special to Python. Needs a registry for tests in MUSTER_HTTP_ENDPOINTS; the scenarios cover its faults."""

import asyncio
import json
import math
import os
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, HTTPServer, ThreadingHTTPServer
from queue import Queue
from uuid import uuid4

import muster
from muster._transport import Retry

URL = "http://10.0.0.5:8080"
LONGEST = 60


def until(condition):
    deadline = time.monotonic() + LONGEST
    while not condition():
        assert time.monotonic() < deadline, "the condition has not come true"
        time.sleep(0.01)


def ids(instances):
    return [instance.id for instance in instances]


class DeniedViewTest(unittest.TestCase):
    def test_denied_view_tries_another_node_and_moves_no_other_call_there(self):
        views, lookups = set(), set()

        class Denying(BaseHTTPRequestHandler):
            def do_GET(self):
                (views if "secret" in self.path else lookups).add(self.server)
                self.send_response_only(403)
                self.end_headers()
                self.wfile.write(b'{"code": "PERMISSION_DENIED", "message": "denied", "hint": "ask"}')

        nodes = [HTTPServer(("127.0.0.1", 0), Denying) for _ in range(3)]
        for node in nodes:
            threading.Thread(target=node.serve_forever, args=(0.01,)).start()
            self.addCleanup(node.server_close)
            self.addCleanup(node.shutdown)
        with muster.Client([f"127.0.0.1:{node.server_port}" for node in nodes]) as client:
            self.assertRaises(muster.MusterError, client.lookup, "orders")
            client.view("secret")
            until(lambda: len(views) > 1)
            self.assertRaises(muster.MusterError, client.lookup, "orders")
        self.assertEqual(len(lookups), 1)


class SlowNode(BaseHTTPRequestHandler):
    """Denies the service "secret". During a burst it answers only renewals and releases."""

    def do_GET(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.server.burst and not self.path.startswith(("/v1/locks/", "/v1/leases/")):
            self.server.unanswered.append(self.path)
            self.rfile.read()
            return
        self.server.answered.append(self.path.split("/")[-1])
        time.sleep(self.server.delay)
        body = dict.fromkeys(["epochId", "epochOrdinal", "revision", "lease", "incarnation", "instances", "token"], 1)
        body.update(handle="h", validMillis=60_000)
        denial = {"code": "PERMISSION_DENIED", "message": "ask an operator", "hint": "ask an operator for a role"}
        denial.update({"kind": "MISSING_PERMISSION"}, **self.server.denial)
        self.send_response_only(403 if "secret" in self.path else 200)
        self.end_headers()
        self.wfile.write(json.dumps(denial if "secret" in self.path else body).encode())

    do_POST = do_PUT = do_DELETE = do_GET


class SlowNodeTest(unittest.TestCase):
    def setUp(self):
        self.node = node = ThreadingHTTPServer(("127.0.0.1", 0), SlowNode)
        node.socket.listen(1000)
        node.handle_error = lambda *_: None  # The client may hang up before an answer.
        node.burst, node.answered, node.unanswered = False, [], []
        node.denial, node.delay = {}, 0
        threading.Thread(target=node.serve_forever, args=(0.01,)).start()
        self.addCleanup(node.server_close)
        self.addCleanup(node.shutdown)
        self.client = muster.Client(f"127.0.0.1:{node.server_port}")
        self.addCleanup(self.client.close)

    def test_burst_is_bounded_and_renewals_pass_it(self):
        client, node = self.client, self.node
        with client.lock("a", ttl=1), client.register("a", "a", URL, ttl=1, drain=0):
            node.burst, start = True, time.monotonic()
            for number in range(150):
                client.view(f"s{number}")
                client.register(f"s{number}", "a", URL)
            node.answered.clear()
            until(lambda: node.answered.count("renew") > 7 and node.answered.count("keep-alive") > 4)
            # A place becomes free once a second.
            self.assertLessEqual(len(node.unanswered), min(199, 16 * (1 + time.monotonic() - start)))

    def test_registration_whose_answer_is_lost_is_removed_and_then_drained(self):
        times = {}

        class Losing(SlowNode):
            def do_PUT(self):
                times["PUT"] = time.monotonic()
                self.rfile.read()

            def do_DELETE(self):
                times["DELETE"] = time.monotonic()
                self.do_GET()

        self.node.RequestHandlerClass = Losing
        registration = self.client.register("a", "a", URL, drain=0.3)
        until(lambda: times)
        registration.close()
        self.assertGreater(time.monotonic() - times["DELETE"], 0.29)

    def test_denied_view_says_so_once_and_before_the_timeout(self):
        self.assertRaisesRegex(muster.MusterError, "^ask an operator$", self.client.view("secret").instances)
        self.assertLess(len(self.node.answered), 8)

    def test_kind_of_a_denial_decides_whether_its_hint_is_added(self):
        self.node.denial = {"kind": "MISSING_PERMISSION", "message": "other words"}
        self.assertRaisesRegex(muster.MusterError, "^other words$", self.client.lookup, "secret")
        self.node.denial = {"kind": "FOREIGN_ORIGIN"}
        self.assertRaisesRegex(muster.MusterError, "^ask an operator; ask", self.client.lookup, "secret")

    def test_rejected_certificate_names_the_options(self):
        def reject(connection, *_):
            connection.recv(65536)
            connection.sendall(bytes([21, 3, 3, 0, 2, 2, 46]))  # The TLS alert "certificate unknown".

        self.node.RequestHandlerClass = reject
        with muster.Client(f"https://127.0.0.1:{self.node.server_port}") as client:
            view = client.view("orders")
            until(lambda: "alert" in str(view.problem))
            self.assertIn("options cert and key", str(view.problem))

    def test_pause_after_a_renewal_counts_from_its_sending(self):
        self.node.delay, sent = 0.25, []
        self.client._transport._token = lambda: sent.append(time.monotonic())
        for start, longest_pause in [
            (lambda: self.client.lock("a", ttl=3), 0.6),
            (lambda: self.client.register("a", "a", URL, ttl=3, drain=0), 0.99),
        ]:
            with start():
                sent.clear()
                until(lambda: len(sent) > 2)
                self.assertLess(min(sent[1] - sent[0], sent[2] - sent[1]), longest_pause + 0.005)

    def test_only_an_endpoint_that_has_never_answered_gets_a_hint_at_the_port(self):
        address = f"127.0.0.1:{self.node.server_port}"
        known, new = muster.Client(address, timeout=1), muster.Client(address, timeout=1)
        known.lock("a").acquire().release()
        self.node.RequestHandlerClass = lambda connection, *_: connection.recv(65536)
        self.assertRaisesRegex(muster.UnavailableError, "^(?!.*7442)", known.lookup, "orders")
        self.assertRaisesRegex(muster.UnavailableError, "7442", new.lookup, "orders")

    def test_endpoint_without_a_port_is_told_the_usual_one(self):
        for endpoint, pattern in ("alpha", "has no port.*7442"), ("alpha:80", "refused$"):
            transport = muster.Client(endpoint)._transport
            self.assertEqual(transport.nodes[0]._port, 80)
            self.assertRegex(str(transport.failed(transport.nodes[0], Retry("refused"))), pattern)

    def test_state_equals_its_text(self):
        with self.client.register("a", "a", URL, drain=0) as registration:
            self.assertEqual(registration.state, "registered")


@unittest.skipUnless(shutil.which("openssl"), "needs openssl")
class TlsFilesTest(unittest.TestCase):
    def setUp(self):
        folder = tempfile.mkdtemp()
        self.addCleanup(shutil.rmtree, folder)
        self.cert, self.key = f"{folder}/cert", f"{folder}/key"
        command = "openssl req -x509 -newkey ed25519 -subj /CN=a -passout pass:secret -keyout key -out cert"
        subprocess.run(command.split(), cwd=folder, check=True, capture_output=True)

    def test_endpoint_without_tls_is_refused(self):
        self.assertRaisesRegex(ValueError, "http://b:1 has no TLS", muster.Client, "a:1,http://b:1", cacert=self.cert)

    def test_unusable_file_is_named(self):
        for option, file in ("key", self.key), ("cert", self.cert), ("cacert", self.key):
            with self.subTest(option):
                self.assertRaisesRegex(ValueError, f"^{option}: {file}", muster.Client, "a:1", **{option: file})

    def test_encrypted_key_is_refused_without_a_question(self):
        command = [sys.executable, "-c", f"import muster; muster.Client('a:1', cert={self.cert!r}, key={self.key!r})"]
        run = subprocess.run(command, input=b"secret\n", capture_output=True, start_new_session=True, check=False)
        self.assertIn(b"not encrypted", run.stderr)


class ClientTest(unittest.TestCase):
    def setUp(self):
        self.client = muster.Client(timeout=LONGEST)
        self.addCleanup(self.client.close)
        self.name = str(uuid4())

    def register(self, id, **options):
        return self.client.register(self.name, id, URL, drain=0, **options)

    def waiters(self):
        locks = self.client._transport.call("GET", "/v1/locks").body["locks"]
        return sum(lock["waiters"] for lock in locks if lock["name"] == self.name)

    def test_instance_arrives_with_all_fields_in_its_namespace(self):
        admin = muster.Endpoint("admin", "https", "::1", 443)
        fields = {"zone": "eu", "weight": 7, "version": "2", "metadata": {"city": "Köln"}}
        expected = muster.Instance(self.name, "a#1+%b", {"http": muster.Endpoint.parse(URL), "admin": admin}, **fields)
        with muster.Client(namespace="test") as client:
            client.register(self.name, expected.id, URL, admin, drain=0, **fields).wait()
            self.assertEqual(client.lookup(self.name), (expected,))
            self.assertEqual(client.view(self.name).choose().endpoints["admin"].url, "https://[::1]:443")
            self.assertEqual(self.client.lookup(self.name), ())

    def test_bad_input_is_named(self):
        self.assertRaisesRegex(ValueError, "no endpoints", muster.Client, [])
        self.assertRaisesRegex(ValueError, "^token: not a token", muster.Client, token="a\nb")
        self.assertRaisesRegex(ValueError, "3600 seconds", self.register, "a", ttl=10_000)
        self.assertRaisesRegex(ValueError, "a name is missing", self.client.lookup, "")
        self.assertRaisesRegex(TypeError, "async", self.client.view, "a", on_change=asyncio.sleep)
        self.assertRaisesRegex(TypeError, "JSON", self.register, "a", metadata={"id": uuid4()})
        self.assertRaisesRegex(ValueError, "weight: 0", self.register, "a", weight=0)
        self.assertRaisesRegex(TypeError, "id: 5", self.register, 5)
        self.assertRaisesRegex(TypeError, "endpoint", self.client.register, "a", "a", [URL])
        self.assertRaisesRegex(TypeError, "wait: None", self.client.lock, "a", wait=None)
        self.assertRaisesRegex(RuntimeError, "not acquired", lambda: self.client.lock("a").token)
        refused = self.register("no spaces")
        for call in refused.wait, self.client.view("no spaces").instances, self.client.lock("no spaces").acquire:
            self.assertRaisesRegex(muster.MusterError, "no spaces", call)
        self.assertIs(refused.state, muster.State.REFUSED)

    def test_no_answer_is_no_empty_list(self):
        with socket.create_server(("127.0.0.1", 0)) as silent:
            with muster.Client(f"127.0.0.1:{silent.getsockname()[1]}", timeout=0.2) as client:
                self.assertRaises(muster.UnavailableError, client.lookup, "orders")
                self.assertRaises(muster.UnavailableError, client.view("orders").instances)
                self.assertRaises(muster.UnknownOutcomeError, client.next_number, "invoice")

    def test_slow_and_failing_callback_delays_nothing_and_gets_the_latest_list(self):
        lists, go_on = Queue(), threading.Event()

        def callback(instances):
            lists.put(ids(instances))
            if not instances:
                go_on.wait()
                raise RuntimeError("planned")

        view = self.client.view(self.name, on_change=callback)
        self.assertEqual(lists.get(timeout=LONGEST), [])
        with self.register("a"), self.register("b"), self.assertLogs("muster", "ERROR"):
            until(lambda: len(view.instances()) == 2)
            go_on.set()
            until(lambda: lists.get(timeout=LONGEST) == ["a", "b"])

    def test_interrupted_wait_holds_nothing(self):
        def interrupt():
            until(self.waiters)
            signal.pthread_kill(threading.main_thread().ident, signal.SIGINT)

        signal.signal(signal.SIGINT, signal.default_int_handler)
        with self.client.lock(self.name), self.assertRaises(KeyboardInterrupt):
            threading.Thread(target=interrupt).start()
            self.client.lock(self.name, wait=math.inf, ttl=3600).acquire()
        with self.client.lock(self.name, wait=20) as lock:
            self.assertTrue(lock.held)

    def test_cancelled_wait_blocks_no_loop_and_holds_nothing(self):
        async def contend():
            async with self.client.lock(self.name, wait=20, ttl=3600) as lock:
                return lock.token

        async def main():
            async with self.client.lock(self.name) as first:
                waiter = asyncio.create_task(contend())
                await asyncio.to_thread(until, self.waiters)
                self.assertTrue(waiter.cancel())
            self.assertGreater(await contend(), first.token)

        asyncio.run(main())

    def test_closed_client_loses_its_lock_and_leaves_the_release_to_the_holder(self):
        other = muster.Client()
        with self.assertRaises(muster.LockLostError), other.lock(self.name) as lock:
            other.close()
            self.assertFalse(lock.held)
            self.assertRaises(muster.LockBusyError, self.client.lock(self.name).acquire)
        self.assertRaises(RuntimeError, lock.acquire)
        with self.client.lock(self.name).acquire() as again:
            self.assertTrue(again.held)

    def test_child_follows_views_and_leaves_the_rest_to_its_parent(self):
        with self.register("parent") as registration, self.client.lock(self.name) as lock:
            view = self.client.view(self.name)
            view.instances()
            if not (child := os.fork()):
                try:
                    signal.alarm(LONGEST)
                    assert not lock.held and registration.state is muster.State.CLOSED
                    self.register("child")
                    until(lambda: len(view.instances()) == 2)
                    for inherited in lock, registration, self.client:
                        inherited.close()
                    os._exit(0)
                finally:
                    os._exit(1)
            self.assertEqual(os.waitpid(child, 0)[1], 0)
            self.assertEqual(ids(self.client.lookup(self.name)), ["parent"])
            self.assertRaises(muster.LockBusyError, self.client.lock(self.name).acquire)

    def test_threads_take_turns(self):
        tokens = []

        def work(_):
            with self.client.lock(self.name, wait=LONGEST) as lock:
                tokens.append(lock.token)

        with ThreadPoolExecutor(20) as threads:
            list(threads.map(work, range(100)))
        self.assertEqual(tokens, sorted(set(tokens)))

    def test_hundreds_of_views_and_registrations_leave_nothing_behind(self):
        names = [f"{self.name}-{number}" for number in range(200)]
        with muster.Client(timeout=LONGEST) as client:
            views = [client.view(name) for name in names]
            for name in names:
                client.register(name, "a", URL, drain=0.5, ttl=60)
            until(lambda: all(view.instances() for view in views))
        self.assertFalse(any(map(self.client.lookup, names)))
        until(lambda: not any(self.name in thread.name for thread in threading.enumerate()))
