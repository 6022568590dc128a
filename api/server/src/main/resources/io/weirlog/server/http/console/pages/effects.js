// The figures and config values that several pages show.
import {code} from '../js/dom.js';
import {rpc} from '../js/api.js';
import {inUnits, number, plural} from '../js/format.js';

/** @typedef {{offsets?: string, size_bytes?: string, leaderless_partitions?: number, silent?: boolean}} Measure */

/** @type {(key: string, value: string) => unknown} */
export const withUnit = (key, value) => [code(value), inUnits({key, value}) && ` (${inUnits({key, value})})`];

/**
 * An exact match of the name comes first, so a page of one topic suffices.
 *
 * @param {string} name
 * @returns {Promise<Measure | undefined>} absent if the user sees no such topic
 */
export async function measureTopic(name) {
  const {topics: [first] = [], silent_brokers: silent} = await rpc('AdminService/MeasureTopics', {name_contains: name, page_size: 1});
  return first?.topic === name ? {...first, silent: Boolean(silent)} : undefined;
}

/** @param {Measure} measured */
export const storedRecords = ({offsets, leaderless_partitions: leaderless, silent}) =>
  (leaderless || silent ? 'at least ' : '') + plural(offsets, 'record');

/** @param {Record<string, string>} [figures] of a queue */
export const unfinishedJobs = (figures = {}) => number(figures.ready) + number(figures.leased) + number(figures.waiting);
