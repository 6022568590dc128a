// Forwards one job to the topic `invoices`, and prints the exported spans.
import { readFile } from 'node:fs/promises';
import { context, INVALID_SPANID, propagation, SpanKind, trace } from '@opentelemetry/api';
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks';
import { W3CTraceContextPropagator } from '@opentelemetry/core';
import { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } from '@opentelemetry/sdk-trace';
import { Client } from 'weirlog';

const exporter = new InMemorySpanExporter();
const provider = new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] });
trace.setGlobalTracerProvider(provider);
context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());
propagation.setGlobalPropagator(new W3CTraceContextPropagator());

const { WEIRLOG_BOOTSTRAP, WEIRLOG_TOPIC, WEIRLOG_TOKEN_FILE } = process.env;
const token = await readFile(WEIRLOG_TOKEN_FILE, 'utf8');
const client = new Client(WEIRLOG_BOOTSTRAP.split(','), { token, tracing: true });
const producer = client.producer();
const done = new AbortController();
await client.queues.create(WEIRLOG_TOPIC);
await client.work(WEIRLOG_TOPIC, async (job) => {
  await producer.send('invoices', { value: `invoice for ${job.text}` });
  done.abort();
}, { signal: done.signal });
await client.close();

await provider.forceFlush();
for (const span of exporter.getFinishedSpans()) {
  const { traceId, spanId } = span.spanContext();
  const parent = span.parentSpanContext?.spanId ?? INVALID_SPANID;
  console.log('span', traceId, parent, spanId, SpanKind[span.kind], span.attributes['messaging.system'], span.name);
}
