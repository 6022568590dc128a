// relay.mjs ADDRESS CA NAME USER PASSWORD: turns the topic "numbers" into jobs, and runs them, until its input ends.
import { Client } from 'weirlog';

const [address, caFile, name, user, password] = process.argv.slice(2);
const client = new Client(address, { bootstrapOnly: true, tls: { caFile }, user, password });
const ended = new AbortController();
const { signal } = ended;
process.stdin.on('end', () => ended.abort()).resume();

async function relay() {
  const producer = client.producer();
  let count = 0;
  for await (const { text } of client.consumer('numbers', { group: name, signal })) {
    const job = `${text.trim()}/${count++}`;
    await producer.send(name, { value: job + ' '.repeat(text.length) });
    console.log(`sent ${job}`);
  }
}

await Promise.all([relay(), client.work(name, ({ text }) => console.log(`done ${text.trim()}`), { signal })]);
await client.close();
