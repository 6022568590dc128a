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

/** A cluster of one broker on loopback, for faults that a real one does not make on demand. It serves unary calls. */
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
    Append: ({ batch }) => {
      const baseOffset = this.records;
      this.records += batch.readInt32BE(COUNT_AT);
      return { results: [{ appended: { baseOffset } }] };
    },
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
      /** @type {Buffer[]} */
      const chunks = [];
      stream.on('error', () => {}).on('data', (chunk) => chunks.push(Buffer.from(chunk)));
      stream.on('end', () => stream.closed || stream.destroyed || this.#serve(stream, headers, Buffer.concat(chunks)));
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

  /** @type {(stream: http2.ServerHttp2Stream, headers: http2.IncomingHttpHeaders, body: Buffer) => void} */
  #serve(stream, headers, body) {
    if (headers.authorization) this.tokensSeen++;
    if (headers['weirlog-rehearsal']) this.rehearsalCalls++;
    const { 'weirlog-cluster-identity': identity = this.identity, 'weirlog-cluster-id': id = this.clusterId } = headers;
    if (identity !== this.identity || id !== this.clusterId) {
      return refuse(stream, { code: 9, reason: 'CLUSTER_MISMATCH' });
    }
    const [, service, name] = String(headers[':path']).split('/');
    if (name === 'Check') return this.refusesChecks ? refuse(stream, { code: 8 }) : this.#answer(stream, Buffer.alloc(0));
    if (!this.methods[name]) return refuse(stream, { code: 12 });
    const { resolvedRequestType, resolvedResponseType } = root.lookupService(service).methods[name];
    const response = this.methods[name](resolvedRequestType?.decode(body.subarray(PREFIX_BYTES)), stream);
    if (response && resolvedResponseType) this.#answer(stream, encode(resolvedResponseType, response));
  }

  /** @type {(stream: http2.ServerHttp2Stream, message: Buffer) => void} */
  #answer(stream, message) {
    const frame = Buffer.concat([Buffer.alloc(PREFIX_BYTES), message]);
    frame.writeUInt32BE(frame.length - PREFIX_BYTES, 1);
    stream.respond({ ...GRPC, 'weirlog-cluster-identity': this.identity, 'weirlog-site': this.site }, { waitForTrailers: true });
    stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': 0 })).end(frame);
  }
}

/** @type {(client: import('weirlog').Client) => Promise<unknown>} */
export const writeOne = (client) => client.write([{ topic: 't', value: 'v' }]);
