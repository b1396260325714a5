# SPDX-License-Identifier: Apache-2.0
"""Calls at nodes that have no memory. Needs no registry."""

import json
import threading
import unittest
from http.server import BaseHTTPRequestHandler, HTTPServer

from muster import MusterError
from muster._node import Node
from muster._transport import Transport

LIMIT = {"code": "LIMIT", "message": "no memory", "hint": "wait"}
FULL = {**LIMIT, "tryAnotherNode": True}
ANSWER = {"epochId": "e", "epochOrdinal": 1, "revision": 1}


class FullNodesTest(unittest.TestCase):
    def call(self, *answers):
        """Call two nodes, which give these answers in turn."""
        self.asked = asked = []

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self):
                asked.append(self.path)
                body = answers[len(asked) - 1]
                self.send_response_only(429 if "code" in body else 200)
                self.send_header("Retry-After", "60")
                self.end_headers()
                self.wfile.write(json.dumps(body).encode())

        with HTTPServer(("127.0.0.1", 0), Handler) as server:
            threading.Thread(target=server.serve_forever, args=(0.01,)).start()
            nodes = [Node(f"http://127.0.0.1:{server.server_port}/{name}", None) for name in "ab"]
            try:
                return Transport(nodes, lambda: None, 2).call("GET", "/", patience=2).body
            finally:
                server.shutdown()

    def test_call_goes_on_at_another_node(self):
        self.assertEqual(self.call(FULL, ANSWER), ANSWER)
        self.assertCountEqual(self.asked, ["/a/", "/b/"])

    def test_call_waits_if_all_nodes_are_full(self):
        self.assertRaisesRegex(MusterError, "no memory", self.call, FULL, FULL, ANSWER)
        self.assertCountEqual(self.asked, ["/a/", "/b/"])

    def test_call_waits_after_any_other_limit(self):
        self.assertRaisesRegex(MusterError, "no memory", self.call, LIMIT, ANSWER)
