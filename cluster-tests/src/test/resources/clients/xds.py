# SPDX-License-Identifier: Apache-2.0
"""Calls a service without a pause, four calls at a time.

Prints which instances have answered in the last tenth of a second, and each failed call. Usage: xds.py xds:///SERVICE
"""
import sys
import threading
import time

import grpc

channel = grpc.insecure_channel(sys.argv[1])
who = channel.unary_unary("/test.Instance/Who")
answered = set()


def call():
    while True:
        try:
            answered.add(who(b"", timeout=30).decode())
        except grpc.RpcError as error:
            print(f"failed {error.code().name}: {error.details()}\n", end="", flush=True)
            time.sleep(0.1)


for _ in range(4):
    threading.Thread(target=call, daemon=True).start()
while True:
    time.sleep(0.1)
    seen, answered = answered, set()
    print(f"knows {' '.join(sorted(seen))}\n", end="", flush=True)
