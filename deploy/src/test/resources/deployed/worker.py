# SPDX-License-Identifier: Apache-2.0
"""Calls the service "prices" ten times a second, and appends each outcome to the file "calls" in its home."""

import os
import pathlib
import time

import grpc
import muster

prices = muster.Client().view("prices")
print("working with the token", os.environ["QUEUE_TOKEN"], flush=True)
while True:
    endpoint = prices.choose().endpoints["grpc"]
    try:
        with grpc.insecure_channel(f"{endpoint.host}:{endpoint.port}") as channel:
            outcome = channel.unary_unary("/Prices/Get")(b"", timeout=20).decode()
    except grpc.RpcError as error:
        outcome = f"failed {error!r}"
    with (pathlib.Path.home() / "calls").open("a") as calls:
        calls.write(outcome + "\n")
    time.sleep(0.1)
