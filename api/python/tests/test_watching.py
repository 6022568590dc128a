"""Counters and spans."""

import asyncio
import importlib.util
import sys
import unittest
import uuid
from typing import Any
from unittest.mock import patch

import weirlog
from fake_broker import FakeBrokerTest, refuse
from support import until


class MetricsTest(FakeBrokerTest):
    def test_the_counters_follow_records_through_an_outage(self) -> None:
        client = self.client()
        self.broker.before["Append"] = lambda call: refuse(call, "UNAVAILABLE", "NO_LEADER")
        sent = client.producer().send("t", bytes(1000))
        until(lambda: client.metrics().retries)
        waiting = client.metrics()
        self.broker.before.clear()
        sent.result()
        self.assertEqual((1206, 0), (waiting.buffered_bytes, waiting.records_sent))
        retries = self.broker.calls.count("Append") - 1
        client.append("t", 0, ["a"])
        client.write({"t": ["b", "c"]})
        client.put("q", "d")
        client.take("q")
        self.assertRaises(weirlog.WeirlogError, client.list_groups)
        expected = weirlog.Metrics(
            buffered_bytes=0, records_sent=5, records_received=1, retries=retries, failures=1, lag=0
        )
        self.assertEqual(expected, client.metrics())

    def test_only_tracing_needs_opentelemetry(self) -> None:
        with patch.dict(sys.modules, opentelemetry=None):
            self.assertRaisesRegex(ImportError, "opentelemetry-api", self.client, tracing=True)
            self.client().producer().send("t", "a").result()
        self.assertFalse(self.broker.records[0].headers)


@unittest.skipUnless(importlib.util.find_spec("opentelemetry"), "needs opentelemetry-sdk")
class TracingTest(FakeBrokerTest):
    def setUp(self) -> None:
        from opentelemetry.sdk.trace import TracerProvider
        from opentelemetry.sdk.trace.export import SimpleSpanProcessor
        from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter

        super().setUp()
        self.provider, self.exporter = TracerProvider(), InMemorySpanExporter()
        self.provider.add_span_processor(SimpleSpanProcessor(self.exporter))
        self.request = self.provider.get_tracer("test").start_as_current_span("request")

    def spans(self) -> dict[str, Any]:
        return {span.name: span for span in self.exporter.get_finished_spans()}

    def parents(self) -> dict[str, str]:
        names = {span.context.span_id: name for name, span in self.spans().items()}
        return {name: names[span.parent.span_id] for name, span in self.spans().items() if span.parent}

    def test_each_record_names_the_span_that_sent_it(self) -> None:
        with self.request, self.client(tracing=self.provider) as client:
            client.producer().send("a", "a", headers={"traceparent": "old", "tracestate": "old=1"})
            client.append("b", 0, ["b"])
            client.write({"c": ["c"], "d": ["d"]})
        self.assertEqual({f"send {topic}": "request" for topic in "abcd"}, self.parents())
        for record in self.broker.records:
            span, (header,) = self.spans()[f"send {record.value.decode()}"], record.headers
            self.assertEqual(b"00-%032x-%016x" % (span.context.trace_id, span.context.span_id), header.value[:-3])
            self.assertEqual(("PRODUCER", "weirlog"), (span.kind.name, span.attributes["messaging.system"]))

    def test_records_that_the_program_may_repeat_stay_the_same(self) -> None:
        client = self.client(tracing=self.provider)
        client.append("t", 0, ["a"], sequence=("writer", 0))
        client.write({"t": ["b"]}, request_id=uuid.uuid4())
        self.assertEqual([0, 0], [len(record.headers) for record in self.broker.records])

    def test_a_failure_reaches_both_the_span_and_flush(self) -> None:
        self.broker.before["Append"] = lambda call: refuse(call, "PERMISSION_DENIED", "NOT_ALLOWED")
        producer = self.client(tracing=self.provider).producer()
        producer.send("t", "a")
        self.assertRaises(weirlog.AccessError, producer.close)
        self.assertRaises(weirlog.ClosedError, producer.send, "u", "a")
        self.assertEqual(["NOT_ALLOWED", "CLOSED"], [span.attributes["error.type"] for span in self.spans().values()])

    def test_a_record_without_a_trace_gets_no_link(self) -> None:
        self.client().put("a", "a")
        client = self.client(tracing=self.provider)
        with self.request, client.process_span(client.take("a")[0].record):
            pass
        self.assertEqual(({"process a": "request"}, ()), (self.parents(), self.spans()["process a"].links))

    def test_a_trace_runs_through_a_blocking_and_an_asyncio_worker(self) -> None:
        client, aio = self.client(tracing=self.provider), weirlog.aio.Client(self.broker.address, tracing=self.provider)

        def first(_: weirlog.Job) -> None:
            client.stop()
            client.put("b", "b")

        async def second(_: weirlog.Job) -> None:
            aio.stop()
            await aio.producer().send("c", "c")
            raise KeyError

        with self.request:
            client.put("a", "a")
        client.work("a", first)
        asyncio.run(aio.work("b", second))
        asyncio.run(aio.close())
        chain = ["request", "send a", "process a", "send b", "process b", "send c"]
        self.assertEqual(dict(zip(chain[1:], chain, strict=False)), self.parents())
        for topic in "ab":
            links = [link.context.span_id for link in self.spans()[f"process {topic}"].links]
            self.assertEqual([self.spans()[f"send {topic}"].context.span_id], links)
        self.assertEqual("KeyError", self.spans()["process b"].attributes["error.type"])
