/** What the headers of a response say. The role is empty for a cluster that was never part of a pair. */
export interface SiteReport {
  readonly cluster: string;
  readonly role: string;
  readonly term: number;
  readonly pair: string;
}

/** After a `move`, all ids and numbers from brokers are void. The client may `follow` a cluster that has replaced its own. */
export type Step = 'stay' | 'move' | 'follow';

/** Takes the headers `weirlog-cluster-identity` and `weirlog-site`. */
export function toReport(cluster = '', site = ''): SiteReport {
  const [, role = '', term = '0', pair = ''] = /^(\w+)\/(\d+)\/([^/]*)/.exec(site) ?? [];
  return { cluster, role, term: Number(term), pair };
}

const isPrimary = ({ role }: SiteReport) => role === '' || role === 'PRIMARY';

/** A demoted cluster without a pair has no primary yet, so any may take over from it. */
const isPaired = (known: SiteReport, found: SiteReport) =>
  (known.role !== '' && ['', found.pair, found.cluster].includes(known.pair)) || known.cluster === found.pair;

/**
 * Decides which site of a pair the client uses. It does no I/O. `sites.json` of the conformance kit has the histories
 * that all libraries follow.
 *
 * | At a given address answers | The client |
 * |---|---|
 * | the pair's primary, in a later term | moves there |
 * | the pair's primary, in the term of the client's site, which is no primary | moves there |
 * | any other state of the other site | stays |
 * | an unrelated cluster | follows it, unless either is part of a pair and another site may exist |
 */
export class Sites {
  own = toReport();
  hasMetSite = false;
  /** The cluster that has last answered at each given address. */
  readonly #clusters = new Map<string, string>();

  constructor(private readonly given: readonly string[]) {}

  /** The given addresses that lead to another cluster, or have not answered yet. */
  get others(): string[] {
    return this.given.filter((address) => this.#clusters.get(address) !== this.own.cluster);
  }

  /** The given addresses that are known to lead to another cluster. */
  get elsewhere(): string[] {
    return this.others.filter((address) => this.#clusters.has(address));
  }

  meet(address: string, found: SiteReport): Step {
    const isGiven = this.given.includes(address);
    if (!found.cluster || !(isGiven || found.cluster === this.own.cluster)) return 'stay';
    const known = this.own.cluster ? this.own : found;
    const step = this.#step(known, found);
    this.hasMetSite ||= found.role !== '';
    if (step !== 'stay' || (found.cluster === known.cluster && found.term >= known.term)) this.own = found;
    if (step === 'follow') this.#clusters.clear();
    if (isGiven) this.#clusters.set(address, found.cluster);
    return step;
  }

  #step(known: SiteReport, found: SiteReport): Step {
    const isLater = isPrimary(found) && found.term > known.term;
    // The other site may have been the primary meanwhile, and this one may have copied its topics anew.
    if (found.cluster === known.cluster) return isLater && known.role && this.others.length > 0 ? 'move' : 'stay';
    if (isPaired(known, found)) {
      return isLater || (isPrimary(found) && found.term === known.term && !isPrimary(known)) ? 'move' : 'stay';
    }
    return (known.role || !isPrimary(found)) && this.others.length > 0 ? 'stay' : 'follow';
  }
}
