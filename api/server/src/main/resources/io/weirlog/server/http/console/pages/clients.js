// Lists the connected gRPC and Kafka clients.
// @ts-nocheck
import {Component, div, h, h1, header, p, span} from '../js/dom.js';
import {rpc} from '../js/api.js';
import {ago, count, plural} from '../js/format.js';
import {Live, contacts, nothing} from '../js/live.js';
import {contains, finder, page, pager, table} from '../js/table.js';

const PAGE = 100;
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

class Clients extends Component {
  state = {name: '', skip: 0};

  show = ({clients = [], silent_brokers = []}) => {
    const found = clients.filter(one => [one.client_id, one.host, one.principal].some(text => contains(text, this.state.name)));
    const connections = found.reduce((sum, one) => sum + one.connections, 0);
    return div(
      silent_brokers.length > 0 && div({class: 'notice warn'}, `No answer from broker ${silent_brokers.join(', ')}.`,
        contacts(silent_brokers)),
      found.length === 0 ? nothing('No such client is connected.')
        : table({label: 'Clients', rows: page(found, this.state.skip, PAGE), key, columns}),
      found.length > 0 && p({class: 'faint'}, `${plural(connections, 'connection')} of ${plural(found.length, 'client')}.`),
      pager({skip: this.state.skip, size: PAGE, total: found.length, onSkip: skip => this.setState({skip})}));
  };

  render(_, {name}) {
    return div(
      header({class: 'title'}, h1('Clients'), finder(name, found => this.setState({name: found, skip: 0}), 'Find a name, host or user')),
      h(Live, {load: () => rpc('ClusterService/ListClients'), every: 10, show: this.show}));
  }
}

export const clients = () => h(Clients);
