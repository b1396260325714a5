# SPDX-License-Identifier: Apache-2.0
"""Prints the numbers a second after a warm-up. usage: take.py ENDPOINT RESERVE_SECONDS SECONDS"""

import sys
import time

import muster


def measure(client: muster.Client, seconds: float) -> float:
    count = 0
    start = time.monotonic()
    while time.monotonic() - start < seconds:
        for _ in range(20):
            client.next_number("invoice")
        count += 20
    return count / (time.monotonic() - start)


with muster.Client(sys.argv[1], reserve=float(sys.argv[2])) as connected:
    measure(connected, float(sys.argv[3]) / 2)
    print("tps =", measure(connected, float(sys.argv[3])))
