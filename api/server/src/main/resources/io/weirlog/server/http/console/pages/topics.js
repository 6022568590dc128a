// Lists all topics, optionally sorted by traffic or size.
// @ts-nocheck
import {Component, a, button, div, h, h1, header, link, span} from '../js/dom.js';
import {rpc, serves} from '../js/api.js';
import {bytes, bytesRate, count, number, rate} from '../js/format.js';
import {Live, contacts, none, nothing, perhapsMore} from '../js/live.js';
import {may} from '../js/rights.js';
import {finder, pager, table} from '../js/table.js';
import {createTopic} from './topic-actions.js';

const PAGE = 100;

export const troubles = topic => [
  number(topic.leaderless_partitions) > 0
    && span({class: 'tag bad'}, `${count(topic.leaderless_partitions)} without leader`),
  number(topic.under_min_in_sync_partitions) > 0
    && span({class: 'tag bad', title: 'Fewer replicas are in sync than min.insync.replicas.'},
      `${count(topic.under_min_in_sync_partitions)} refusing writes`),
  number(topic.under_replicated_partitions) > 0
    && span({class: 'tag warn'}, `${count(topic.under_replicated_partitions)} under-replicated`),
];

const columns = [
  {title: 'Topic', order: 'NAME', ascending: true,
    cell: topic => [a({href: link('topics', topic.topic)}, topic.topic), div({class: 'narrow'}, troubles(topic).find(Boolean))]},
  {title: 'Problems', order: 'PROBLEMS', cell: troubles, wide: true},
  {title: 'Partitions × replicas', number: true, wide: true,
    cell: topic => `${count(topic.partitions)} × ${count(topic.replication_factor)}`},
  {title: 'Records', number: true, wide: true, cell: topic => topic.leaderless_partitions ? '–' : count(topic.offsets)},
  {title: 'Size', order: 'SIZE', number: true, cell: topic => bytes(topic.size_bytes)},
  {title: 'New records', number: true, wide: true, cell: topic => rate(topic.records_written_per_second)},
  {title: 'Written', order: 'WRITTEN', number: true, cell: topic => bytesRate(topic.bytes_written_per_second)},
  {title: 'Read', order: 'READ', number: true, wide: true, cell: topic => bytesRate(topic.bytes_read_per_second)},
];

class Topics extends Component {
  state = {name: '', order: 'NAME', skip: 0};

  load = () => rpc('AdminService/MeasureTopics', {
    name_contains: this.state.name, order: 'TOPIC_ORDER_' + this.state.order, page_size: PAGE, skip: this.state.skip,
    internal_last: this.state.order === 'NAME'});

  show = ({topics = [], total = 0, silent_brokers = []}) => {
    return div(
      silent_brokers.length > 0 && div({class: 'notice warn'},
        `No answer from broker ${silent_brokers.join(', ')}: sizes and rates omit the partitions that it leads.`,
        contacts(silent_brokers)),
      total === 0
        ? none(this.state.name ? 'such topics' : 'topics', ['TOPIC'],
          nothing(this.state.name ? `No topic has “${this.state.name}” in its name.` : 'There are no topics yet.'))
        : table({label: 'Topics', columns, rows: topics, key: topic => topic.topic, order: this.state.order,
          onOrder: order => this.setState({order, skip: 0}),
          mark: topic => topic.topic.startsWith('__') ? 'faint' : ''}),
      pager({skip: this.state.skip, size: PAGE, total, onSkip: skip => this.setState({skip})}),
      total > 0 && perhapsMore('TOPIC'));
  };

  render(_, {name, order, skip}) {
    return div(
      header({class: 'title'}, h1('Topics'),
        finder(name, found => this.setState({name: found, skip: 0}), 'Find a topic'),
        serves('AdminService/CreateTopic') && (may('CREATE', 'TOPIC') || may('CREATE'))
          && button({type: 'button', class: 'main', onClick: () => createTopic()}, 'Create a topic')),
      h(Live, {about: `${name}/${order}/${skip}`, load: this.load, show: this.show}));
  }
}

export const topics = () => h(Topics);
