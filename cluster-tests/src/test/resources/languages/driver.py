# SPDX-License-Identifier: Apache-2.0
"""The commands of JavaDriver, with the client for Python."""

import logging
import sys

import muster

logging.basicConfig(level=logging.DEBUG, format="%(asctime)s %(levelname)s %(message)s")
client = muster.Client()


def ids(instances):
    return ",".join(instance.id for instance in instances)


class Commands:
    def register(self, service, id):
        self._registration = client.register(service, id, "http://10.0.0.5:8080")
        self._registration.wait()

    def state(self):
        return self._registration.state.name

    def problem(self):
        return getattr(self._registration.problem, "code", None)

    def drain(self):
        self._registration.close()

    def view(self, service):
        self._view = client.view(service)

    def list(self):
        return ids(self._view.instances())

    def age(self):
        return round(min(self._view.age, 3600) * 1000)

    def lookup(self, service):
        return ids(client.lookup(service))

    def number(self, keyspace):
        return client.next_number(keyspace)

    def reach(self, keyspace, lowest):
        while (number := client.next_number(keyspace)) < int(lowest):
            pass
        return number

    def lock(self, name, ttl, wait):
        self._losses = []
        self._lock = client.lock(name, ttl=int(ttl), wait=int(wait), on_lost=self._losses.append).acquire()
        return self._lock.token

    def held(self):
        return str(self._lock.held).lower()

    def losses(self):
        return len(self._losses)

    def release(self):
        self._lock.release()


commands = Commands()
for line in sys.stdin:
    name, *arguments = line.split()
    try:
        answer = getattr(commands, name)(*arguments)
    except muster.MusterError as error:
        logging.exception(line)
        answer = error.code
    # One write: print makes several, and the log of another thread could get between them.
    sys.stdout.write(f"= {'ok' if answer is None else answer}\n")
    sys.stdout.flush()
