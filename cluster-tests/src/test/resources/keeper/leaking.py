# SPDX-License-Identifier: Apache-2.0
"""A WSGI application that keeps 32 KiB of each call."""

KEPT = []


def application(request, start_response):
    if request["PATH_INFO"] == "/":
        KEPT.append(b"x" * (32 << 10))
    start_response("200 OK", [("Content-Length", "2")])
    return [b"ok"]
