// A forbidden topic differs from a missing one, although the metadata leaves out both.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { FakeBroker, NOT_ALLOWED, notAppended, refuse, refuseAsProxy } from './fake-broker.mjs';
import { connect } from './support.mjs';

const REFUSED = { name: 'AccessError', reason: 'NOT_ALLOWED', outcome: 'NOT_APPENDED' };
const UNKNOWN = { reason: 'UNKNOWN_TOPIC', outcome: 'NOT_APPENDED' };

async function start(t, options) {
  const broker = await FakeBroker.start(t, { forbidden: new Set(['t']) });
  const client = connect(t, broker.address, options);
  const producer = client.producer();
  return { broker, client, send: (topic = 't') => producer.send(topic, { value: 'v', partition: 0 }) };
}

// Each lookup waits for a lagging broker first, so the tests run together.
describe('rights', { concurrency: true, timeout: 30_000 }, () => {
  test('a producer is refused until it has the right', async (t) => {
    const { broker, send } = await start(t);
    await Promise.all([assert.rejects(send(), REFUSED), assert.rejects(send('missing'), UNKNOWN)]);
    broker.forbidden.clear();
    assert.equal((await send()).offset, 0);
  });

  test('a consumer is refused', async (t) => {
    const { client } = await start(t);
    await assert.rejects(client.consumer('t')[Symbol.asyncIterator]().next(), REFUSED);
  });

  test('a refused producer id or append fails no later record', async (t) => {
    const { broker, send } = await start(t);
    broker.forbidden.clear();
    for (const [offset, [owner, method, refusal]] of [
      [broker.methods, 'InitProducer', (_, stream) => refuse(stream, NOT_ALLOWED)],
      [broker, 'append', () => notAppended(NOT_ALLOWED)],
    ].entries()) {
      const allowed = owner[method];
      owner[method] = refusal;
      await assert.rejects(send(), REFUSED);
      owner[method] = allowed;
      assert.equal((await send()).offset, offset);
    }
  });

  test('a refused login is reported', async (t) => {
    const { broker, send } = await start(t);
    broker.methods.DescribeTopic = (_, stream) => refuse(stream, { code: 16, reason: 'LOGIN_REFUSED' });
    await assert.rejects(send(), { reason: 'LOGIN_REFUSED' });
  });

  test('a lost connection hides no refusal', async (t) => {
    const { broker, send } = await start(t);
    const { DescribeTopic, DescribeCluster } = broker.methods;
    // The outage lasts until the client looks up the topic anew.
    let lost = false;
    broker.methods.DescribeTopic = () => {
      lost = true;
      broker.disconnect();
    };
    broker.methods.DescribeCluster = (request) => {
      if (lost && request.topics.length > 0) broker.methods.DescribeTopic = DescribeTopic;
      return DescribeCluster(request);
    };
    await assert.rejects(send(), REFUSED);
  });

  test('a topic that appears meanwhile is used', async (t) => {
    const { broker, send } = await start(t);
    broker.methods.DescribeTopic = () => {
      broker.forbidden.clear();
      return {};
    };
    assert.equal((await send()).offset, 0);
  });

  test('a right that reaches the broker late is awaited', async (t) => {
    const { broker, send } = await start(t);
    const { DescribeCluster } = broker.methods;
    let lookups = 0;
    broker.methods.DescribeCluster = (request) => {
      if (++lookups > 3) broker.forbidden.clear();
      return DescribeCluster(request);
    };
    assert.equal((await send()).offset, 0);
  });

  for (const [cause, answer] of Object.entries({
    'a proxy forbids the question': (_, stream) => refuseAsProxy(stream, 403),
    'a proxy does not route the question': (_, stream) => refuseAsProxy(stream, 404),
    'the reason does not come in time': () => {},
  })) {
    test(`a topic stays unknown if ${cause}`, async (t) => {
      const { broker, send } = await start(t);
      broker.methods.DescribeTopic = answer;
      await assert.rejects(send('missing'), UNKNOWN);
    });
  }
});
