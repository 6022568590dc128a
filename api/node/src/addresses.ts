import type { DescribeClusterResponse } from './contract';
import { failure, type WeirlogError } from './errors';
import type { ClientOptions } from './options';

/** How long requests avoid a failed broker. The others forward them meanwhile. */
const AVOID_MS = 30_000;

/** The configured id, which is empty after a move, and the random identity, which a starting broker may not know yet. */
export type ClusterName = Pick<DescribeClusterResponse, 'clusterId' | 'clusterIdentity'>;

/** The cluster's verdict on the brokers at an address. */
export type Standing = 'sound' | 'shunned' | 'fenced';

interface Listener {
  standing(address: string): Standing;
  followed(): void;
  warn(context: string, error: WeirlogError): void;
  forgot(address: string): void;
}

const isSame = (known: ClusterName, found: ClusterName) =>
  ['', found.clusterId].includes(known.clusterId) && ['', found.clusterIdentity].includes(known.clusterIdentity);

/**
 * Knows which addresses lead to the client's cluster. The given addresses define that cluster.
 *
 * | Another cluster answers at | The client |
 * |---|---|
 * | a learned address | avoids the address, and warns once |
 * | a given address | follows it with a warning, and forgets what it has learned |
 * | a given address, with `sameCluster` | reports `CLUSTER_MISMATCH` |
 */
export class Addresses {
  /** Counts the changes of the cluster. */
  generation = 0;
  #cluster?: ClusterName;
  #elsewhere: string[] = [];
  #learned: string[] = [];
  #known = new Map<string, { failedAt: number; foreign: boolean }>();

  constructor(
    private readonly given: string[],
    private readonly options: Pick<ClientOptions, 'bootstrapOnly' | 'sameCluster'>,
    private readonly listener: Listener,
  ) {
    this.#keep([]);
  }

  get cluster(): ClusterName | undefined {
    return this.#cluster;
  }

  get count(): number {
    return this.#known.size;
  }

  isGiven(address: string): boolean {
    return this.given.includes(address);
  }

  /** Returns the known addresses, and the advertised ones unless they are forbidden. */
  allowed(advertised: string[]): string[] {
    return [...new Set([...this.#known.keys(), ...(this.options.bootstrapOnly ? [] : advertised.filter(Boolean))])];
  }

  isUsable(address: string, now: number): boolean {
    return !this.#failedLately(address, now) && this.listener.standing(address) !== 'fenced';
  }

  /** Returns the preferred address if it is usable. Otherwise the best standing decides, and then the oldest failure. */
  choose(prefer: string, now: number): string {
    if (this.isUsable(prefer, now)) return prefer;
    return [...this.#known]
      .filter(([address, { foreign }]) => !foreign || this.isUsable(address, now))
      .map(([address, { failedAt }]) => ({ address, failedAt, rank: this.#rank(address, now) }))
      .reduce((best, next) => ((next.rank - best.rank || next.failedAt - best.failedAt) < 0 ? next : best)).address;
  }

  /** Returns the next usable address in turn, which is this one if there is no other. */
  after(address: string, now: number): string {
    const usable = [...this.#known.keys()].filter((one) => this.isUsable(one, now));
    return usable[(usable.indexOf(address) + 1) % usable.length] ?? address;
  }

  failed(address: string, now: number): void {
    const state = this.#known.get(address);
    if (state) state.failedAt = now;
  }

  recovered(address: string): void {
    this.failed(address, -Infinity);
  }

  /** Returns the cluster that must answer at this address, unless any may. */
  expectedAt(address: string): ClusterName | undefined {
    return this.options.sameCluster || !this.isGiven(address) ? this.#cluster : undefined;
  }

  /** Takes the description that came from this address. Throws if it is that of a wrong cluster. */
  learn(address: string, { clusterId, clusterIdentity, brokers }: DescribeClusterResponse): void {
    const found = { clusterId, clusterIdentity };
    if (this.#cluster && !isSame(this.#cluster, found)) {
      if (this.expectedAt(address)) throw this.mismatch(address);
      this.#follow(address, found);
    }
    if (this.isGiven(address)) this.#cluster = found;
    if (!this.options.bootstrapOnly) this.#keep(brokers.map((broker) => broker.address).filter(Boolean));
    const state = this.#known.get(address);
    if (state) state.foreign = false;
  }

  /** Leaves out the given addresses that lead to the other site. */
  avoidSite(addresses: string[]): void {
    this.#elsewhere = addresses.length < this.given.length ? addresses : [];
    this.#keep(this.#learned);
  }

  /** Starts over with the pair's other site. */
  moveTo(clusterIdentity: string): void {
    this.generation++;
    this.#cluster = { clusterId: '', clusterIdentity };
    this.#learned = [];
    this.#known.clear();
  }

  /** Notes that another cluster answers at this address, and returns the attempt's error. */
  mismatch(address: string): WeirlogError {
    const message = `${address} leads to another cluster`;
    if (this.isGiven(address)) {
      return this.options.sameCluster
        ? failure('CLUSTER_MISMATCH', `${message} than before, which sameCluster forbids`)
        : failure('CLUSTER_MISMATCH', `${message} than before`, { retryAfterMs: 0 });
    }
    const state = this.#known.get(address);
    if (state && !state.foreign) {
      state.foreign = true;
      const warning = failure('CLUSTER_MISMATCH', `${message}: if that lasts, set bootstrapOnly`);
      this.listener.warn('the client avoids an advertised address', warning);
    }
    return failure('UNREACHABLE', `the advertised address ${message}`);
  }

  #failedLately(address: string, now: number): boolean {
    return (this.#known.get(address)?.failedAt ?? Infinity) >= now - AVOID_MS;
  }

  #rank(address: string, now: number): number {
    const standing = this.listener.standing(address);
    if (standing === 'fenced') return 3;
    return this.#failedLately(address, now) ? 2 : Number(standing === 'shunned');
  }

  #follow(address: string, { clusterId }: ClusterName): void {
    const warning = failure('CLUSTER_MISMATCH', `${address} now leads to a new cluster, '${clusterId}'`);
    this.listener.warn('the client changes its cluster, since sameCluster is not set', warning);
    this.generation++;
    this.listener.followed();
    this.#keep([]);
    for (const other of this.given) {
      if (other !== address) this.listener.forgot(other);
    }
  }

  #keep(learned: string[]): void {
    const before = this.#known;
    this.#learned = learned;
    this.#known = new Map([...this.given.filter((address) => !this.#elsewhere.includes(address)), ...learned]
      .map((address) => [address, before.get(address) ?? { failedAt: -Infinity, foreign: false }]));
    for (const address of before.keys()) {
      if (!this.#known.has(address)) this.listener.forgot(address);
    }
  }
}
