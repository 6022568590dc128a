// One broker: its findings, traffic, partitions and disks.
import {Component, a, div, h, h1, h2, header, link, p, section, span} from '../js/dom.js';
import {rpc} from '../js/api.js';
import {trafficChart} from '../js/chart.js';
import {why} from '../js/findings.js';
import {bytes, bytesRate, count, plural, ranges} from '../js/format.js';
import {Live, none, perhapsMore} from '../js/live.js';
import {may, offers} from '../js/rights.js';
import {finder, pager, table} from '../js/table.js';
import {cordon, disks, drainButton, part, state} from './cluster.js';

/**
 * @typedef {{broker_id?: number, address: string, rack?: string, led_partitions?: number, replicas?: number,
 *   cordoned?: boolean}} Broker
 * @typedef {{topic: string, led_partitions?: number[], followed_partitions?: number[], out_of_sync_partitions?: number[],
 *   size_bytes?: string, bytes_written_per_second?: number, bytes_read_per_second?: number}} Share
 */

const PAGE = 25;

/** @type {(id: string) => (one: {broker_id?: number}) => boolean} */
const isOf = id => one => String(one.broker_id ?? 0) === id;

/** @param {Broker} one */
const facts = one => div({class: 'summary'}, span(state(one), cordon(one)), span(one.address), one.rack && span(`rack ${one.rack}`),
  span(`leads ${count(one.led_partitions)} of its ${plural(one.replicas, 'partition')}`),
  offers('SettingsService/DescribeSettings', 'DESCRIBE_CONFIGS') && a({href: link('settings', one.broker_id ?? 0)}, 'Its settings →'));

/** @param {number[]} [numbers] */
const numbered = numbers => numbers ? `${numbers.length === 1 ? 'partition' : 'partitions'} ${ranges(numbers)}` : '–';

class Partitions extends Component {
  state = {name: '', order: 'NAME', skip: 0};

  load = () => {
    const {name, order, skip} = this.state;
    return rpc('AdminService/MeasureTopics', {broker_id: this.props.id, name_contains: name, order: 'TOPIC_ORDER_' + order,
      internal_last: order === 'NAME', page_size: PAGE, skip});
  };

  /** @param {{topics?: Share[], total?: number}} measured */
  show = ({topics = [], total = 0}) => total === 0 ? none('partitions', ['TOPIC'], p({class: 'faint'}, 'There are none.')) : div(
    table({label: 'Partitions', rows: topics, key: one => one.topic, mark: one => one.topic.startsWith('__') ? 'faint' : '',
      order: this.state.order, onOrder: order => this.setState({order, skip: 0}), columns: [
        {title: 'Topic', order: 'NAME', ascending: true, cell: one => a({href: link('topics', one.topic, 'partitions')}, one.topic)},
        {title: 'Leads', class: 'list', cell: one => numbered(one.led_partitions)},
        {title: 'Follows', class: 'list', cell: one => [numbered(one.followed_partitions), ' ',
          one.out_of_sync_partitions && span({class: 'tag warn', title: ranges(one.out_of_sync_partitions)},
            `${count(one.out_of_sync_partitions.length)} not in sync`)]},
        {title: 'Size as leader', order: 'SIZE', number: true, wide: true, cell: one => bytes(one.size_bytes)},
        {title: 'Written', order: 'WRITTEN', number: true, wide: true, cell: one => bytesRate(one.bytes_written_per_second)},
        {title: 'Read', order: 'READ', number: true, wide: true, cell: one => bytesRate(one.bytes_read_per_second)},
      ]}),
    pager({skip: this.state.skip, size: PAGE, total, onSkip: (/** @type {number} */ skip) => this.setState({skip})}),
    perhapsMore('TOPIC'));

  render() {
    const {name, order, skip} = this.state;
    return section(
      header({class: 'title'}, h2('Partitions'),
        finder(name, (/** @type {string} */ typed) => this.setState({name: typed, skip: 0}), 'Find a topic')),
      h(Live, {about: `${name}/${order}/${skip}`, load: this.load, every: 10, show: this.show}));
  }
}

/** @param {string} id */
const traffic = id => h(Live, {load: () => rpc('AdminService/MeasureTopics', {broker_id: id, page_size: 1}),
  show: (/** @type {{sum?: Record<string, number>}} */ {sum = {}}) => trafficChart({broker_id: id}, sum)});

/** @param {string} id */
const ownDisks = id => h(Live, {every: 30, show: disks, load: async () => {
  const {directories = [], silent_brokers: silent = []} = await rpc('ClusterService/ListDirectories');
  return {directories: directories.filter(isOf(id)), silent_brokers: silent.filter((/** @type {number} */ one) => String(one) === id)};
}});

/** @param {string} id */
export const broker = id => h(Live, {every: 10, load: () => rpc('ClusterService/DescribeCluster'),
  frame: (/** @type {unknown} */ content) =>
    div(header({class: 'title'}, h1(a({href: link('cluster')}, 'Cluster'), ` / Broker ${id}`)), content),
  show: (/** @type {{brokers?: Broker[]}} */ {brokers = []}) => {
    const found = brokers.find(isOf(id));
    return !found ? div({class: 'notice'}, `The cluster has no broker ${id}.`) : div(
      div({class: 'title'}, facts(found), offers('ClusterService/DrainBroker', 'ALTER') && drainButton(found)),
      may('DESCRIBE') && why('No problems', 'broker', id),
      traffic(id),
      h(Partitions, {id}),
      may('DESCRIBE') && part('Disks', ownDisks(id)));
  }});
