// The progress of a running rebalance, which can be paused, resumed and cancelled.
import {button, div, h, h2, header, p, section, span} from '../js/dom.js';
import {rpc} from '../js/api.js';
import {act} from '../js/action.js';
import {ago, bytes, bytesRate, count, number, plural, word} from '../js/format.js';
import {Live} from '../js/live.js';
import {offers} from '../js/rights.js';

/**
 * @typedef {{state: string, start_time: string, moves_done?: string, moves_left?: string, bytes_left?: string,
 *   slowed_bytes_per_second?: string, removed_broker_ids?: number[], trigger?: string, note?: string}} Rebalance
 */

/** @type {(action: 'Pause' | 'Resume' | 'Cancel') => unknown} */
const alter = action => offers('BalanceService/AlterRebalance', 'ALTER') && button({type: 'button', onClick: () => act({
  title: `${action} the rebalance`, verb: `${action} the moves`,
  call: 'BalanceService/AlterRebalance',
  request: () => ({action: 'REBALANCE_ACTION_' + action.toUpperCase()}),
})}, action);

/** @type {(answer: {rebalance?: Rebalance}) => unknown} */
const progress = ({rebalance: one}) => {
  const state = word(one?.state, 'REBALANCE_STATE_');
  if (!one || !['running', 'paused'].includes(state)) {
    return null;
  }
  const moves = number(one.moves_done) + number(one.moves_left);
  return section({class: 'close chart'},
    header({class: 'title'}, h2('Rebalance'), alter(state === 'paused' ? 'Resume' : 'Pause'), alter('Cancel')),
    div({class: 'bar whole'}, span({style: {width: 100 * number(one.moves_done) / Math.max(1, moves) + '%'}})),
    div({class: 'summary'}, span({class: state === 'paused' ? 'tag warn' : 'tag good'}, state),
      span(moves === 0 ? 'planning' : `${count(one.moves_done)} of ${plural(moves, 'move')} done, ${bytes(one.bytes_left)} to copy`),
      span(`started ${ago(one.start_time)}`, one.trigger && `: ${one.trigger}`),
      one.removed_broker_ids && span(`empties broker ${one.removed_broker_ids.join(', ')}`),
      one.slowed_bytes_per_second && span(`slowed to ${bytesRate(one.slowed_bytes_per_second)} to protect clients`)),
    one.note && p(one.note));
};

/** The findings report a cluster that cannot answer. */
export const rebalance = () => h(Live, {load: () => rpc('BalanceService/DescribeRebalance').catch(() => ({})), quiet: true, show: progress});
