// The parts of plans that say what an action does to stored records and their readers.
import {code, div, p, span} from '../js/dom.js';
import {all, rpc} from '../js/api.js';
import {count, inUnits, number, plural} from '../js/format.js';
import {isSuperUser, userName} from '../js/rights.js';
import {table} from '../js/table.js';
import {measuredLags} from './lags.js';

/** @typedef {{queue: string, topics?: {topic: string}[], figures?: Record<string, string>}} Queue */
/** @typedef {{offsets?: string, size_bytes?: string, leaderless_partitions?: number, silent?: boolean}} Measure */

const READERS_SHOWN = 10;
const READERS_MAX = 500;
/** A number of milliseconds below this was probably meant as seconds, hours or days. */
const DOUBTFUL_MILLIS = 1000;
/** The keys whose small values delete records early. */
const KEEPING = /(retention|keep)\.ms$/;

/** @type {(key: string, value: string) => unknown} */
export const withUnit = (key, value) => [code(value), inUnits({key, value}) && ` (${inUnits({key, value})})`];

/** @type {(key: string, typed: string) => unknown} */
export const missingUnit = (key, typed) => KEEPING.test(key) && Number(typed) > 0 && Number(typed) < DOUBTFUL_MILLIS
  && p({class: 'notice bad'}, `${typed} means ${plural(typed, 'millisecond')}. For days, go back and enter ${typed}d.`);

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

/** @param {string} topic */
async function findReaders(topic) {
  const [{groups = [], incomplete}, {items, problems}] =
    await Promise.all([measuredLags({topic, max_groups: READERS_MAX}), all('QueueService/ListQueues', 'queues')]);
  const queues = /** @type {Queue[]} */ (items).filter(one => one.topics?.some(each => each.topic === topic));
  return {incomplete: incomplete || problems.length > 0, rows: [
    ...groups.map(one => ({name: `group ${one.group_id}`, left: plural(one.lag_records, 'unread record')})),
    ...queues.map(one => ({name: `queue ${one.queue}`, left: plural(unfinishedJobs(one.figures), 'unfinished job')}))]};
}

/**
 * Lists the groups and queues of a topic. It never fails, because the action may be the remedy for an outage.
 *
 * @param {string} topic
 * @param {string} effect what the action does to them
 */
export async function readers(topic, effect) {
  const {rows, incomplete} = await findReaders(topic).catch(() => ({rows: [], incomplete: true}));
  return div(
    p(effect),
    rows.length > 0 && table({label: 'Readers', rows: rows.slice(0, READERS_SHOWN), key: one => one.name, columns: [
      {title: 'Reader', cell: one => one.name},
      {title: 'Backlog', cell: one => one.left, number: true},
    ]}),
    p({class: 'faint'},
      rows.length > READERS_SHOWN && span(`There are ${count(rows.length - READERS_SHOWN)} more. `),
      rows.length === 0 && 'No group or queue is known to read this topic. ',
      incomplete ? 'Not all brokers have reported their readers.' : 'Groups appear as last measured.',
      userName() && !isSuperUser() && ' Those that you may not see are left out.'));
}
