import { isDeepStrictEqual } from 'node:util';
import type { BrokerStanding, WatchBrokersResponse } from './contract';

/** What a client knows of the brokers at the other end of a connection. */
export interface Peers {
  readonly address: string;
  /** The brokers that have answered. */
  readonly seen: ReadonlySet<number>;
}

/** The cluster's judgement of its brokers. It follows from the last message of each open watch, and from nothing else. */
export class Verdict {
  readonly brokers: readonly BrokerStanding[];
  /** The cluster has replaced these brokers, so their calls end. */
  readonly fenced: ReadonlySet<number>;
  /** These brokers are demoted or cut off. They serve what they lead, but should not relay. */
  readonly shunned: ReadonlySet<number>;
  /** These brokers are in service, and in another rack than the sender of the first message. */
  readonly far: ReadonlySet<number>;
  readonly #byAddress = new Map<string, number[]>();

  constructor(messages: readonly WatchBrokersResponse[] = []) {
    const current = messages.filter(({ cutOff }) => !cutOff).sort((a, b) => b.metadataIndex - a.metadataIndex);
    const fencedIn = (message?: WatchBrokersResponse) =>
      (message?.brokers ?? []).filter(({ fenced }) => fenced).map(({ brokerId }) => brokerId);
    const [newest, other] = [current.at(0), current.at(1)];
    // A broker's word about itself ends nothing, so a client that reaches a single broker never leaves it.
    this.fenced = new Set(fencedIn(newest).filter((id) => id !== newest?.brokerId || fencedIn(other).includes(id)));
    const shunned = new Set([
      ...current.flatMap(({ brokers }) => brokers.filter(({ demoted }) => demoted)),
      ...messages.filter(({ cutOff }) => cutOff),
    ].map(({ brokerId }) => brokerId));
    // Only a sound broker that answers proves that the client has a better choice.
    const hasChoice = messages.some(({ brokerId }) => !this.fenced.has(brokerId) && !shunned.has(brokerId));
    this.shunned = hasChoice ? shunned : new Set();
    this.brokers = (newest ?? messages.at(0))?.brokers ?? [];
    const racked = messages.flatMap(({ brokers }) => brokers).filter(({ rack }) => rack);
    const home = racked.find(({ brokerId }) => brokerId === messages[0].brokerId);
    this.far = new Set(racked.filter(({ rack, fenced }) => home && rack !== home.rack && !fenced).map(({ brokerId }) => brokerId));
    for (const { brokerId, address } of this.brokers) this.#byAddress.set(address, [...this.at(address), brokerId]);
  }

  /** Returns the brokers that advertise an address. */
  at(address: string): readonly number[] {
    return this.#byAddress.get(address) ?? [];
  }

  /** Returns whether a broker was fenced or has changed otherwise, so that an address may now lead elsewhere. */
  isNewsAfter(before: Verdict): boolean {
    const known = before.brokers.length > 0 && this.brokers.length > 0;
    return [...this.fenced].some((id) => !before.fenced.has(id)) || (known && !isDeepStrictEqual(before.brokers, this.brokers));
  }

  isSound(id: number): boolean {
    return !this.fenced.has(id) && !this.shunned.has(id);
  }

  /** Returns whether there are brokers, and none of them is sound. */
  avoids(ids: Iterable<number>): boolean {
    const all = [...ids];
    return all.length > 0 && !all.some((id) => this.isSound(id));
  }

  isFencedAt(address: string): boolean {
    const ids = this.at(address);
    return ids.length > 0 && ids.every((id) => this.fenced.has(id));
  }

  /** Returns whether a connection leads to a fenced broker. `perhaps` means that it may also lead to others. */
  leads({ address, seen }: Peers, id: number): 'surely' | 'perhaps' | undefined {
    if (seen.has(id)) return seen.size === 1 ? 'surely' : 'perhaps';
    if (seen.size > 0) return undefined;
    const ids = this.at(address);
    if (ids.includes(id) && this.isFencedAt(address)) return 'surely';
    return ids.length === 0 || ids.includes(id) ? 'perhaps' : undefined;
  }
}
