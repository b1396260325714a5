# SPDX-License-Identifier: Apache-2.0
"""Reserve and guard, alone and with a scripted node. Needs no registry."""

import json
import threading
import unittest
from http.server import BaseHTTPRequestHandler, HTTPServer

import muster
from muster._guard import Guard
from muster._reserve import MAX_SETS, Reserve


class GuardTest(unittest.TestCase):
    def setUp(self):
        self.guard = Guard()
        self.assertTrue(self.guard.admit(range(50, 101), "a"))

    def test_order_counts_only_between_epochs(self):
        self.assertTrue(self.guard.admit(range(1, 50), "a"))
        self.assertTrue(self.guard.admit(range(200, 300), "b"))
        self.assertTrue(self.guard.admit(range(101, 200), "b"))
        self.assertFalse(self.guard.admit(range(100, 101), "b"))

    def test_refused_set_does_not_end_the_refusal(self):
        self.assertFalse(self.guard.admit(range(1, 500), "b"))
        self.guard.observe(63, 500, "b")
        self.assertFalse(self.guard.admit(range(500, 501), "b"))
        self.guard.observe(63, 502, "b")
        self.assertTrue(self.guard.admit(range(502, 503), "b"))

    def test_epoch_field_exempts(self):
        self.assertFalse(self.guard.admit(range(1, 2), "b"))
        for width in 95, 96:
            self.guard.observe(width, 2, "b")
            self.assertEqual(self.guard.admit(range(1, 2), "b"), width == 96)


class ReserveTest(unittest.TestCase):
    def setUp(self):
        self.reserve, self.now = Reserve(600), 0
        self.reserve.add(range(600), None)

    def use(self, seconds, granted=lambda asked: asked):
        """Take 20 numbers a second. Return the number of refills."""
        refills = 0
        for _ in range(seconds * 20):
            self.now += 0.05
            if self.reserve.take("a", self.now) is not None and self.reserve.needs_refill(self.now):
                refills += 1
                if size := granted(asked := self.reserve.missing()):
                    self.reserve.add(range(size), None)
                self.reserve.request_ended(asked, size, self.now)
        return refills

    def test_fills_within_seconds_and_then_asks_once_a_minute(self):
        for seconds, refills in (2, 6), (600, 11):
            self.assertLessEqual(self.use(seconds), refills)
            self.assertAlmostEqual(self.reserve.size, 12_000, delta=1300)

    def test_outage_causes_pauses_and_keeps_the_measured_use(self):
        self.use(10)
        self.assertLess(self.use(900, lambda asked: 0), 50)
        self.reserve.add(range(1), None)
        self.reserve.take("a", self.now)
        self.assertAlmostEqual(self.reserve.missing(), 12_000, delta=200)

    def test_sets_are_bounded(self):
        for _ in range(MAX_SETS):
            self.reserve.add(range(1), None)
        self.assertEqual(self.use(5), 0)

    def test_only_numbers_with_a_rate_outlast_their_epoch(self):
        reserve = Reserve(600)
        reserve.add(range(5), "a")
        reserve.add(range(2**80, 2**80 + 1), None)
        self.assertEqual([reserve.take(epoch, 0) for epoch in "abb"], [0, 2**80, None])


def numbers(first, last, epoch="a"):
    return {"epochId": epoch, "epochOrdinal": 1, "revision": 1, "first": str(first), "last": str(last)}


def refusal(code, message):
    return {"code": code, "message": message, "hint": "none"}


class RequestsTest(unittest.TestCase):
    def client(self, *answers, **options):
        """The node gives these answers in turn."""
        bodies = []

        class Handler(BaseHTTPRequestHandler):
            def do_POST(self):
                bodies.append(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
                body = answers[min(len(bodies), len(answers)) - 1]
                self.send_response_only(400 if "code" in body else 200)
                self.end_headers()
                self.wfile.write(json.dumps(body).encode())

        server = HTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        client = muster.Client(f"127.0.0.1:{server.server_port}", **options)
        self.addCleanup(client.close)
        return client

    def test_other_epoch_ends_a_reserve_without_a_rate(self):
        client = self.client(numbers(1, 9999), numbers(1, 1, "b"), numbers(20_000, 29_999, "b"), reserve={"a": 60})
        self.assertEqual([client.next_number(name) for name in "aaba"], [1, 2, 1, 20_000])

    def test_closed_keyspace_ends_a_reserve_without_a_rate(self):
        client = self.client(numbers(1, 10**8), refusal("CLOSED", "restored"), reserve=86400)
        with self.assertRaisesRegex(muster.MusterError, "restored"):
            for _ in range(10**7):
                client.next_number("a")

    def test_close_ends_a_wait(self):
        client = self.client(refusal("UNAVAILABLE", "no leader"), reserve=60, timeout=60)
        threading.Timer(0.1, client.close).start()
        self.assertRaisesRegex((muster.MusterError, RuntimeError), "client is closed", client.next_number, "a")

    def test_wrong_reserve_is_named(self):
        for reserve in -1, {"a": 86401}:
            self.assertRaisesRegex(ValueError, "reserve: .* 0 to 86400", muster.Client, "127.0.0.1:1", reserve=reserve)
