// @ts-check
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import http2 from 'node:http2';
import protobuf from 'protobufjs';
import { descriptor } from '../dist/contract.js';
import { fromMillis } from '../dist/wire.js';

const root = protobuf.Root.fromJSON(JSON.parse(descriptor)).resolveAll();
const GRPC = { ':status': 200, 'content-type': 'application/grpc' };
const PREFIX_BYTES = 5;
const COUNT_AT = 57;

export const NOT_ALLOWED = { code: 7, reason: 'NOT_ALLOWED' };

/** @type {(type: protobuf.Type, message: object) => Buffer} */
const encode = (type, message) => Buffer.from(type.encode(type.fromObject(message)).finish());

/** @type {(typeUrl: string, message: object) => object} */
const detail = (typeUrl, message) => ({ typeUrl, value: encode(root.lookupType(typeUrl), message) });

/** @type {(message: Buffer) => Buffer} */
function framed(message) {
  const frame = Buffer.concat([Buffer.alloc(PREFIX_BYTES), message]);
  frame.writeUInt32BE(message.length, 1);
  return frame;
}

/** @type {(stream: http2.ServerHttp2Stream, listener: (message: Buffer) => void) => void} */
function onMessages(stream, listener) {
  let unread = Buffer.alloc(0);
  stream.on('data', (chunk) => {
    unread = Buffer.concat([unread, Buffer.from(chunk)]);
    while (unread.length >= PREFIX_BYTES && !stream.closed && !stream.destroyed) {
      const end = PREFIX_BYTES + unread.readUInt32BE(1);
      if (end > unread.length) return;
      listener(unread.subarray(PREFIX_BYTES, end));
      unread = unread.subarray(end);
    }
  });
}

/** @type {(stream: http2.ServerHttp2Stream, response: object) => void} Sends a message on a Produce stream. */
export const tell = (stream, response) => void stream.write(framed(encode(root.lookupType('ProduceResponse'), response)));

/** @type {(problem: { reason: string, metadata?: object }) => object} Returns the result of a refused append. */
export const notAppended = ({ reason, metadata }) =>
  ({ failure: { problem: { reason: `ERROR_REASON_${reason}`, metadata }, outcome: 'APPEND_OUTCOME_NOT_APPENDED' } });

/**
 * Ends a call with a gRPC status.
 * @param {http2.ServerHttp2Stream} stream
 * @param {{ code: number, message?: string, reason?: string, metadata?: object, retry_delay_ms?: number }} status
 */
export function refuse(stream, { code, message = 'refused', reason, metadata, retry_delay_ms: delayMs }) {
  const details = [
    ...(reason ? [detail('google.rpc.ErrorInfo', { reason, metadata })] : []),
    ...(delayMs ? [detail('google.rpc.RetryInfo', { retryDelay: fromMillis(delayMs) })] : []),
  ];
  const bytes = encode(root.lookupType('google.rpc.Status'), { details }).toString('base64');
  stream.respond({ ...GRPC, 'grpc-status': code, 'grpc-message': message, 'grpc-status-details-bin': bytes }, { endStream: true });
}

/** @type {(stream: http2.ServerHttp2Stream, status: number) => void} */
export function refuseAsProxy(stream, status) {
  stream.respond({ ':status': status, 'content-type': 'text/html' });
  stream.end('<html>refused</html>');
}

/** A cluster of one broker on loopback, for faults that a real one does not make on demand. */
export class FakeBroker {
  address = '';
  clusterId = 'test';
  identity = String(randomUUID());
  /** The header that names the role of a site. */
  site = '';
  rehearsalCalls = 0;
  advertised = '';
  /** @type {Set<string>} */
  forbidden = new Set();
  records = 0;
  connections = 0;
  tokensSeen = 0;
  refusesChecks = false;
  /** The answer to the first request of a Produce stream. */
  initialized = { grouped: true, maxInFlightAppends: 256, maxRequestBytes: 8 << 20 };
  /** @type {number[][]} How many appends each message of each Produce stream had. */
  produced = [];
  /** @type {(append: any, stream: http2.ServerHttp2Stream) => object | void} Returns the result, unless there is none. */
  append = ({ batch }) => {
    const baseOffset = this.records;
    this.records += batch.readInt32BE(COUNT_AT);
    return { appended: { baseOffset } };
  };
  /** @type {http2.SecureServerOptions | undefined} */
  tls;
  /** @type {Record<string, (request: any, stream: http2.ServerHttp2Stream) => object | void>} */
  methods = {
    DescribeCluster: (/** @type {{ topics: string[] }} */ { topics }) => {
      const leader = { address: this.advertised || this.address };
      const partitions = [0, 1].map((partition) => ({ partition, leader }));
      const found = topics.filter((topic) => topic !== 'missing' && !this.forbidden.has(topic))
        .map(() => ({ topicId: Buffer.alloc(16), partitions }));
      return { clusterId: this.clusterId, clusterIdentity: this.identity, brokers: [leader], topics: found };
    },
    DescribeTopic: ({ name }, stream) => {
      if (this.forbidden.has(name)) return refuse(stream, NOT_ALLOWED);
      return name === 'missing' ? refuse(stream, { code: 5, reason: 'UNKNOWN_TOPIC' }) : {};
    },
    InitProducer: () => ({ producerId: 1 }),
    Write: () => {
      this.records++;
      return {};
    },
  };
  /** @type {Set<import('node:net').Socket>} */
  #sockets = new Set();
  /** @type {import('node:net').Server | undefined} */
  #server;

  /** @type {(t: import('node:test').TestContext, settings?: Partial<FakeBroker>) => Promise<FakeBroker>} */
  static async start(t, settings) {
    const broker = Object.assign(new FakeBroker(), settings);
    await broker.restart();
    t.after(() => broker.stop());
    return broker;
  }

  async restart() {
    this.stop();
    const server = (this.#server = this.tls ? http2.createSecureServer(this.tls) : http2.createServer());
    server.on('connection', (socket) => {
      this.connections++;
      this.#sockets.add(socket);
    });
    server.on('stream', (stream, headers) => {
      stream.on('error', () => {}).on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': 0 }));
      if (!this.#admits(stream, headers)) return;
      const [, service, name] = String(headers[':path']).split('/');
      if (name === 'Produce') return this.#produce(stream);
      onMessages(stream, (message) =>
        stream.on('end', () => stream.closed || stream.destroyed || this.#serve(stream, service, name, message)));
    });
    await once(server.listen(Number(this.address.split(':')[1] ?? 0), '127.0.0.1'), 'listening');
    this.address = `127.0.0.1:${/** @type {import('node:net').AddressInfo} */ (server.address()).port}`;
  }

  disconnect() {
    for (const socket of this.#sockets) socket.destroy();
  }

  stop() {
    this.#server?.close();
    this.disconnect();
  }

  /** @type {(stream: http2.ServerHttp2Stream, headers: http2.IncomingHttpHeaders) => boolean} */
  #admits(stream, headers) {
    if (headers.authorization) this.tokensSeen++;
    if (headers['weirlog-rehearsal']) this.rehearsalCalls++;
    const { 'weirlog-cluster-identity': identity = this.identity, 'weirlog-cluster-id': id = this.clusterId } = headers;
    if (identity === this.identity && id === this.clusterId) return true;
    refuse(stream.resume(), { code: 9, reason: 'CLUSTER_MISMATCH' });
    return false;
  }

  /** @type {(stream: http2.ServerHttp2Stream) => void} */
  #produce(stream) {
    /** @type {number[]} */
    const counts = [];
    this.produced.push(counts);
    this.#respond(stream);
    stream.on('end', () => stream.end());
    onMessages(stream, (message) => {
      const { initial, append, appends } = /** @type {any} */ (root.lookupType('ProduceRequest').decode(message));
      if (initial) return tell(stream, { initial: this.initialized });
      const all = append ? [append] : appends;
      counts.push(all.length);
      const results = all.flatMap((/** @type {any} */ one) => {
        const result = this.append(one, stream);
        return result ? [{ ...result, correlationId: one.correlationId }] : [];
      });
      if (!this.initialized.grouped) for (const result of results) tell(stream, { result });
      else if (results.length > 0) tell(stream, { results: { results } });
    });
  }

  /** @type {(stream: http2.ServerHttp2Stream, service: string, name: string, message: Buffer) => void} */
  #serve(stream, service, name, message) {
    if (name === 'Check') return this.refusesChecks ? refuse(stream, { code: 8 }) : this.#answer(stream, Buffer.alloc(0));
    if (!this.methods[name]) return refuse(stream, { code: 12 });
    const { resolvedRequestType, resolvedResponseType } = root.lookupService(service).methods[name];
    const response = this.methods[name](resolvedRequestType?.decode(message), stream);
    if (response && resolvedResponseType) this.#answer(stream, encode(resolvedResponseType, response));
  }

  /** @type {(stream: http2.ServerHttp2Stream, message: Buffer) => void} */
  #answer(stream, message) {
    this.#respond(stream);
    stream.end(framed(message));
  }

  /** @type {(stream: http2.ServerHttp2Stream) => void} */
  #respond(stream) {
    stream.respond({ ...GRPC, 'weirlog-cluster-identity': this.identity, 'weirlog-site': this.site }, { waitForTrailers: true });
  }
}

/** @type {(client: import('weirlog').Client) => Promise<unknown>} */
export const writeOne = (client) => client.write([{ topic: 't', value: 'v' }]);
