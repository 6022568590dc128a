// Lists the connected gRPC and Kafka clients.
// @ts-nocheck
import {Component, div, h, h1, header, p, span} from '../js/dom.js';
import {rpc} from '../js/api.js';
import {ago, count, plural} from '../js/format.js';
import {Live, contacts, nothing} from '../js/live.js';
import {finder, table} from '../js/table.js';

/** The most that one broker reports. */
const CLIENTS_MAX = 1000;
const PROTOCOLS = {client: 'gRPC', kafka: 'Kafka'};

const columns = [
  {title: 'Client', cell: one => one.client_id || span({class: 'faint'}, 'without a name')},
  {title: 'Host', cell: one => one.host},
  {title: 'Protocol', cell: one => (PROTOCOLS[one.listener.split('-')[0]] ?? one.listener) + (one.plaintext ? ', plain text' : '')},
  {title: 'User', cell: one => one.principal || span({class: 'faint'}, 'not known'), wide: true},
  {title: 'Broker', cell: one => one.broker_id ?? 0, number: true},
  {title: 'Connections', cell: one => count(one.connections), number: true, wide: true},
  {title: 'Connected', cell: one => ago(one.connect_time), number: true, wide: true},
];

const key = one => [one.broker_id, one.listener, one.host, one.client_id, one.principal, one.plaintext].join('\n');

function show({clients: rows = [], silent_brokers: silent = []}) {
  const crowded = [...Map.groupBy(rows, one => one.broker_id ?? 0)].filter(([, some]) => some.length >= CLIENTS_MAX).map(([id]) => id);
  return div(
    silent.length > 0 && div({class: 'notice warn'}, `No answer from broker ${silent.join(', ')}.`, contacts(silent)),
    crowded.length > 0 && div({class: 'notice warn'},
      `Broker ${crowded.join(', ')} reports only its first ${count(CLIENTS_MAX)} clients. Search to find the others.`),
    rows.length === 0 ? nothing('No such client is connected.') : [
      table({label: 'Clients', rows, key, columns, find: false}),
      p({class: 'faint'}, `${plural(rows.reduce((sum, one) => sum + one.connections, 0), 'connection')} of ${plural(rows.length, 'client')}.`)]);
}

class Clients extends Component {
  state = {name: ''};

  render(_, {name}) {
    return div(
      header({class: 'title'}, h1('Clients'), finder(name, typed => this.setState({name: typed}), 'Find a name, host or user')),
      h(Live, {about: name, load: () => rpc('ClusterService/ListClients', {contains: name.trim()}), every: 10, show}));
  }
}

export const clients = () => h(Clients);
