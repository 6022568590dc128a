// Shows one notice while the console's broker is unreachable, with links to the other brokers' consoles.
import {Component, a, div, p, strong} from './dom.js';
import {rpc} from './api.js';
import {time} from './format.js';

const REFRESH_MILLIS = 300000;

export class Outage extends Component {
  /** @type {{since?: Date, own?: number}} */
  state = {};

  /** @type {Map<number, string>} by broker; collected in advance, because nobody can be asked in an outage */
  consoles = new Map();

  componentDidMount() {
    addEventListener('unreachable', this.lost);
    addEventListener('reachable', this.reached);
    this.timer = setInterval(this.learn, REFRESH_MILLIS);
    this.learn();
  }

  componentWillUnmount() {
    removeEventListener('unreachable', this.lost);
    removeEventListener('reachable', this.reached);
    clearInterval(this.timer);
  }

  lost = () => this.setState({since: this.state.since ?? new Date()});

  reached = () => this.setState({since: undefined});

  learn = async () => {
    /** @type {{node_id?: number, brokers?: {broker_id?: number, console_url?: string}[]}} */
    const {node_id: own = 0, brokers} = await rpc('ClusterService/DescribeCluster', {with_versions: true}).catch(() => ({}));
    if (brokers) {
      this.consoles = new Map(brokers.map(({broker_id: id = 0, console_url: url}) => [id, url ?? this.consoles.get(id) ?? '']));
      this.setState({own});
    }
  };

  render() {
    const {since, own} = this.state;
    const others = [...this.consoles].filter(([id, url]) => id !== own && /^https?:\/\//.test(url));
    return since && div({class: 'notice bad outage', role: 'alert'},
      strong(`${own === undefined ? 'The broker' : `Broker ${own}`}, which serves this console, does not answer.`),
      p(`The figures below are from before ${time(since, 'seconds')}. The page keeps trying.`),
      div({class: 'links'}, others.map(([id, url]) => a({href: `${url}console/${location.hash}`}, `Continue at broker ${id}`))));
  }
}
