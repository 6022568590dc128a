import type { Addresses, Standing } from './addresses';
import { BrokerWatch } from './broker-watch';
import { Connection, type Owner } from './connection';
import type { ClientOptions } from './options';
import type { Scout, SiteFollower } from './site-follower';
import type { Verdict } from './verdict';

/**
 * Keeps one connection in use for each address, and applies the cluster's verdict to all of them.
 *
 * | A broker becomes | Its calls and streams | New calls |
 * |---|---|---|
 * | fenced | end as if it had been killed | go there only if no other address is known |
 * | shunned | move to a sound broker, if that can serve them | go there for what it leads |
 */
export class Connections {
  readonly #inUse = new Map<string, Connection>();
  /** These include the spare connections of watches, and the retired ones that still have calls. */
  readonly #open = new Set<Connection>();
  readonly #watch: BrokerWatch;
  readonly #owner: Owner;

  constructor(options: ClientOptions, life: AbortSignal, private readonly addresses: Addresses, sites: SiteFollower) {
    this.#watch = new BrokerWatch({
      addresses: (advertised) => addresses.allowed(advertised),
      inUse: () => [...this.#inUse.values()].filter(({ isLost }) => !isLost).sort((a, b) => a.oldestCallAt - b.oldestCallAt || 0),
      oldestCallAt: () => Math.min(...[...this.#open].map(({ oldestCallAt }) => oldestCallAt)),
      openSpare: (address) => this.#create(address),
      judged: (before, byMessage) => this.#apply(before, byMessage),
    });
    const callBegan = () => this.#watch.callBegan();
    this.#owner = { options, life, addresses, sites, callBegan, closed: (connection) => this.#open.delete(connection) };
  }

  get(address: string): Connection {
    this.#owner.life.throwIfAborted();
    const current = this.#inUse.get(address);
    const works = current !== undefined && !current.isLost;
    // A new connection through a balancer might reach the same broker again.
    const spare = works && !this.#watch.verdict.avoids(current.seen) ? undefined : this.#spareAt(address);
    if (works && !spare) return current;
    current?.retire();
    const connection = spare ?? this.#create(address, current);
    connection.isSpare = false;
    this.#inUse.set(address, connection);
    return connection;
  }

  standing(address: string): Standing {
    const { verdict } = this.#watch;
    if (verdict.isFencedAt(address)) return 'fenced';
    const avoided = verdict.avoids(verdict.at(address)) || verdict.avoids(this.#inUse.get(address)?.seen ?? []);
    return avoided && !this.#spareAt(address) ? 'shunned' : 'sound';
  }

  /** Sends the next requests elsewhere. The failure of an older connection says nothing about the one in use. */
  failed(connection: Connection): void {
    if (this.#inUse.get(connection.address) !== connection) return;
    this.addresses.failed(connection.address, performance.now());
    this.retire(connection.address);
  }

  retire(address: string): void {
    this.#inUse.get(address)?.retire();
    this.#inUse.delete(address);
  }

  /** Forgets the verdict, which was that of another cluster. */
  clusterChanged(): void {
    this.#watch.reset();
  }

  /** Gives up all connections, because the client has moved to another site. */
  leaveSite(): void {
    this.#watch.reset();
    this.#inUse.clear();
    for (const connection of [...this.#open]) connection.leaveSite();
  }

  scout(address: string): Scout {
    return new Connection(address, this.#owner);
  }

  close(): void {
    this.#watch.close();
    for (const address of this.#inUse.keys()) this.retire(address);
  }

  #create(address: string, predecessor?: Connection): Connection {
    const connection = new Connection(address, this.#owner, predecessor);
    this.#open.add(connection);
    return connection;
  }

  #spareAt(address: string): Connection | undefined {
    return this.#watch.sound.find((one) => one.isSpare && one.address === address && !one.isLost);
  }

  #apply(before: Verdict, byMessage: boolean): void {
    const { verdict } = this.#watch;
    for (const { brokerId, address, fenced } of verdict.brokers) {
      if (verdict.fenced.has(brokerId) && !before.fenced.has(brokerId)) this.#leave(brokerId);
      if (byMessage && !fenced && before.fenced.has(brokerId)) this.addresses.recovered(address);
    }
    for (const connection of [...this.#open]) connection.moveCalls(verdict);
  }

  #leave(id: number): void {
    const reached = new Set(this.#watch.sound.map(({ address }) => address));
    for (const connection of [...this.#open]) {
      const leads = this.#watch.verdict.leads(connection, id);
      if (!leads) continue;
      if (!reached.has(connection.address)) this.failed(connection);
      else if (this.#inUse.get(connection.address) === connection) this.#inUse.delete(connection.address);
      connection.cut(id, leads === 'surely');
    }
  }
}
