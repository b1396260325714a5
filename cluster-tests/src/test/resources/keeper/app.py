# SPDX-License-Identifier: Apache-2.0
"""A WSGI application that needs a variable from a file."""

import os
import time

SECRET = os.environ["SECRET_KEY"]


def application(request, start_response):
    if request["PATH_INFO"] == "/slow":
        time.sleep(5)
    start_response("200 OK", [("Content-Length", "2")])
    return [b"ok"]
