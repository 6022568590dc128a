import { connect, isIP, Socket } from 'node:net';
import * as grpc from '@grpc/grpc-js';
import { currentCredentials } from './credentials';
import type { ClientOptions } from './options';
import { within } from './waiting';

export const CONNECT_MS = 5000;
/**
 * TCP probes a connection after this silence. gRPC's pings would not do: Node.js cannot send one after a GOAWAY, which
 * proxies send routinely, and gRPC then ends all calls of the connection.
 */
const KEEPALIVE_MS = 30_000;

const CHANNEL_OPTIONS: grpc.ChannelOptions = {
  'grpc.primary_user_agent': 'weirlog-node',
  'grpc.max_receive_message_length': 257 << 20,
  'grpc-node.flow_control_window': 4 << 20,
  // Only the cluster knows whether a request may be repeated.
  'grpc.enable_retries': 0,
  // A new channel must not inherit the reconnection delay of a failed one.
  'grpc.use_local_subchannel_pool': 1,
  'grpc.service_config_disable_resolution': 1,
  'grpc.enable_http_proxy': 0,
  'grpc.enable_channelz': 0,
};

/**
 * Waits until the host accepts or refuses a connection. gRPC cannot cancel a TCP handshake, so a host that drops
 * packets would keep the process alive for minutes after `close`.
 */
async function awaitHost(host: string, port: number, signal: AbortSignal): Promise<void> {
  const socket = connect({ host, port, autoSelectFamilyAttemptTimeout: 1000 });
  const answered = new Promise((resolve) => socket.on('connect', () => resolve(undefined)).on('error', resolve));
  await within(answered, CONNECT_MS, `connecting to a broker at ${host}:${port}`, signal).finally(() => socket.destroy());
}

/** A gRPC channel with the certificates of its opening. Its owner replaces it once it has lost its connection. */
export class Channel {
  readonly client: grpc.Client;
  /** A broker has answered, so the program's calls may be in flight. */
  established = false;
  readonly #sockets = new Set<Socket>();
  #holdsProcess = false;
  #destroyed = false;

  static async open(address: string, tls: ClientOptions['tls'], signal: AbortSignal): Promise<Channel> {
    const host = address.replace(/^\[|\]?:\d+$/g, '');
    const credentials = await within(currentCredentials(host, tls), CONNECT_MS, 'reading the option tls', signal);
    await awaitHost(host, Number(address.split(':').at(-1)), signal);
    // gRPC would send an IP address as the server name, which TLS forbids. The certificate must still name the host.
    const name = tls && isIP(host) ? { 'grpc.ssl_target_name_override': 'weirlog.invalid' } : {};
    return new Channel(address, credentials, { ...CHANNEL_OPTIONS, ...name });
  }

  private constructor(address: string, credentials: grpc.ChannelCredentials, options: grpc.ChannelOptions) {
    this.#trackSockets(credentials);
    this.client = new grpc.Client(`dns:${address}`, credentials, options);
  }

  get isUsable(): boolean {
    const state = this.client.getChannel().getConnectivityState(false);
    return this.established ? state === grpc.connectivityState.READY : state !== grpc.connectivityState.SHUTDOWN;
  }

  /** Sets whether the channel keeps the process alive. gRPC would do so for any open call, also for a watch. */
  holdProcess(holds: boolean): void {
    this.#holdsProcess = holds;
    for (const socket of this.#sockets) Socket.prototype[holds ? 'ref' : 'unref'].call(socket);
  }

  /** Unsent bytes are dropped if the peer `hangs`, because they would keep the process alive. */
  close(hangs = false): void {
    this.client.close();
    this.#destroyed ||= hangs || !this.established;
    if (this.#destroyed) this.#sockets.forEach((socket) => socket.destroy());
  }

  /** gRPC never closes a socket whose peer is silent in the TLS handshake. Only credentials get to see the sockets. */
  #trackSockets(credentials: grpc.ChannelCredentials): void {
    const create = credentials._createSecureConnector?.bind(credentials);
    credentials._createSecureConnector = (...parameters) => {
      const connector = create(...parameters);
      const secure = connector.connect.bind(connector);
      connector.connect = async (socket) => {
        if (this.#destroyed) throw new Error('the channel was closed during the TCP handshake');
        this.#sockets.add(socket.once('close', () => this.#sockets.delete(socket)));
        const secured = await secure(socket.setKeepAlive(true, KEEPALIVE_MS));
        secured.socket.ref = () => {
          this.holdProcess(this.#holdsProcess);
          return secured.socket;
        };
        return secured;
      };
      return connector;
    };
  }
}
