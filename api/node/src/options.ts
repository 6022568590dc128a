import { failure, type WeirlogError } from './errors';

/** The contents of PEM files, or the sources from which each new connection takes them. */
export interface TlsOptions {
  /** The authorities to trust. Default: those of Node.js. */
  ca?: string | Buffer;
  /** The client's certificate and key, for brokers that ask for one. */
  cert?: string | Buffer;
  key?: string | Buffer;
  /** Paths in place of `ca`, `cert` and `key`. */
  caFile?: string;
  certFile?: string;
  keyFile?: string;
  /** Returns the current contents, which override the other options. Its failures are retried. */
  load?: () => TlsContents | Promise<TlsContents>;
}

export type TlsContents = Pick<TlsOptions, 'ca' | 'cert' | 'key'>;

export interface ClientOptions {
  /** A name for the brokers' logs and quotas, in printable ASCII. Default: `weirlog-node`. */
  clientId?: string;
  /** How long a call may take with all its retries, and how long a consumer looks for a broker. Default: 30 s. */
  timeoutMs?: number;
  /** How often producers and consumers look for new partitions. Default: 1 min. */
  metadataMaxAgeMs?: number;
  /** Connects only to the given addresses, as a tunnel or a load balancer needs. Their brokers forward. */
  bootstrapOnly?: boolean;
  /** Reports `CLUSTER_MISMATCH` if a given address leads to a new cluster, and follows no switch. */
  sameCluster?: boolean;
  /** Uses only a standby that is in a rehearsal, whose end discards all that was written. */
  rehearsal?: boolean;
  /** Creates spans, and carries their context in the records' headers. It needs `@opentelemetry/api`. */
  tracing?: boolean;
  /** With `tracing`, lets the global propagator store the caller's baggage in the records too. Default: false. */
  traceBaggage?: boolean;
  tls?: boolean | TlsOptions;
  /** A token, or a function that returns the current one. The function is called for each call or stream, and retried. */
  token?: string | (() => string | Promise<string>);
  user?: string;
  password?: string;
  /** Receives non-fatal errors, such as a failed automatic commit. Default: prints to standard error. */
  onWarning?: (warning: WeirlogError) => void;
}

export function demand(condition: unknown, message: string): asserts condition {
  if (!condition) throw failure('INVALID_REQUEST', message);
}

/** Validates an optional number. The default maximum is that of timers and of 32-bit fields. */
export function whole<T extends number | undefined>(name: string, value: T, min = 0, max = 2 ** 31 - 1): T {
  if (value === undefined || (Number.isInteger(value) && value >= min && value <= max)) return value;
  throw failure('INVALID_REQUEST', `${name} must be a whole number from ${min} to ${max}, not ${String(value)}`);
}

/** Validates an optional offset or time. */
export const long = <T extends number | undefined>(name: string, value: T) =>
  whole(name, value, 0, Number.MAX_SAFE_INTEGER);

/** Rejects the rest of destructured options, because a misspelt one would be ignored silently. */
export function noOthers(rest: object): void {
  const names = Object.keys(rest);
  demand(names.length === 0, `unknown option: ${names.join(', ')}`);
}

/** Returns each address as `host:port`. A string may list several, and the port defaults to 7171. */
export function parseAddresses(addresses: string | readonly string[]): string[] {
  // A missing environment variable must not become the host `undefined`.
  const entries = String(addresses ?? '').split(',').map((text) => text.trim()).filter(Boolean);
  return (entries.length ? entries : ['']).map((address) => {
    // A number alone is a port without its host.
    const [, host, port = '7171'] = /^(?!\d+$)([\w.-]+|\[[\da-f:.]+\])(?::(\d+))?$/i.exec(address) ?? [];
    demand(host, `'${address}' is not an address such as localhost:7171`);
    whole('a port', Number(port), 1, 65535);
    return `${host}:${port}`;
  });
}
