// The overview of the cluster's health and nodes.
// @ts-nocheck
import {Component, a, button, div, h, h1, h2, header, link, p, section, span, strong} from '../js/dom.js';
import {rpc} from '../js/api.js';
import {ago, bytes, bytesRate, count, duration, number, plural} from '../js/format.js';
import {Live, contacts} from '../js/live.js';
import {may, offers} from '../js/rights.js';
import {table} from '../js/table.js';
import {why} from '../js/findings.js';
import {trafficChart} from '../js/chart.js';
import {archive} from './archive.js';
import {groupsBehind} from './lags.js';
import {rebalance} from './rebalance.js';
import {drain} from './leaders.js';

/** A controller that hangs must not hold up the list of brokers. */
const QUORUM_MILLIS_MAX = 3000;

export const figure = (title, value, more) => div({class: 'figure'}, span({class: 'faint'}, title), strong(value),
  more && span({class: 'faint'}, more));

const measure = () => rpc('AdminService/MeasureTopics', {page_size: 1});

const traffic = ({sum = {}, total = 0}) => {
  const written = number(sum.bytes_written_per_second);
  const read = number(sum.bytes_read_per_second);
  return div(
    div({class: 'figures'},
      figure('Topics', count(total), plural(sum.partitions, 'partition')),
      figure('Size', bytes(sum.size_bytes), 'without replicas'),
      figure('Written', bytesRate(written), plural(Math.round(number(sum.records_written_per_second) * 10) / 10, 'record') + '/s'),
      figure('Read', bytesRate(read), 'by clients')),
    trafficChart({}, sum));
};

export const part = (title, ...content) => section(h2(title), ...content);

export const state = broker => broker.fenced ? span({class: 'tag bad'}, 'down')
  : broker.draining ? span({class: 'tag warn'}, 'draining') : span({class: 'tag good'}, 'online');

/** @type {(brokerOrDisk: {cordoned?: boolean, evacuating?: boolean}) => unknown} */
export const cordon = ({cordoned, evacuating}) => (cordoned || evacuating)
  && [' ', span({class: 'tag warn', title: 'It gets no new replicas.'}, evacuating ? 'being emptied' : 'cordoned')];

const named = ({broker_id: id = 0}) => a({href: link('cluster', id)}, `Broker ${id}`);

export const drainButton = broker => !broker.fenced && button({
  type: 'button', 'aria-label': (broker.draining ? 'Stop draining broker ' : 'Move leaders away from broker ') + (broker.broker_id ?? 0),
  onClick: () => drain(broker)}, broker.draining ? 'Stop draining' : 'Move leaders away');

const brokers = (cluster, versions) => table({
  label: 'Brokers', rows: cluster.brokers ?? [], key: broker => broker.broker_id,
  columns: [
    {title: 'Broker', cell: named},
    {title: 'Address', cell: broker => broker.address, wide: true},
    cluster.brokers?.some(broker => broker.rack) && {title: 'Rack', cell: broker => broker.rack, wide: true},
    {title: 'State', cell: broker => [state(broker), cordon(broker)]},
    {title: 'Leads', cell: broker => count(broker.led_partitions), number: true, wide: true},
    {title: 'Replicas', cell: broker => count(broker.replicas), number: true, wide: true},
    {title: 'Version', cell: broker => versions.get(broker.broker_id ?? 0), wide: true},
    offers('ClusterService/DrainBroker', 'ALTER') && {title: '', number: true, cell: broker => drainButton(broker)},
  ],
});

/** Only the active controller knows which of the others answer. */
const role = (id, {active_node_id: active, controllers: members = []}) => {
  const {joining, in_sync: inSync} = members.find(one => (one.node_id ?? 0) === id) ?? {};
  return id === active ? span({class: 'tag good'}, 'active') : joining ? 'joining' : inSync ? 'standby'
    : inSync === false ? span({class: 'tag bad', title: 'It does not answer, or is far behind.'}, 'down')
      : span({class: 'tag warn'}, 'unknown');
};

const controllers = (cluster, versions) => table({
  label: 'Controllers', rows: cluster.controllers ?? [], key: one => one.node_id,
  columns: [
    {title: 'Controller', cell: one => one.node_id ?? 0},
    {title: 'Address', cell: one => one.address},
    {title: 'Role', cell: one => role(one.node_id ?? 0, cluster.quorum)},
    {title: 'Version', cell: one => versions.get(one.node_id ?? 0), wide: true},
  ],
});

/** Lists the brokers and controllers. Versions load separately, because that call waits for unreachable nodes. */
class Nodes extends Component {
  state = {versions: new Map()};

  load = async () => {
    const [found, quorum] = await Promise.all([rpc('ClusterService/DescribeCluster'),
      may('DESCRIBE') && rpc('QuorumService/DescribeQuorum', {}, AbortSignal.timeout(QUORUM_MILLIS_MAX)).catch(() => ({}))]);
    // Each start of a broker has an epoch of its own, and may have brought another version.
    const starts = (found.brokers ?? []).map(one => one.broker_epoch).join();
    if (starts !== this.starts) {
      this.starts = starts;
      this.ask();
    }
    return {...found, quorum: quorum || {}};
  };

  async ask() {
    const {brokers: some = [], controllers: others = []} =
      await rpc('ClusterService/DescribeCluster', {with_versions: true}).catch(() => ({}));
    this.setState({versions: new Map([...others, ...some].map(one => [one.broker_id ?? one.node_id ?? 0, one.version]))});
  }

  show = cluster => div(
    part('Brokers', brokers(cluster, this.state.versions)),
    may('DESCRIBE') && part('Controllers', controllers(cluster, this.state.versions)),
    p({class: 'faint'}, `Cluster ${cluster.cluster_id}, feature level ${cluster.feature_level}. `
      + `This is broker ${cluster.node_id ?? 0}, version ${cluster.version}.`));

  render() {
    return h(Live, {load: this.load, every: 10, show: this.show});
  }
}

const untilFull = disk => disk.failure ? span({class: 'tag bad'}, disk.failure)
  : disk.full ? span({class: 'tag bad'}, 'full')
    : disk.hours_to_full === undefined ? span({class: 'faint'}, 'no forecast')
      : span({class: disk.hours_to_full < 24 ? 'tag warn' : ''}, duration(disk.hours_to_full * 3600));

const used = disk => {
  const total = number(disk.total_bytes);
  const share = total === 0 ? 0 : 1 - number(disk.usable_bytes) / total;
  const text = `${Math.round(share * 100)} % used`;
  return div({class: 'bar', role: 'img', title: text, 'aria-label': text},
    span({class: share > 0.9 ? 'bad' : '', style: {width: share * 100 + '%'}}));
};

export const disks = ({directories = [], silent_brokers = []}) => div(
  table({
    label: 'Disks', rows: directories, key: disk => `${disk.broker_id} ${disk.path}`,
    mark: disk => disk.full || disk.failure ? 'marked' : '',
    columns: [
      {title: 'Broker', cell: disk => disk.broker_id ?? 0},
      {title: 'Data directory', cell: disk => [disk.path, cordon(disk)], class: 'path'},
      {title: 'Used', cell: used, wide: true},
      {title: 'Free', cell: disk => disk.failure ? '–' : bytes(disk.usable_bytes), number: true},
      {title: 'Full in', cell: untilFull},
      {title: 'Scrubbed', cell: disk => disk.scrub_time ? ago(disk.scrub_time) : span({class: 'faint'}, 'not yet'),
        wide: true},
    ],
  }),
  silent_brokers.length > 0 && p({class: 'faint'}, `No answer from broker ${silent_brokers.join(', ')}.`),
  contacts(silent_brokers));

export const cluster = () => div(
  header({class: 'title'}, h1('Cluster')),
  may('DESCRIBE') ? why('Healthy', 'cluster') : p({class: 'faint'}, may('DESCRIBE', 'TOPIC')
    ? 'These figures cover the topics and groups that you may see.' : 'You have no rights to any topic yet. Ask an administrator.'),
  groupsBehind(),
  may('DESCRIBE') && rebalance(),
  h(Live, {load: measure, show: traffic}),
  h(Nodes),
  may('DESCRIBE') && part('Disks', h(Live, {load: () => rpc('ClusterService/ListDirectories'), every: 30, show: disks})),
  may('DESCRIBE') && archive());
