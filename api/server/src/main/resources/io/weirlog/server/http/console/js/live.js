// Reloads data periodically while the page is visible.
// @ts-nocheck
import {Component, div, button, h, span, strong} from './dom.js';
import {rpc} from './api.js';
import {seesOnlySome} from './rights.js';

/** Shows the broker's error message, with an optional retry button. */
export const problem = (error, retry) => div({class: 'notice bad', role: 'alert'},
  span(error.message), retry && button({type: 'button', onClick: retry}, 'Try again'));

/** Warns that a list is incomplete if some brokers could not be queried. */
export const missing = (problems = []) => problems.length > 0 && div({class: 'notice warn'},
  `Some may be missing: ${problems[0].message}`);

/** Shows the addresses and last errors of silent brokers. They load apart, because that call waits for these brokers. */
export const contacts = ids => ids.length > 0 && h(Live, {
  quiet: true, every: 30, about: ids.join(),
  load: () => rpc('ClusterService/DescribeCluster', {with_versions: true}).catch(() => ({})),
  show: ({brokers = []}) => brokers.filter(one => ids.includes(one.broker_id ?? 0) && one.internal_address).map(one =>
    div({class: 'faint'}, `node ${one.broker_id ?? 0} at ${one.internal_address}${one.error ? ': ' + one.error : ''}`)),
});

export const nothing = (what, ...more) => div({class: 'nothing'}, strong(what), ...more);

/**
 * Says that a list is empty, but not that nothing exists if the user's rights may hide something.
 *
 * @type {(things: string, types: import('./rights.js').Type[], otherwise: unknown) => unknown}
 */
export const none = (things, types, otherwise) => !seesOnlySome(...types) ? otherwise
  : nothing(`There are no ${things} that you may see.`, span('Your rights may hide some.'));

/** @type {(...types: import('./rights.js').Type[]) => unknown} Stands below a list that the user's rights may shorten. */
export const perhapsMore = (...types) => seesOnlySome(...types) && div({class: 'faint more'}, 'There may be more than you may see.');

/** Debounces typing, so that each keystroke does not start a request. */
const TYPING_MILLIS = 100;

/**
 * Loads and renders data, and reloads it while the page is visible and after each action.
 *
 * - load(): returns a promise of the data
 * - every: the reload interval in seconds, or 0 to load once
 * - show(data): renders the data
 * - quiet: hides the loading indicator, for content that may turn out empty
 * - about: identifies the subject; a change restarts loading
 * - frame(content, data): wraps the content, and gets no data while the subject is missing
 */
export class Live extends Component {
  state = {};

  componentDidMount() {
    this.mounted = true;
    this.seen = () => document.visibilityState === 'visible' && this.load();
    document.addEventListener('visibilitychange', this.seen);
    addEventListener('changed', this.load);
    this.load();
  }

  componentDidUpdate(before) {
    if (before.about !== this.props.about) {
      clearTimeout(this.timer);
      this.turn = undefined;
      this.timer = setTimeout(this.load, TYPING_MILLIS);
    }
  }

  componentWillUnmount() {
    this.mounted = false;
    clearTimeout(this.timer);
    document.removeEventListener('visibilitychange', this.seen);
    removeEventListener('changed', this.load);
  }

  load = async () => {
    clearTimeout(this.timer);
    const turn = this.turn = {};
    const {about} = this.props;
    let next;
    try {
      next = {data: await this.props.load(), error: undefined, about};
    } catch (error) {
      // A withdrawn right takes the data away, and with them their actions.
      next = [403, 404].includes(error.status) ? {error, data: undefined} : {error};
    }
    if (!this.mounted || this.turn !== turn) {
      return; // Something newer is on its way.
    }
    // Many users open the console during an incident, so retry silently if the broker is busy.
    const busy = next.error?.status === 429;
    const {every = 5} = this.props;
    if (!busy) {
      this.setState(next);
    }
    if ((busy || every !== 0 || next.error?.status === 0) && document.visibilityState === 'visible') {
      this.timer = setTimeout(this.load, (busy ? 1 : every || 5) * 1000);
    }
  };

  render(props, state) {
    const content = this.content(props, state);
    return props.frame ? props.frame(content, state.data) : content;
  }

  content({show, about, quiet}, {data, error}) {
    // One notice at the top of the page reports an unreachable broker.
    const failure = error && error.reason !== 'UNREACHABLE' && problem(error, this.load);
    if (error?.status === 404) {
      return !quiet && nothing('Not found', span(error.message));
    }
    if (data === undefined && error?.status === 403) {
      // Most users lack the rights of an operator, and that is no fault.
      return div({class: 'notice'}, error.message);
    }
    if (data === undefined) {
      return error ? failure : !quiet && div({class: 'loading', role: 'status'}, 'Loading …');
    }
    // Keep showing the old data during a reload, so that the layout does not jump.
    return div({class: this.state.about === about && !error ? '' : 'stale'}, failure, show(data));
  }
}
