"""Programs that are interrupted, that fork, or that run under gevent."""

import importlib.util
import signal
import subprocess
import sys
import threading
import unittest

from fake_broker import FakeBrokerTest
from support import ADDRESS, DEADLINE, new_name, until

WRITERS = {
    "with": """
        with weirlog.Client(ADDRESS) as client, client.producer() as producer:
            producer.send("t", "a").result()
    """,
    "finally": """
        client = weirlog.Client(ADDRESS)
        try:
            client.producer().send("t", "a").result()
        finally:
            client.close()
    """,
    "no close": """
        weirlog.Client(ADDRESS).producer().send("t", "a").result()
    """,
    "in the close": """
        with weirlog.Client(ADDRESS) as client, client.producer(linger=60) as producer:
            producer.send("t", "a")
    """,
    "at the exit": """
        weirlog.Client(ADDRESS).producer(linger=60).send("t", "a")
    """,
    "async with": """
        async def main():
            async with weirlog.aio.Client(ADDRESS) as client, client.producer() as producer:
                await (await producer.send("t", "a"))
        asyncio.run(main())
    """,
    "background task": """
        async def write():
            async with weirlog.aio.Client(ADDRESS) as client:
                await (await client.producer().send("t", "a"))
        async def main():
            await asyncio.wait([asyncio.create_task(write())])
        asyncio.run(main())
    """,
    "caught in an async close": """
        async def main():
            async with weirlog.aio.Client(ADDRESS) as client:
                await client.producer(linger=60).send("t", "a")
        with contextlib.suppress(KeyboardInterrupt):
            asyncio.run(main())
    """,
}


class InterruptionTest(FakeBrokerTest):
    def interrupted(self, source: str, held: str) -> subprocess.Popen[str]:
        self.broker = self.start_broker()
        self.broker.hold(held)
        program = self.program("        import asyncio, contextlib, weirlog" + source)
        until(lambda: held in self.broker.calls)
        program.send_signal(signal.SIGINT)
        return program

    def test_one_interruption_ends_a_writer_whose_broker_is_silent(self) -> None:
        for name, program in [(name, self.interrupted(source, "Append")) for name, source in WRITERS.items()]:
            errors = program.communicate(timeout=DEADLINE)[1]
            self.assertEqual(1, errors.count("closes with 1 records"), f"{name}: {errors}")
            if name in ("with", "no close", "in the close", "async with"):
                self.assertEqual(-signal.SIGINT, program.returncode, f"{name}: {errors}")

    def test_one_interruption_ends_a_worker_that_cannot_settle(self) -> None:
        source = """
        with weirlog.Client(ADDRESS, timeout=600) as client:
            client.put("q", "a")
            client.work("q", print)
        """
        self.assertIn("1 jobs did not end", self.interrupted(source, "Settle").communicate(timeout=DEADLINE)[1])

    def test_a_signal_that_does_not_wake_the_main_thread_stops_a_worker(self) -> None:
        self.broker.hold("Work")
        for kind, run in (("Client", ""), ("aio.Client", "asyncio.run")):
            self.broker.calls.clear()
            program = self.program(f"""
                import asyncio, threading, weirlog
                threading.Thread(target=threading.Event().wait, daemon=True).start()
                signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
                client = weirlog.{kind}(ADDRESS, timeout=600)
                client.stop_on_signals()
                {run}(client.work("q", print))
            """)
            until(lambda: "Work" in self.broker.calls)
            program.terminate()
            self.assertEqual(0, program.wait(DEADLINE))

    def test_an_async_handler_that_exits_ends_its_program(self) -> None:
        program = self.program("""
            import asyncio, sys, weirlog
            async def handle(job):
                sys.exit(7)
            async def main():
                async with weirlog.aio.Client(ADDRESS) as client:
                    await client.put("q", "a")
                    await client.work("q", handle)
            asyncio.run(main())
        """)
        self.assertEqual(7, program.wait(DEADLINE))

    def test_an_exit_without_ctrl_c_stores_the_records_after_a_cancelled_close(self) -> None:
        # Neither record is answered before the exit has sent the first one.
        both = threading.Barrier(2)
        self.broker.before["Append"] = lambda _: both.wait(DEADLINE)
        program = self.program("""
            import asyncio, sys, weirlog
            weirlog._closing.GRACE_SECONDS = 0
            async def main():
                client = weirlog.aio.Client(ADDRESS)
                await client.producer(linger=60).send("t", "a")
                await (stuck := client.producer(linger=60)).send("t", "b")
                closing = asyncio.create_task(stuck.close())
                await asyncio.sleep(0)
                closing.cancel()
            asyncio.run(main())
            sys.exit(7)
        """)
        self.assertNotIn("closes with", program.communicate(timeout=DEADLINE)[1])
        self.assertEqual((7, ["a", "b"]), (program.returncode, sorted(self.broker.values)))

    def test_an_interrupted_writer_stores_its_records_at_a_sound_broker(self) -> None:
        with self.assertRaises(KeyboardInterrupt), self.client().producer(linger=60) as producer:
            producer.send("t", "a")
            raise KeyboardInterrupt
        self.assertEqual(["a"], self.broker.values)


@unittest.skipUnless(ADDRESS, "needs a broker in WEIRLOG_TEST_ADDRESS")
class HostTest(FakeBrokerTest):
    def output(self, source: str, first: str = "") -> list[str]:
        use = f"""
            {first}
            import asyncio, os, threading, weirlog
            ADDRESS, TOPIC = {ADDRESS!r}, {new_name()!r}
            def use(client):
                client.create_topic(TOPIC, 1, exist_ok=True)
                client.producer().send(TOPIC, "a").result()
                os.write(1, next(client.consumer(TOPIC)).value + b" ")
        """
        program = self.program(use + source)
        output, errors = program.communicate(timeout=DEADLINE)
        self.assertEqual(0, program.returncode, errors)
        return output.split()

    def test_children_work_side_by_side_after_their_parent_has_closed_its_clients(self) -> None:
        source = """
            def use_and_close():
                with weirlog.Client(ADDRESS) as client:
                    use(client)
            async def close_async():
                async with weirlog.aio.Client(ADDRESS) as client:
                    await anext(client.consumer(TOPIC))
            for before in (use_and_close, lambda: asyncio.run(close_async())):
                before()
                threads = threading.enumerate()
                for _ in range(3):
                    if not os.fork():
                        signal.alarm(30)
                        use_and_close()
                        os._exit(0)
                use_and_close()
                assert [os.wait()[1] for _ in range(3)] == [0, 0, 0] and len(threads) == 1, threads
        """
        self.assertEqual(["a"] * 9, self.output(source))

    @unittest.skipUnless(sys.platform == "linux", "needs /proc")
    def test_busy_children_inherit_no_poller_from_a_closed_client(self) -> None:
        source = f"""
            def write(count):
                with weirlog.Client({self.broker.address!r}) as client:
                    producer = client.producer(linger=0)
                    return client, producer, [producer.send("t", "a").result() for _ in range(count)]
            kept = write(1)
            for _ in range(3):
                if not os.fork():
                    signal.alarm(30)
                    assert not [one for one in os.scandir("/proc/self/fd") if "eventpoll" in os.readlink(one)]
                    write(30)
                    os._exit(0)
            print(*(os.wait()[1] for _ in range(3)))
        """
        self.assertEqual(["0"] * 3, self.output(source))

    @unittest.skipUnless(importlib.util.find_spec("gevent"), "needs gevent")
    def test_gevent_works_with_init_gevent_and_names_it_otherwise(self) -> None:
        patch = "import gevent.monkey; gevent.monkey.patch_all(); from grpc.experimental.gevent import init_gevent"
        source = """
            try:
                with weirlog.Client(ADDRESS) as one, weirlog.Client(ADDRESS) as other:
                    use(one)
                    use(other)
                    one.close()
                    use(other)
            except weirlog.WeirlogError as error:
                print(error)
        """
        self.assertIn("grpc.experimental.gevent.init_gevent()", self.output(source, patch))
        self.assertEqual(["a"] * 3, self.output(source, f"{patch}; init_gevent()"))
