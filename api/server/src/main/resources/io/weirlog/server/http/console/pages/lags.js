// The groups that are behind, and those that read a topic, as the brokers last measured them.
import {a, div, h, h2, header, link, p, section, span} from '../js/dom.js';
import {rpc} from '../js/api.js';
import {count, duration, seconds} from '../js/format.js';
import {Live, none, nothing, perhapsMore} from '../js/live.js';
import {table} from '../js/table.js';

/** @typedef {{group_id: string, topic: string, members?: number, lag_records?: string, lag_age?: string}} Measured */
/** @typedef {{groups?: Measured[], incomplete?: boolean}} Lags */

/** A working consumer is some seconds behind between its commits. */
export const BEHIND_SECONDS = 60;
const FAR_BEHIND_SECONDS = 900;
const FIRST_PAGE_GROUPS = 5;
const GROUPS_MAX = 10000;

/** @param {number} age in seconds */
export const lagClass = age => age >= FAR_BEHIND_SECONDS ? 'tag bad' : age >= BEHIND_SECONDS ? 'tag warn' : '';

/** @param {number} [age] in seconds */
export const behindBy = age => age === undefined ? '–' : span({class: lagClass(age)}, duration(age));

/** @type {(request?: {topic?: string, max_groups?: number}) => Promise<Lags>} */
export const measuredLags = request => rpc('ClusterService/ListGroupLags', {max_groups: GROUPS_MAX, ...request});

/** @type {(label: string, rows: Measured[], withTopic: boolean) => unknown} */
const lagTable = (label, rows, withTopic) => table({label, rows, key: one => one.group_id, columns: [
  {title: 'Group', cell: one => a({href: link('groups', one.group_id)}, one.group_id)},
  withTopic && {title: 'Furthest behind in', wide: true, cell: one => a({href: link('topics', one.topic, 'consumers')}, one.topic)},
  {title: 'Members', number: true, wide: true, cell: one => one.members ? count(one.members) : span({class: 'faint'}, 'none')},
  {title: 'Lag', number: true, cell: one => count(one.lag_records)},
  {title: 'Behind by', number: true, cell: one => behindBy(seconds(one.lag_age))},
]});

/** @param {Lags} lags */
function behind({groups = []}) {
  const rows = groups.filter(one => (seconds(one.lag_age) ?? 0) >= BEHIND_SECONDS);
  return rows.length > 0 && section({class: 'close'},
    header({class: 'title'}, h2('Groups that are behind'),
      rows.length > FIRST_PAGE_GROUPS && a({href: link('groups')}, `All ${count(rows.length)}`)),
    lagTable('Groups that are behind', rows.slice(0, FIRST_PAGE_GROUPS), true));
}

export const groupsBehind = () => h(Live, {load: measuredLags, every: 10, quiet: true, show: behind});

/** @param {string} topic */
export const consumers = topic => h(Live, {key: 'consumers', load: () => measuredLags({topic}),
  show: (/** @type {Lags} */ {groups = [], incomplete}) => div(
    groups.length > 0 ? [lagTable('Consumers', groups, false), perhapsMore('GROUP')]
      : none('groups of this topic', ['GROUP'],
        nothing('No group is known to read this topic.', span('A new group appears after the brokers’ next measurement.'))),
    groups.length === GROUPS_MAX && p({class: 'faint'}, `These are the ${count(GROUPS_MAX)} that are furthest behind. `,
      a({href: link('groups')}, 'All groups')),
    incomplete && p({class: 'faint'}, 'Groups may be missing: a broker has not measured all of its own. See metrics.group.lag.'))});
