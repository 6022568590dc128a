import assert from 'node:assert/strict';
import { test } from 'node:test';
import { context, propagation, SpanKind, SpanStatusCode, trace } from '@opentelemetry/api';
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks';
import { CompositePropagator, W3CBaggagePropagator, W3CTraceContextPropagator } from '@opentelemetry/core';
import { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } from '@opentelemetry/sdk-trace';
import { FakeBroker, refuse, writeOne } from './fake-broker.mjs';
import { brokerTest, connect } from './support.mjs';

const exporter = new InMemorySpanExporter();
trace.setGlobalTracerProvider(new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] }));
context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());
propagation.setGlobalPropagator(new CompositePropagator({
  propagators: [new W3CTraceContextPropagator(), new W3CBaggagePropagator()],
}));

const tracingClient = (t) => connect(t, process.env.WEIRLOG_TEST_ADDRESS, { tracing: true, onWarning() {} });
const spans = (name) => exporter.getFinishedSpans().filter((span) => span.name === name);
const ids = (name) => spans(name).map((span) => span.spanContext().spanId);
const parents = (name) => spans(name).map((span) => span.parentSpanContext?.spanId);

test('metrics count buffered bytes, records, retries and failures', async (t) => {
  const broker = await FakeBroker.start(t);
  const client = connect(t, broker.address);
  const producer = client.producer();
  const sent = producer.send('t', { value: Buffer.alloc(5000) });
  const buffering = client.metrics();
  await Promise.all([sent, writeOne(client)]);
  const reasons = ['OVERLOADED', 'NOT_ALLOWED'];
  broker.methods.Write = (_, stream) => refuse(stream, { code: 9, reason: reasons.shift() });
  await assert.rejects(writeOne(client));
  await assert.rejects(producer.send('t', { value: 'v', partition: 7 }));
  await assert.rejects(producer.send('t', {}));
  assert.ok(buffering.bufferedBytes > 5000);
  assert.deepEqual(client.metrics(), { bufferedBytes: 0, recordsSent: 2, recordsReceived: 0, retries: 1, failures: 3, lag: 0 });
});

brokerTest('a trace runs from send, write and put through a worker to a reader', {}, async ({ t, topic }) => {
  const client = tracingClient(t);
  const out = `${topic}-out`;
  await Promise.all([client.queues.create(topic, { deadTopic: '' }), client.topics.create(out)]);
  const producer = client.producer();
  const request = await trace.getTracer('test').startActiveSpan('request', async (span) => {
    const record = Object.freeze({ topic, value: 'v', headers: Object.freeze({ source: 'shop', tracestate: 'old=1' }) });
    await producer.send(topic, record);
    await client.write([record]);
    await client.queues.put(topic, record);
    return span.spanContext().spanId;
  });
  const stop = new AbortController();
  await client.work(topic, async (job) => {
    if ((await producer.send(out, job)).offset === 2) stop.abort();
  }, { signal: stop.signal });
  for await (const record of client.consumer(out, { untilEnd: true })) {
    assert.deepEqual(record.headers.map(([name]) => name), ['source', 'traceparent']);
    await client.traced(record, () => trace.getTracer('test').startSpan('own').end());
  }
  assert.deepEqual(parents(`send ${topic}`), [request, request, request]);
  const chain = [`send ${topic}`, `process ${topic}`, `send ${out}`, `process ${out}`, 'own'];
  chain.slice(1).forEach((name, index) => assert.deepEqual(parents(name), ids(chain[index]), name));
  const [[send], [process]] = chain.map(spans);
  assert.deepEqual([send.kind, process.kind], [SpanKind.PRODUCER, SpanKind.CONSUMER]);
  assert.equal(send.attributes['messaging.system'], 'weirlog');
  assert.equal(client.metrics().recordsSent, 6);
});

brokerTest('the span of a record or list ends with its turn in the loop', {}, async ({ t, topic }) => {
  const client = tracingClient(t);
  const name = `process ${topic}`;
  for (const value of ['a', 'b']) await client.producer().send(topic, { value });
  for await (const { offset } of client.consumer(topic, { group: topic })) {
    assert.equal(spans(name).length, offset);
    if (offset === 1) break;
  }
  assert.deepEqual(parents(name), ids(`send ${topic}`));
  assert.equal(spans(name)[0].attributes['messaging.consumer.group.name'], topic);
  for await (const records of client.consumer(topic, { untilEnd: true }).batches()) assert.equal(records.length, 2);
  assert.deepEqual(spans(name)[2].links.map((link) => link.context.spanId), ids(`send ${topic}`));
});

brokerTest('spans name the failures of sends and handlers', {}, async ({ t, topic, fill }) => {
  const client = tracingClient(t);
  await Promise.all([client.queues.create(topic, { deadTopic: '' }), fill(['v'])]);
  await assert.rejects(client.producer().send(topic, { value: 'v', partition: 7 }));
  await assert.rejects(client.producer({ bufferBytes: 1 }).send(topic, { value: 'v' }));
  const stop = new AbortController();
  await client.work(topic, () => {
    stop.abort();
    throw new TypeError('bug');
  }, { signal: stop.signal });
  const failed = [...spans(`send ${topic}`), ...spans(`process ${topic}`)].filter(({ status }) => status.code === SpanStatusCode.ERROR);
  assert.deepEqual(failed.map(({ attributes }) => attributes['error.type']), ['UNKNOWN_PARTITION', 'RECORD_TOO_LARGE', 'TypeError']);
});

brokerTest("records store the caller's baggage only with traceBaggage", {}, async ({ t, client, topic }) => {
  const request = propagation.setBaggage(context.active(), propagation.createBaggage({ user: { value: 'ann' } }));
  for (const options of [{ traceBaggage: true }, {}]) {
    const sender = connect(t, process.env.WEIRLOG_TEST_ADDRESS, { tracing: true, ...options });
    await context.with(request, () => sender.producer().send(topic, { value: 'v' }));
  }
  const { records } = await client.fetch({ topic, partition: 0, offset: 0 });
  assert.deepEqual(records.map(({ headers }) => headers.map(([name]) => name)), [['traceparent', 'baggage'], ['traceparent']]);
});

brokerTest('without the option there are no spans and no headers', {}, async ({ client, topic }) => {
  await trace.getTracer('test').startActiveSpan('request', () => client.producer().send(topic, { value: 'v' }));
  const [record] = (await client.fetch({ topic, partition: 0, offset: 0 })).records;
  assert.equal(await client.traced(record, () => 'result'), 'result');
  assert.deepEqual([record.headers, spans(`send ${topic}`), spans(`process ${topic}`)], [[], [], []]);
});
