// LOAD_PASSWORD=... chaos.js ADDRESSES CA USER TOPIC GROUP: a producer and a group's member for the chaos suite, whose
// LibraryProcess describes the input and output.
'use strict';
const { createInterface } = require('node:readline');
const { setTimeout: pause } = require('node:timers/promises');
const { Client, WeirlogError } = require('weirlog');

const [addresses, caFile, user, topic, group] = process.argv.slice(2);
const client = new Client(addresses, { tls: { caFile }, user, password: process.env.LOAD_PASSWORD });
const producer = client.producer({ deliveryTimeoutMs: 15_000 });

function write(line) {
  const [number, partition, value] = line.split(' ');
  producer.send(topic, { partition: Number(partition), value }).then(
    ({ offset }) => console.log(`ack ${number} ${offset}`),
    (error) => console.log(`fail ${number} ${error.outcome} ${error}`),
  );
}

async function read() {
  const onAssigned = (partitions) => partitions.forEach(({ partition }) => console.log(`assigned ${partition}`));
  for (;;) {
    try {
      for await (const record of client.consumer(topic, { group, onAssigned })) {
        console.log(`record ${record.partition} ${record.offset} ${record.text}`);
      }
    } catch (error) {
      if (!(error instanceof WeirlogError)) throw error;
      console.log(`${error}`);
    }
    await pause(500);
  }
}

createInterface({ input: process.stdin }).on('line', write).on('close', () => process.exit());
console.log('ready');
read();
