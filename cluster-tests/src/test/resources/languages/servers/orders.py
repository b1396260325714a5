# SPDX-License-Identifier: Apache-2.0
"""Applications that answer with their pid, after they have used a view and a lock."""

import os
import time

import muster.asgi

service = os.environ["SERVICE"]
client = muster.Client()
views = [client.view(service), client.view(service, on_change=len)]
time.sleep(0.3)  # A slow start, during which the server may not be listed.
print("application loaded", flush=True)


def answer():
    for view in views:
        view.instances()
    return str(os.getpid()).encode()


def wsgi(environ, start_response):
    with client.lock(service, wait=10):
        start_response("200 OK", [])
        return [answer()]


async def without_lifespan(scope, receive, send):
    assert scope["type"] == "http"
    async with client.lock(service, wait=10):
        length = b"content-length", b"%d" % len(answer())
        await send({"type": "http.response.start", "status": 200, "headers": [length]})
        await send({"type": "http.response.body", "body": answer()})


async def with_lifespan(scope, receive, send):
    if scope["type"] != "lifespan":
        return await without_lifespan(scope, receive, send)
    await receive()
    await send({"type": "lifespan.startup.complete"})
    await receive()
    print("lifespan ended", flush=True)
    await send({"type": "lifespan.shutdown.complete"})


url = "http://" + os.environ["ADDRESS"]
asgi = muster.asgi.Registered(with_lifespan, service, "a", url, client=client, drain=1)
plain_asgi = muster.asgi.Registered(without_lifespan, service, "a", url, drain=1)
wrong_asgi = muster.asgi.Registered(with_lifespan, service, "a", url, weight=0)
