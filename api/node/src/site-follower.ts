import { setTimeout as sleep } from 'node:timers/promises';
import { amended, failure, type WeirlogError } from './errors';
import type { ClientOptions } from './options';
import { type SiteReport, Sites } from './sites';
import { Condition, onAbort } from './waiting';

const TURN_MS = 500;
/** The addresses are asked in each turn for this long after a refusal, and otherwise in every tenth. */
const HURRY_MS = 60_000;
const TURNS_PER_SEARCH = 10;
/** The first calls wait this long for the other site, which may be the primary of a later term. */
const SURVEY_MS = 2000;
const RETRY_MS = 100;

/** A connection that sends no login. */
export interface Scout {
  probe(): Promise<SiteReport>;
  retire(): void;
}

interface Follower {
  scout(address: string): Scout;
  changed(sites: Sites, hasMoved: boolean): void;
}

export const isNotPrimary = ({ metadata }: WeirlogError) => 'not_primary' in metadata;

export const siteLeft = () => failure(
  'POLICY_VIOLATION', 'the client has moved to another site, which knows nothing of the earlier requests',
  { metadata: { not_primary: 'true' } });

/**
 * Carries out the decisions of {@link Sites}. Once the client has met a site of a pair, it keeps asking the other given
 * addresses, because a lost primary cannot report its successor.
 */
export class SiteFollower {
  /** Rises with each move. */
  site = 0;
  readonly #sites: Sites;
  readonly #searched = new Set<string>();
  readonly #surveyed = new Condition();
  #unanswered: string[] = [];
  #surveyUntil = 0;
  #hurryUntil = 0;

  constructor(
    private readonly given: readonly string[],
    private readonly options: Pick<ClientOptions, 'sameCluster' | 'rehearsal'>,
    private readonly life: AbortSignal,
    private readonly client: Follower,
  ) {
    this.#sites = new Sites(given);
  }

  meet(address: string, found: SiteReport): void {
    if (!this.#follows) return;
    const sites = this.#sites;
    const isFirst = !sites.own.cluster;
    const moves = sites.meet(address, found) === 'move';
    if (!sites.hasMetSite) return;
    if (moves) this.site++;
    this.client.changed(sites, moves);
    if (isFirst && sites.others.length > 0) {
      this.#unanswered = sites.others;
      this.#surveyUntil = performance.now() + SURVEY_MS;
    }
    this.#search();
  }

  /** Throws unless the address, which has just answered so, leads to the client's site. */
  async admit(address: string, found: SiteReport): Promise<void> {
    if (this.options.rehearsal && found.role !== 'REHEARSING') throw failure('UNREACHABLE', `${address} is not in a rehearsal`);
    const leftMs = this.#surveyUntil - performance.now();
    if (leftMs > 0) await this.#surveyed.wait(leftMs);
    const { hasMetSite, own } = this.#sites;
    if (hasMetSite && found.cluster !== own.cluster) throw failure('UNREACHABLE', `${address} is not the primary`);
  }

  /**
   * Throws if a login was refused by a site that the client should not use anyway. A refusal does not name its site, and
   * a former primary lacks the logins that were made since its loss.
   */
  async checkRefusal(address: string, connection: Scout): Promise<void> {
    const hasChoice = this.given.length > 1 && (this.#follows || this.options.rehearsal);
    if (!hasChoice || !this.given.includes(address)) return;
    const found = await connection.probe().catch(() => undefined);
    if (!found?.cluster) return;
    this.meet(address, found);
    await this.admit(address, found);
  }

  /** Returns whether the error is the refusal of a site that is no primary, and another site may take over. */
  awaitsPrimary(error: WeirlogError): boolean {
    if (!isNotPrimary(error) || !this.#follows || this.#sites.others.length === 0) return false;
    this.#hurryUntil = performance.now() + HURRY_MS;
    this.#search();
    return true;
  }

  /** Makes such a refusal transient. */
  advised(error: WeirlogError): WeirlogError {
    return this.awaitsPrimary(error) ? amended(error, { retryAfterMs: RETRY_MS }) : error;
  }

  get #follows(): boolean {
    return !(this.options.sameCluster || this.options.rehearsal || this.life.aborted);
  }

  #search(): void {
    for (const address of this.#sites.others.filter((one) => !this.#searched.has(one))) {
      this.#searched.add(address);
      void this.#keepAsking(address);
    }
  }

  async #keepAsking(address: string): Promise<void> {
    let scout: Scout | undefined;
    const hangUp = () => {
      scout?.retire();
      scout = undefined;
    };
    const forget = onAbort(this.life, hangUp);
    const isWanted = () => this.#follows && this.#sites.others.includes(address);
    while (isWanted()) {
      scout ??= this.client.scout(address);
      // A channel that has failed would refuse calls during gRPC's backoff.
      await scout.probe().then((found) => this.meet(address, found), hangUp);
      this.#noteAnswer(address);
      for (let turns = 0; isWanted() && turns < (performance.now() < this.#hurryUntil ? 1 : TURNS_PER_SEARCH); turns++) {
        await sleep(TURN_MS, undefined, { ref: false });
      }
    }
    forget();
    hangUp();
    this.#searched.delete(address);
  }

  #noteAnswer(address: string): void {
    const { others, elsewhere } = this.#sites;
    this.#unanswered = this.#unanswered.filter((one) => one !== address && others.includes(one));
    if (this.#unanswered.length > 0 && elsewhere.length === 0) return;
    this.#surveyUntil = 0;
    this.#surveyed.notify();
  }
}
