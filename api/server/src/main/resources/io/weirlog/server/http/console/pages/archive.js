// Shows each topic's archived size and upload lag.
import {a, div, h, h2, link, p, section, span} from '../js/dom.js';
import {rpc} from '../js/api.js';
import {bytes, duration, number, plural, seconds} from '../js/format.js';
import {Live} from '../js/live.js';
import {table} from '../js/table.js';

/**
 * @typedef {{topic: string, partition_count: number, reported_partitions?: number, overdue_partitions?: number,
 *   size_bytes?: string, lag_bytes?: string, lag?: string, problem?: string, losses?: {problem: string}[],
 *   verification_age?: string, verification_problem?: string}} Topic
 * @typedef {{folder?: string, brokers?: {url?: string}[], topics?: Topic[], omitted_topics?: number,
 *   at_risk_records?: string, at_risk_delayed_jobs?: string, at_risk_unknown_partitions?: number,
 *   unarchived_topics?: number}} Archive
 */

const PAGE = 20;

/** @type {(topic: Topic) => unknown} */
const state = topic => topic.losses?.[0] ? span({class: 'tag bad', title: topic.losses[0].problem}, 'records lost')
  : topic.verification_problem ? span({class: 'tag warn', title: topic.verification_problem}, 'unverified')
  : topic.problem ? span({class: 'tag bad', title: topic.problem}, 'failing')
  : topic.overdue_partitions ? span({class: 'tag warn'}, 'overdue')
    : number(topic.reported_partitions) < topic.partition_count ? span({class: 'tag warn'}, 'unknown')
      : span({class: 'tag good'}, 'ok');

/** @type {(answer: Archive) => string} */
const risk = ({at_risk_records: records, at_risk_delayed_jobs: delayed, at_risk_unknown_partitions: unknown,
  unarchived_topics: unarchived}) =>
  (unarchived ? `a restore would lack all records of ${plural(unarchived, 'topic')} without a backup, and of the others`
    : 'a restore would lack')
  + ` at most ${plural(number(records), 'record')}`
  + (number(delayed) > 0 ? `, including ${plural(number(delayed), 'delayed job')}` : '')
  + (unknown ? `, and an unknown number in ${plural(unknown, 'partition')}` : '');

/** @type {(answer: Archive) => unknown} */
const overview = ({folder, brokers = [], topics = [], omitted_topics: omitted = 0, ...rest}) => folder && section(
  h2('Archive'),
  div({class: 'summary'}, span(brokers.find(one => one.url)?.url), span(`folder ${folder}`),
    span(plural(topics.length + omitted, 'archived topic')),
    rest.unarchived_topics ? span({class: 'tag warn'}, `${plural(rest.unarchived_topics, 'topic')} without a backup`) : null,
    rest.at_risk_records && span(risk(rest))),
  topics.length > 0 && table({
    label: 'Archive', rows: topics, size: PAGE, key: one => one.topic,
    columns: [
      {title: 'Topic', cell: one => a({href: link('topics', one.topic)}, one.topic)},
      {title: 'State', cell: state},
      {title: 'Archived', cell: one => bytes(one.size_bytes), number: true},
      {title: 'Waiting', cell: one => bytes(one.lag_bytes), number: true, wide: true},
      {title: 'For', cell: one => duration(seconds(one.lag) ?? 0), number: true, wide: true},
      {title: 'Verified', cell: one => one.verification_age && `${duration(seconds(one.verification_age) ?? 0)} ago`,
        number: true, wide: true},
    ],
  }),
  omitted > 0 && p({class: 'faint'}, `The list lacks the ${plural(omitted, 'topic')} with the least lag.`));

/** Without an archive there is no section, and no second request. */
export function archive() {
  let absent = false;
  const load = async () => absent ? {} : rpc('ClusterService/DescribeArchive').then(answer => {
    absent = !answer.folder;
    return answer;
  }, () => ({}));
  return h(Live, {load, every: 10, quiet: true, show: overview});
}
