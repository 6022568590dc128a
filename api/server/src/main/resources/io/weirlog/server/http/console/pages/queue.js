// One queue: its jobs by state, its workers and its partitions.
// @ts-nocheck
import {Component, a, button, div, h, h1, h2, header, link, p, section, span} from '../js/dom.js';
import {serves, servesAppends} from '../js/api.js';
import {count, duration, number, plural, seconds} from '../js/format.js';
import {Live, perhapsMore} from '../js/live.js';
import {rightsTo} from '../js/rights.js';
import {table} from '../js/table.js';
import {COUNT, SECONDS, charts} from '../js/chart.js';
import {why} from '../js/findings.js';
import {figure} from './cluster.js';
import {Jobs} from './jobs.js';
import {deleteQueue, describe, kick, pause, resume, retry} from './queue-actions.js';
import {jobs, oldest} from './queues.js';
import {writeRecord} from './write-record.js';

/** The most that the broker reports. */
const WORKERS_MAX = 100;

const time = given => duration(seconds(given) ?? 0);

const settingsLine = settings => div({class: 'summary'},
  span(`Lease ${time(settings.lease)}`),
  span(plural(settings.max_attempts, 'attempt')),
  settings.max_crashes > 0 && span(`Crash limit ${count(settings.max_crashes)}`),
  span(`Backoff ${time(settings.backoff)} to ${time(settings.max_backoff)}`),
  span(settings.hold ? 'Holds its topics' : 'No hold'),
  settings.order_by_key && span('Ordered by key'));

const figures = ({figures: all = {}, idle_workers: idle}, settings, readsLetters) => div({class: 'figures'},
  figure('Delayed', all.delayed === undefined ? '–' : count(all.delayed), 'not due yet'),
  figure('Ready', count(all.ready), plural(idle, 'idle worker')),
  figure('Leased', count(all.leased), 'held by workers'),
  figure('Waiting', count(all.waiting), settings.order_by_key ? 'for a retry or a key' : 'for a retry'),
  figure('Done', count(all.done), 'in all'),
  settings.dead_topic
    ? figure('Dead letters', count(all.dead_letters), readsLetters && a({href: link('topics', settings.dead_topic)}, 'Read them'))
    : figure('Dead', count(all.dead), settings.dead_topic === undefined ? 'kept in a topic that you may not see' : 'not kept'));

const totalsLine = (all = {}) => {
  const reasons = Object.entries(all.gone_by ?? {}).filter(([, gone]) => number(gone) > 0)
    .map(([reason, gone]) => `${reason} ${count(gone)}`).join(', ');
  return all.put !== undefined && div({class: 'summary'},
    ...['put', 'repeated', 'kicked', 'dying', 'dead'].map(name => span(`${count(all[name])} ${name}`)),
    span(`${count(all.gone)} gone`, reasons && ` (${reasons})`),
    number(all.suspects) > 0 && span(plural(all.suspects, 'suspect')),
    number(all.deleted_letters) > 0 && span(`${plural(all.deleted_letters, 'dead letter')} deleted`),
    number(all.delayed_gone) > 0 && span(`${plural(all.delayed_gone, 'delayed job')} of deleted topics`));
};

const workerColumns = [
  {title: 'Client', cell: one => one.name || span({class: 'faint'}, 'unnamed')},
  {title: 'Leased', cell: one => count(one.leased), number: true},
];

const partitionColumns = (topics = []) => [
  {title: 'Topic', cell: one => a({href: link('topics', one.topic)}, one.topic)},
  {title: 'Partition', cell: one => one.partition ?? 0, number: true},
  topics.some(topic => topic.priority)
    && {title: 'Priority', cell: one => topics.find(topic => topic.topic === one.topic)?.priority ?? 0, number: true, wide: true},
  jobs('Ready', 'ready'),
  jobs('Leased', 'leased', true),
  jobs('Waiting', 'waiting', true),
  {title: 'Oldest job', cell: oldest, number: true},
];

class Queue extends Component {
  load = async () => {
    const {name} = this.props;
    const [found, may] = await Promise.all([describe(name), rightsTo('GROUP', [name])]);
    const topics = [found.settings.dead_topic, ...(found.summary.topics ?? []).map(one => one.topic)].filter(Boolean);
    const mayTopic = await rightsTo('TOPIC', topics);
    const targets = (found.summary.topics ?? []).map(one => one.topic).filter(topic => servesAppends() && mayTopic('WRITE', topic));
    return {...found, may, topics, targets, reads: topic => Boolean(topic) && mayTopic('READ', topic)};
  };

  action = (method, title, open) => serves(`QueueService/${method}`)
    && button({type: 'button', onClick: () => open(this.props.name)}, title);

  show = ({summary, settings, partitions = [], workers = [], may, topics, targets, reads}) => {
    const readsLetters = reads(settings.dead_topic);
    const {ready, leased, oldest_age: age} = summary.figures ?? {};
    const read = partitions.filter(one => !one.of_dead_topic || number(one.figures?.ready) + number(one.open_jobs) > 0);
    return div(
      summary.paused && p({class: 'notice warn'}, 'Paused: workers get no jobs.'),
      div({class: 'actions'},
        ...targets.map(topic => button({type: 'button', onClick: () => writeRecord(topic)},
          summary.topics.length > 1 ? `Put a job into ${topic}` : 'Put a job')),
        may('READ') && [
          summary.paused ? this.action('ControlQueue', 'Resume', resume) : this.action('ControlQueue', 'Pause', pause),
          this.action('ControlQueue', 'Retry now', retry),
          readsLetters && this.action('KickQueue', 'Kick dead jobs', kick)]),
      settingsLine(settings),
      figures(summary, settings, readsLetters),
      totalsLine(summary.figures),
      charts({queue: this.props.name},
        {title: 'Jobs', unit: COUNT,
          lines: [{name: 'ready', column: 'ready', now: number(ready)}, {name: 'leased', column: 'leased', now: number(leased)}]},
        {title: 'Age of the oldest job', unit: SECONDS, lines: [{name: '', column: 'oldest_seconds', now: seconds(age) ?? 0}]}),
      // A topic that was created again has other records at the same positions.
      h(Jobs, {key: [...new Set(partitions.map(one => one.topic_id))].join(),
        name: this.props.name, settings, topics, reads, figures: summary.figures ?? {}, controls: may('READ')}),
      section(h2('Partitions'),
        table({label: 'Partitions', rows: read, key: one => `${one.topic} ${one.partition}`,
          columns: partitionColumns(summary.topics)}),
        perhapsMore('TOPIC')),
      workers.length > 0 && section(h2(workers.length < WORKERS_MAX ? 'Busy workers' : `The ${WORKERS_MAX} busiest workers`),
        table({label: 'Busy workers', rows: workers, key: one => one.name, columns: workerColumns})));
  };

  render({name}) {
    return h(Live, {load: this.load, show: this.show, frame: (content, found) => div(
      header({class: 'title'}, h1(a({href: '#/queues'}, 'Queues'), ' / ', name),
        found?.may('DELETE') && this.action('DeleteQueue', 'Delete the queue', deleteQueue)),
      why('', 'queue', name),
      content)});
  }
}

export const queue = name => h(Queue, {name});
