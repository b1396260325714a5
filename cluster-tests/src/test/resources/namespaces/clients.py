# SPDX-License-Identifier: Apache-2.0
"""The commands of JavaClients, with the client for Python."""

import logging
import os
import sys
import threading
import time
from contextlib import ExitStack

import muster

PAUSE = 0.25

logging.Formatter.converter = time.gmtime
logging.basicConfig(level=logging.DEBUG, format="%(asctime)s %(threadName)s: %(message)s")
running = ExitStack()
writers = []


def now():
    return time.time_ns() // 1_000_000


def say(line):
    os.write(1, f"{line}\n".encode())


def start(round, name, role, ttl, endpoints):
    def report(kind, since=0, value=0):
        say(f"{kind} {name} {since} {now()} {value}")

    def report_view(instances):
        for beacon in instances:
            report("view", value=beacon.metadata["value"])

    def write():
        since = None
        while not stopped.wait(PAUSE):
            since = since or now()
            try:
                report("write", since, client.next_number(round))
                since = None
            except muster.MusterError as error:
                logging.warning("%s", error)
                report("failure", since)

    client = running.enter_context(muster.Client(endpoints))
    client._transport.nodes.sort(key=lambda node: not node.url.endswith(endpoints.split(",")[0]))
    times = {"ttl": int(ttl)} if int(ttl) else {}
    client.register(name, "own", "http://127.0.0.1:8080", drain=0, **times).wait()
    client.view(f"{round}-beacon", on_change=report_view)
    running.callback(client.lock(name, on_lost=lambda _: report("lock-lost"), **times).acquire().release)
    if role == "WRITER":
        stopped = threading.Event()
        running.callback(stopped.set)
        writers.append(threading.Thread(target=write, name=name, daemon=True))


def start_writers():
    while writers:
        writers.pop().start()


for line in sys.stdin:
    command, *arguments = line.split()
    {"start": start, "write": start_writers, "stop": running.close}[command](*arguments)
    say("= ok")
