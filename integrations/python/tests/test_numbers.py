# SPDX-License-Identifier: Apache-2.0
"""Numbers in threads and forks. Each case is a program of its own, and needs MUSTER_HTTP_ENDPOINTS."""

import textwrap

from test_processes import PATCH, ProgramTest, needs_gevent

HELPERS = """
from concurrent.futures import ThreadPoolExecutor

def create(**fields):
    client._transport.call("PUT", f"/v1/keyspaces/{name}", fields)

def ledger():
    return client._transport.call("GET", f"/v1/keyspaces/{name}").body["ranges"]

def take(count):
    return [client.next_number(name) for _ in range(count)]

def check_children():
    reader, writer = os.pipe()
    waits = [in_child(lambda: os.write(writer, b"%d %d %d " % tuple(take(3)))) for _ in range(3)]
    for wait in waits:
        wait()
    numbers = [int(each) for each in os.read(reader, 4096).split()]
    assert len(set(numbers)) == 9, f"children share numbers: {numbers}"
    return set(numbers)
"""


class NumbersProgramTest(ProgramTest):
    def run_program(self, text):
        super().run_program(HELPERS + textwrap.dedent(text))


class ConcurrencyTest(NumbersProgramTest):
    def test_threads_get_distinct_numbers_with_few_writes(self):
        self.run_program("""
            create(rate=1_000_000)
            lists = list(ThreadPoolExecutor(50).map(take, [1000] * 50))
            assert len(set().union(*lists)) == 50_000
            assert all(each == sorted(each) for each in lists)
            assert len(ledger()) < 40
        """)

    def test_short_job_spends_about_ten_times_what_it_uses(self):
        self.run_program("""
            create(rate=1000)
            take(20_000)
            client.close()
            assert muster.Client(timeout=60).next_numbers(name, 1)[0] <= 300_000
        """)

    def test_children_share_no_numbers_before_during_and_after_a_refill(self):
        self.run_program("""
            create(rate=1_000_000)
            for step in lambda: None, lambda: time.sleep(0.001), lambda: take(1):
                client = muster.Client(timeout=60)
                before = take(1)
                step()
                assert check_children().isdisjoint(before + take(100))
        """)


@needs_gevent
class GeventConcurrencyTest(ConcurrencyTest):
    first_line = PATCH


class NumbersTest(NumbersProgramTest):
    def test_without_a_reserve_each_number_is_a_write(self):
        for setup in "create()", "create(rate=1000); client = muster.Client(reserve=0, timeout=60)":
            self.run_program(f"{setup}; assert take(3) == [0, 1, 2] and len(ledger()) == 3")

    def test_calls_wait_at_the_ceiling(self):
        self.run_program("""
            create(rate=10, burst=1)
            assert client.next_numbers(name, 10) == range(10)
            assert take(10) == list(range(10, 20))
        """)

    def test_fork_without_hooks(self):
        self.run_program("""
            import ctypes
            create(rate=1_000_000)
            take(2)
            until(lambda: len(sys._current_frames()) == 1)
            os.fork = ctypes.PyDLL(None).fork
            assert check_children().isdisjoint(take(100))
        """)

    def test_fork_while_another_thread_holds_the_mutexes(self):
        self.run_program("""
            create(rate=1_000_000)
            take(2)
            held = threading.Event()
            def hold():
                with client._numbers._mutex, client._numbers._kept[name]._mutex:
                    held.set()
                    threading.Event().wait()
            threading.Thread(target=hold, daemon=True).start()
            held.wait()
            check_children()
        """)

    def test_reserve_works_without_threads(self):
        self.run_program("""
            create(rate=1_000_000)
            import _thread
            def refuse(*arguments):
                raise RuntimeError("can't start new thread")
            _thread.start_new_thread = refuse
            assert take(5000) == list(range(5000)) and len(ledger()) < 10
        """)
