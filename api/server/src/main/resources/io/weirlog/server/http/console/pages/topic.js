// One topic: its records, partitions and configs.
// @ts-nocheck
import {Component, a, button, code, div, h, h1, header, link, nav, p, span} from '../js/dom.js';
import {rpc, serves, servesAppends, servesRecords} from '../js/api.js';
import {bytes, bytesRate, count, number, plural, rate} from '../js/format.js';
import {trafficChart} from '../js/chart.js';
import {query} from '../js/route.js';
import {tell, why} from '../js/findings.js';
import {Live} from '../js/live.js';
import {offers, rightsTo} from '../js/rights.js';
import {finder, pager, table} from '../js/table.js';
import {addPartitions, alterConfig, deleteTopic} from './topic-actions.js';
import {restoreLeaders, spread} from './leaders.js';
import {consumers} from './lags.js';
import {Records} from './records.js';
import {withUnit} from './settings.js';
import {troubles} from './topics.js';
import {writeRecord} from './write-record.js';

const PAGE = 100;

const TABS = {records: 'Records', consumers: 'Consumers', traffic: 'Traffic', partitions: 'Partitions', configs: 'Configs'};

/** The broker refuses to write, grow or delete its own topics for a client. */
const isInternal = ({name}) => /^__(offsets|transactions|queues|delayed|schemas)$/.test(name);

/** An exact match of the name comes first, so a page of one topic suffices. */
const measure = name => async () => {
  const {topics: [first] = [], silent_brokers: silent} = await rpc('AdminService/MeasureTopics', {name_contains: name, page_size: 1});
  return first?.topic === name ? {...first, silent: Boolean(silent)} : {};
};

const figures = measured => div({class: 'summary'},
  !measured.leaderless_partitions
    && span({title: 'Counted in offsets: compaction and transactions leave fewer records.'}, plural(measured.offsets, 'record')),
  span(bytes(measured.size_bytes)),
  span(!measured.bytes_written_per_second ? 'no writes'
    : ['written ', rate(measured.records_written_per_second), ', ', bytesRate(measured.bytes_written_per_second)]),
  span(measured.bytes_read_per_second ? ['read ', bytesRate(measured.bytes_read_per_second)] : 'no reads'), ...troubles(measured));

/** Loads one page of a topic's partitions with their start and end offsets. */
async function partitions(topic, skip) {
  const {partitions: shown, offset_gaps: gaps = ''} =
    (await rpc('AdminService/DescribeTopic', {name: topic, skip_partitions: skip, max_partitions: PAGE})).topic;
  const ask = async position => {
    const asked = shown.map(one => ({topic, partition: one.partition, position}));
    const listed = await rpc('ConsumerService/ListOffsets', {partitions: asked, isolation: 'ISOLATION_READ_UNCOMMITTED'});
    return new Map((listed.offsets ?? []).map(one => [one.partition ?? 0, one.offset]));
  };
  const [starts, ends] = await Promise.all([ask({earliest: {}}), ask({latest: {}})]);
  return shown.map(one => ({...one, gaps, start: starts.get(one.partition ?? 0), end: ends.get(one.partition ?? 0)}));
}

/** Counts a partition's offsets, without those that failovers have skipped. */
const offsets = ({partition = 0, start, end, gaps}) => gaps.split(',').map(gap => gap.split('/').map(Number))
  .filter(([partitions, boundary]) => partition < partitions && number(start) < boundary && boundary <= number(end))
  .reduce((left, [, , size]) => Math.max(0, left - size), number(end) - number(start));

const replicas = one => span(...(one.replicas ?? []).map((id, i) => [i > 0 && ', ',
  (one.in_sync_replicas ?? []).includes(id) ? String(id) : span({class: 'tag warn', title: 'not in sync'}, String(id), span({class: 'hidden'}, ' not in sync'))]));

const partitionColumns = topic => [
  {title: 'Partition', cell: ({partition: number = 0}) => button({type: 'button', class: 'plain', 'aria-label': `Explain partition ${number}`,
    onClick: () => tell(`${topic}-${number}`, ['partition', topic, number], ['append', topic, number])}, String(number))},
  {title: 'Leader', cell: one => one.leader ? one.leader.broker_id ?? 0 : span({class: 'tag bad'}, 'none')},
  {title: 'Replicas', cell: replicas},
  {title: 'Moving to', cell: one => (one.adding_replicas ?? []).join(', '), wide: true},
  {title: 'First offset', cell: one => one.start === undefined ? '–' : count(one.start), number: true, wide: true},
  {title: 'End', cell: one => one.end === undefined ? '–' : count(one.end), number: true},
  {title: 'Offsets', cell: one => one.end === undefined ? '–' : count(offsets(one)), number: true, wide: true},
];

class Partitions extends Component {
  state = {skip: 0, typed: ''};

  render({topic}, {skip, typed}) {
    const total = topic.partition_count;
    const goTo = text => this.setState({typed: text, skip: Math.min(total - 1, Number(text.replace(/\D/g, '')))});
    return div(
      div({class: 'actions'},
        offers('AdminService/ElectLeaders', 'ALTER')
          && button({type: 'button', onClick: () => restoreLeaders(topic)}, 'Move leaders back'),
        offers('AdminService/AlterReassignments', 'ALTER')
          && button({type: 'button', onClick: () => spread(topic.name)}, 'Spread replicas'),
        serves('AdminService/CreatePartitions') && topic.may('ALTER') && !isInternal(topic)
          && button({type: 'button', onClick: () => addPartitions(topic)}, 'Add partitions')),
      total > PAGE && finder(typed, goTo, 'Go to a partition'),
      h(Live, {about: `${skip}/${total}`, load: () => partitions(topic.name, skip), every: 10, show: rows =>
        table({label: 'Partitions', rows, key: one => one.partition, columns: partitionColumns(topic.name)})}),
      pager({skip, size: PAGE, total, onSkip: next => this.setState({skip: next})}));
  }
}

/** People look for these more than for all others. */
const USUAL = ['retention.ms', 'retention.bytes', 'cleanup.policy', 'min.insync.replicas'];

const byInterest = (one, other) =>
  Boolean(other.overridden) - Boolean(one.overridden) || USUAL.includes(other.key) - USUAL.includes(one.key);

const configTable = topic => ({configs = []}) => {
  if (!topic.configs) {
    return p({class: 'faint'}, 'The configs are hidden: they need the right to describe configs.');
  }
  const known = new Map(configs.map(one => [one.key, one]));
  return table({
    label: 'Configs', key: one => one.key, rows: topic.configs.toSorted(byInterest), find: 'Find a config',
    mark: one => one.overridden ? 'marked' : '',
    columns: [
      {title: 'Config', class: 'key', cell: one => serves('AdminService/AlterTopic') && topic.may('ALTER_CONFIGS')
        ? button({type: 'button', class: 'plain', onClick: () => alterConfig(topic.name, one, known.get(one.key))}, one.key)
        : one.key},
      {title: 'Value', cell: one => [withUnit(one.key, one.value), !one.overridden && span({class: 'faint'}, ' default')]},
      {title: 'Meaning', cell: one => known.get(one.key)?.description ?? '', wide: true, class: 'text'},
    ],
  });
};

function records(topic) {
  if (!servesRecords()) {
    return div({class: 'notice'},
      'This broker shows no records over HTTP: ', code('http.records.read'), ' and ', code('http.records.enable'), ' are false.');
  }
  const writable = servesAppends() && topic.may('WRITE') && !isInternal(topic);
  // A topic that is deleted and created again has other records at the same offsets.
  return topic.may('READ') ? h(Records, {topic, writable, query: query(), key: topic.topic_id})
    : div({class: 'notice'}, 'You have no right to read this topic’s records.',
      writable && button({type: 'button', onClick: () => writeRecord(topic.name)}, 'Write a record'));
}

const body = (tab, topic) => ({
  records: () => records(topic),
  consumers: () => consumers(topic.name),
  traffic: () => h(Live, {key: 'traffic', load: measure(topic.name), show: measured => trafficChart({topic: topic.name}, measured)}),
  partitions: () => h(Partitions, {topic}),
  configs: () => h(Live, {key: 'configs', load: () => rpc('AdminService/ListTopicConfigs'), every: 0, show: configTable(topic)}),
})[tab]?.() ?? p('There is no such tab.');

/** Omits the partitions, because there may be thousands. */
const describe = name => async () => {
  const [found, may] = await Promise.all([rpc('AdminService/DescribeTopic', {name, max_partitions: 0}), rightsTo('TOPIC', [name])]);
  return {...found.topic, may};
};

export const topic = (name, tab = 'records') => h(Live, {load: describe(name), every: 10,
  frame: (content, found) => div(
    header({class: 'title'}, h1(a({href: '#/topics'}, 'Topics'), ' / ', name),
      found?.may('DELETE') && serves('AdminService/DeleteTopic') && !isInternal(found)
        && button({type: 'button', onClick: () => deleteTopic(name)}, 'Delete')),
    content),
  show: found => div(
    h(Live, {load: measure(name), show: figures}),
    why('', 'topic', name),
    nav({class: 'tabs', 'aria-label': 'Parts of the topic'}, ...Object.entries(TABS).map(([key, title]) =>
      a({href: link('topics', name, key), 'aria-current': key === tab ? 'page' : undefined}, title))),
    body(tab, found))});
