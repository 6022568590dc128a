"""Sends one record within a span, and prints the exported spans."""

from opentelemetry import trace
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import SimpleSpanProcessor
from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter
from settings import ADDRESSES, TOPIC, token

import weirlog

exporter = InMemorySpanExporter()
provider = TracerProvider()
provider.add_span_processor(SimpleSpanProcessor(exporter))
trace.set_tracer_provider(provider)

with (
    weirlog.Client(ADDRESSES, token=token, tracing=True) as client,
    trace.get_tracer("shop").start_as_current_span("checkout"),
):
    client.producer().send(TOPIC, "two books").result()

for span in exporter.get_finished_spans():
    parent = span.parent.span_id if span.parent else 0
    ids = f"{span.context.trace_id:032x} {parent:016x} {span.context.span_id:016x}"
    print("span", ids, span.kind.name, (span.attributes or {}).get("messaging.system", "-"), span.name)
