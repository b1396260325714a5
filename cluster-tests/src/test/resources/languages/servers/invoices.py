# SPDX-License-Identifier: Apache-2.0
"""GET /N answers with a row for SQL: the next number from N on, and the worker that took it."""

import os
import time

import muster

client = muster.Client()
print("before the fork:", client.next_number("invoice"), flush=True)


def wsgi(environ, start_response):
    time.sleep(0.05)
    while (number := client.next_number("invoice")) < int(environ["PATH_INFO"][1:]):
        pass
    start_response("200 OK", [])
    return [f"{number}, 'gunicorn {os.getpid()}'".encode()]
