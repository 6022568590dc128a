"""The client's thread goes on while the program's logging handlers and span exporters block."""

import importlib.util
import sys
import unittest

from fake_broker import FakeBrokerTest, refuse
from support import DEADLINE

# `fail` makes the client's thread log one warning.
PRELUDE = """
            import logging, os, sys, threading, weirlog
            client = weirlog.Client(ADDRESS)
            producer = client.producer(linger=0)
            def fail(topic="refused"):
                try:
                    producer.send(topic, "a").result()
                except weirlog.AccessError:
                    pass
            def install(emit):
                handler = type("Handler", (logging.Handler,), {"emit": lambda _, record: emit(record.getMessage())})()
                logging.root.addHandler(handler)
                return handler
"""


class HandoverTest(FakeBrokerTest):
    def output(self, source: str) -> list[str]:
        self.broker.before["Append"] = lambda call: refuse(call, "PERMISSION_DENIED", "NOT_ALLOWED")
        program = self.program(PRELUDE + source)
        output, errors = program.communicate(timeout=DEADLINE)
        self.assertEqual(0, program.returncode, errors)
        return output.splitlines()

    def test_a_handler_may_wait_for_a_record_that_fails(self) -> None:
        source = """
            def emit(message):
                print(message[:9])
                if message == "first":
                    fail()
            install(emit)
            logging.error("first")
        """
        self.assertEqual(["first", "1 records"], self.output(source))

    def test_a_close_delivers_the_messages_even_after_a_handler_has_raised(self) -> None:
        source = """
            failed = threading.Event()
            install(lambda message: (failed.wait(), print(message[:15]), sys.exit(1)))
            fail("a")
            fail("b")
            failed.set()
            client.close()
            os._exit(0)
        """
        self.assertEqual(["1 records for a", "1 records for b"], self.output(source))

    def test_a_handler_may_close_the_client_while_a_message_waits_for_it(self) -> None:
        source = """
            with install(lambda message: print(message[:9])).lock:
                fail()
                client.close()
                print("closed")
        """
        self.assertEqual(["closed", "1 records"], self.output(source))

    def test_messages_beyond_the_bound_are_counted(self) -> None:
        source = """
            weirlog._handover._BYTES_MAX = 2000
            began, failed = threading.Event(), threading.Event()
            install(lambda message: (began.set(), failed.wait(), print(message[:10])))
            for _ in range(5):
                fail()
                began.wait()
            failed.set()
        """
        self.assertEqual(["1 records ", "1 records ", "3 messages"], self.output(source))

    def test_messages_arrive_without_new_threads(self) -> None:
        source = """
            install(lambda message: print(message[:9]))
            start = threading.Thread.start
            def refuse(thread):
                if thread.name == "weirlog-report":
                    raise RuntimeError("can't create new thread at interpreter shutdown")
                start(thread)
            threading.Thread.start = refuse
            fail()
        """
        self.assertEqual(["1 records"], self.output(source))

    def test_a_forked_child_logs_only_its_own_messages(self) -> None:
        source = """
            parent, forked = os.getpid(), threading.Event()
            install(lambda message: (os.getpid() != parent or forked.wait(), print(message[:15])))
            fail("a")
            fail("b")
            client.close()
            if not os.fork():
                signal.alarm(30)
                with weirlog.Client(ADDRESS) as client:
                    producer = client.producer()
                    fail("c")
                os._exit(0)
            os.wait()
            forked.set()
        """
        self.assertEqual([f"1 records for {topic}" for topic in "cab"], self.output(source))

    @unittest.skipUnless(importlib.util.find_spec("opentelemetry"), "needs opentelemetry-sdk")
    def test_an_exporter_that_blocks_stops_no_record(self) -> None:
        source = f"""
            sys.path[:] = {sys.path!r}
            from opentelemetry.sdk.trace import SpanProcessor, TracerProvider
            sent, provider = threading.Event(), TracerProvider()
            class Blocking(SpanProcessor):
                def on_end(self, span):
                    sent.wait()
                    print(span.name)
            provider.add_span_processor(Blocking())
            with weirlog.Client(ADDRESS, tracing=provider) as traced:
                traced.put("a", "a")
                traced.put("b", "b")
                sent.set()
        """
        self.assertEqual(["send a", "send b"], self.output(source))
