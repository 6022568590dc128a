// Three brokers that serve one partition from a list, so that a test decides on leaders, leases and truncations.
import { promisify } from 'node:util';
import grpc from '@grpc/grpc-js';
import protobuf from 'protobufjs';
import { descriptor } from '../dist/contract.js';

const root = protobuf.Root.fromJSON(JSON.parse(descriptor));
const type = (name) => root.lookupType(`weirlog.v1.${name}`);
const encode = (name, message) => type(name).encode(type(name).fromObject(message)).finish();
const decode = (name, bytes) => type(name).toObject(type(name).decode(bytes), { longs: Number, enums: String });

export const PLACE = { topic: 't', partition: 0 };
const topicId = Buffer.alloc(16);

function refusal(reason) {
  const info = root.lookupType('google.rpc.ErrorInfo').encode({ reason }).finish();
  const details = [{ typeUrl: '/google.rpc.ErrorInfo', value: info }];
  const metadata = new grpc.Metadata();
  metadata.set('grpc-status-details-bin', Buffer.from(root.lookupType('google.rpc.Status').encode({ details }).finish()));
  return { code: grpc.status.UNAVAILABLE, details: reason, metadata };
}

class ScriptedCluster {
  /** The leader epoch of each record. Its value is the id of the broker that serves it. */
  log = [];
  leader = 0;
  /** The size of a full batch. Above 1 the log must have one epoch. */
  batchRecords = 1;
  /** The first offset of an open transaction. */
  openFrom;
  /** The `id` of a broker that serves readers with a rack, and the `end` of its log. */
  follower;
  committed = { nextOffset: 0 };
  /** The offsets of the last `Write`. */
  written;
  /** The `id` of a broker that refuses consumers, and its `reason`. */
  refusing;
  addresses = [];
  servers = [];
  streams = new Set();
  /** The `id`, the `call` and the `initial` of each `Work` stream so far. */
  workers = [];
  /** The `id` and the `call` of each open `WatchBrokers` stream. */
  watches = new Set();
  /** The ids of the brokers with each standing. */
  fenced = [];
  demoted = [];
  racks = [];
  /** The id of a broker that answers no commit. */
  mute;
  /** The id of the broker that took each append. */
  appendedAt = [];
  #metadataIndex = 0;

  /** Sets fields, and lets the streams react. */
  change(fields = {}) {
    Object.assign(this, fields);
    for (const stream of this.streams) {
      for (const [assignment, cursor] of stream.cursors) {
        if (stream.hasCredit && !cursor.paused && !cursor.halted) this.#serve(stream, assignment, cursor);
      }
    }
  }

  /** Sets `fenced`, `demoted` or `racks`, and tells the watches. */
  judge(fields) {
    Object.assign(this, fields);
    this.#metadataIndex++;
    for (const watch of this.watches) this.#tell(watch);
  }

  append(count, epoch = 0) {
    this.change({ log: [...this.log, ...Array(count).fill(epoch)] });
  }

  /** Returns the ids of the brokers at which the partition is being read. */
  get readAt() {
    return [...this.streams].filter(({ cursors }) => [...cursors.values()].some(({ paused }) => !paused)).map(({ id }) => id);
  }

  tellMember(message) {
    [...this.streams].find(({ initial }) => initial.group).call.write(message);
  }

  disconnect(reason) {
    for (const { call } of this.streams) call.emit('error', reason ? refusal(reason) : { code: grpc.status.UNAVAILABLE });
    this.streams.clear();
  }

  async start(id) {
    const server = (this.servers[id] = new grpc.Server());
    const introducing = (handler) => (call, answer) => {
      const headers = new grpc.Metadata();
      headers.set('weirlog-broker-id', `${id}`);
      call.sendMetadata(headers);
      handler(call, answer);
    };
    const serve = (service, name, kind, handler) => server.register(`/weirlog.v1.${service}/${name}`, introducing(handler),
      (message) => encode(`${name}Response`, message), (bytes) => decode(`${name}Request`, bytes), kind);
    serve('ClusterService', 'DescribeCluster', 'unary', (_, answer) => answer(null, {
      clusterId: 'scripted',
      brokers: this.addresses.map((_, brokerId) => this.#broker(brokerId)),
      topics: [{ ...PLACE, topicId, partitions: [{ leader: this.#broker(this.leader) }] }],
    }));
    serve('ClusterService', 'WatchBrokers', 'serverStream', (call) => {
      const watch = { id, call };
      this.watches.add(watch);
      call.on('cancelled', () => this.watches.delete(watch));
      this.#tell(watch);
    });
    serve('ProducerService', 'InitProducer', 'unary', (_, answer) => answer(null, { producerId: 1 }));
    const append = () => ({ appended: { baseOffset: this.appendedAt.push(id) - 1 }, leader: this.#broker(this.leader) });
    serve('ProducerService', 'Append', 'unary', (_, answer) => answer(null, { results: [append()] }));
    serve('ProducerService', 'Produce', 'bidi', (call) => call.on('end', () => call.end()).on('data', (request) => {
      if (request.initial) call.write({ initial: { brokerId: id, maxInFlightAppends: 256, maxRequestBytes: 1 << 20 } });
      else call.write({ result: { correlationId: request.append.correlationId, ...append() } });
    }));
    serve('ConsumerService', 'ListOffsets', 'unary', ({ request }, answer) => answer(null, {
      offsets: [this.leader === undefined ? { problem: { reason: 'ERROR_REASON_NO_LEADER' } } : { offset: this.#end(request) }],
    }));
    serve('TransactionService', 'Write', 'unary', ({ request }, answer) => {
      this.written = request.offsets?.offsets;
      answer(null, {});
    });
    serve('ConsumerService', 'Consume', 'bidi', (call) => {
      if (this.refusing?.id === id) return call.emit('error', refusal(this.refusing.reason));
      const stream = { id, call, cursors: new Map(), last: 0 };
      call.on('data', (request) => this.#receive(stream, request));
      call.on('end', () => this.streams.delete(stream) && call.end()).on('cancelled', () => this.streams.delete(stream));
    });
    serve('QueueService', 'Work', 'bidi', (call) => call.on('data', ({ initial, update }) => {
      if (update) return call.write({ settled: { updateId: update.updateId } });
      const number = this.workers.push({ id, call, initial });
      call.write({ initial: {}, resumeToken: Buffer.from(`stream ${number}`) });
    }));
    const port = await promisify(server.bindAsync).call(server, '127.0.0.1:0', grpc.ServerCredentials.createInsecure());
    this.addresses[id] = `127.0.0.1:${port}`;
  }

  #tell({ id, call }) {
    const brokers = this.addresses.map((address, brokerId) => ({
      brokerId, address, rack: this.racks[brokerId], fenced: this.fenced.includes(brokerId), demoted: this.demoted.includes(brokerId),
    }));
    call.write({ brokerId: id, metadataIndex: this.#metadataIndex, brokers });
  }

  #end({ isolation }) {
    return (isolation === 'ISOLATION_READ_COMMITTED' ? this.openFrom : undefined) ?? this.log.length;
  }

  #broker(brokerId) {
    return brokerId === undefined ? undefined : { brokerId, address: this.addresses[brokerId] };
  }

  #receive(stream, { initial, credit, assign, unassign, seek, pause, resume, commit }) {
    const { id, call, cursors } = stream;
    stream.hasCredit ||= Boolean(credit ?? initial?.credit);
    if (initial) {
      this.streams.add(Object.assign(stream, { initial }));
      call.write({ initial: { clusterId: 'scripted', brokerId: id, memberId: 'm' } });
    }
    if (initial?.group) {
      const source = initial.group.directReads && this.leader !== id ? this.addresses[this.leader] : undefined;
      if (source) call.write({ sources: { lease: { seconds: 600 } } });
      this.#assign(stream, this.committed.nextOffset, this.committed, source);
    }
    for (const { start, ...claim } of (assign ?? initial?.partitions)?.partitions ?? []) {
      this.#assign(stream, start.offset ?? 0, claim);
    }
    if (unassign) cursors.delete(unassign.assignments[0]);
    if (pause ?? resume) Object.assign(cursors.get(1), { paused: Boolean(pause), halted: false });
    if (seek) {
      const { assignment, position: { offset }, lastLeaderEpoch: epoch, epochReadFrom, seekId } = seek;
      cursors.set(assignment, { offset, epoch, epochReadFrom, seekId, paused: cursors.get(assignment).paused });
    }
    if (commit && this.mute !== id) {
      [this.committed] = commit.positions;
      call.write({ committed: commit });
    }
    this.change();
  }

  #assign(stream, offset, { lastLeaderEpoch: epoch, epochReadFrom }, source) {
    const assignment = ++stream.last;
    stream.cursors.set(assignment, { offset, epoch, epochReadFrom, paused: Boolean(source) });
    const start = { startOffset: offset, lastLeaderEpoch: epoch, epochReadFrom, leader: this.#broker(this.leader) };
    stream.call.write({ assigned: { partitions: [{ ...PLACE, topicId, assignment, source, ...start }] } });
  }

  #serve({ id, call, initial }, assignment, cursor) {
    const halt = (reason, metadata) => {
      cursor.halted = true;
      call.write({ problem: { assignment, problem: { reason: `ERROR_REASON_${reason}`, metadata } } });
    };
    const follows = initial.rack && this.follower?.id === id;
    if (initial.routing === 'ROUTING_LEADER_ONLY' && id !== this.leader && !follows) return halt('NOT_LEADER');
    if (this.leader === undefined) return;
    const lostFrom = this.log.includes(cursor.epoch) ? Infinity : cursor.epochReadFrom ?? Infinity;
    const epochEnd = Math.min(lostFrom, this.log.findLastIndex((epoch) => epoch <= cursor.epoch) + 1);
    if (cursor.epoch !== undefined && epochEnd < cursor.offset) return halt('TRUNCATED', { end_offset: `${epochEnd}` });
    if (initial.rack && this.follower && id === this.leader) {
      return call.write({ preferred: { assignment, replica: this.#broker(this.follower.id) } });
    }
    const highWatermark = follows ? this.follower.end : this.log.length;
    for (const end = Math.min(highWatermark, this.#end(initial)); cursor.offset < end;) {
      const [baseOffset, recordCount] = [cursor.offset, Math.min(this.batchRecords, end - cursor.offset)];
      cursor.epoch = this.log[baseOffset];
      const list = Array.from({ length: recordCount }, () => ({ offset: cursor.offset++, value: Buffer.from(`${id}`) }));
      const records = encode('ConsumedRecordList', { records: list });
      const range = { baseOffset, nextOffset: cursor.offset, recordCount, highWatermark };
      call.write({ batch: { assignment, ...range, seekId: cursor.seekId, leaderEpoch: cursor.epoch, records } });
    }
    call.write({ endOfPartition: { assignment, nextOffset: cursor.offset, highWatermark } });
  }
}

export async function scriptedCluster(t) {
  const cluster = new ScriptedCluster();
  t.after(() => cluster.servers.forEach((server) => server.forceShutdown()));
  for (const id of [0, 1, 2]) await cluster.start(id);
  return cluster;
}
