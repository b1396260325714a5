# SPDX-License-Identifier: Apache-2.0
"""Follows services with the client of Consul for Python, and prints which instances it knows.

Usage: consul.py PORT, the HTTP port of a node.
"""
import sys

sys.path.pop(0)  # This file has the name of the library.
import consul

client = consul.Consul(host="127.0.0.1", port=int(sys.argv[1]))
index = None
while True:
    index, services = client.catalog.services(index=index, wait="10s")
    known = []
    for service in services:
        _, entries = client.health.service(service, passing=True)
        known += [f"{service}/{entry['Service']['Address']}:{entry['Service']['Port']}" for entry in entries]
    print("knows", *sorted(known), flush=True)
