// Lists transactions, beginning with those that block readers.
// @ts-nocheck
import {a, button, code, div, h, h1, header, link, p, span} from '../js/dom.js';
import {all, serves} from '../js/api.js';
import {ago, plural, word} from '../js/format.js';
import {Live, missing, none, nothing, perhapsMore} from '../js/live.js';
import {may, rightsTo} from '../js/rights.js';
import {table} from '../js/table.js';
import {act} from '../js/action.js';

const UNDER_WAY = ['open', 'committing', 'aborting'];

const stateOf = one => word(one.state, 'TRANSACTION_STATE_');
const isUnderWay = one => UNDER_WAY.includes(stateOf(one));

/** The broker makes a transaction for each call of Write. These matter only while they are under way. */
const isRoutine = one => one.transactional_id.startsWith('__write-') && !isUnderWay(one);

const abort = one => act({
  title: `Abort the transaction of ${one.transactional_id}`,
  verb: 'Abort it',
  danger: true,
  call: 'TransactionService/AbortTransaction',
  request: () => ({transactional_id: one.transactional_id, producer_epoch: one.producer_epoch ?? 0}),
});

const columns = rights => [
  {title: 'Transactional id', cell: one => code(one.transactional_id)},
  {title: 'State', cell: one => span({class: isUnderWay(one) ? 'tag warn' : 'tag'}, stateOf(one))},
  {title: 'Since', cell: one => isUnderWay(one) && one.begin_time ? ago(one.begin_time) : '', number: true},
  {title: 'Producer', cell: one => `${one.producer_id ?? 0}, epoch ${one.producer_epoch ?? 0}`, wide: true},
  {title: 'Coordinator', cell: one => one.coordinator?.broker_id ?? 0, number: true, wide: true},
  serves('TransactionService/AbortTransaction') && {title: '', cell: one => stateOf(one) === 'open'
    && (may('ALTER') || rights('WRITE', one.transactional_id))
    && button({type: 'button', onClick: () => abort(one)}, 'Abort')},
];

/** Of a longer list, the page reloads only this many ids and the transactions that are under way. */
const IDS_MAX = 1000;

const list = (request, max) => all('TransactionService/ListTransactions', 'transactions', request, max);

async function load() {
  const first = await list({}, IDS_MAX);
  const {items: open, problems} = first.isCut ? await list({states: UNDER_WAY.map(one => 'TRANSACTION_STATE_' + one.toUpperCase())}) : first;
  const items = [...new Map([...first.items, ...open].map(one => [one.transactional_id, one])).values()];
  items.sort((one, other) => isUnderWay(other) - isUnderWay(one) || (one.begin_time ?? '').localeCompare(other.begin_time ?? ''));
  return {items, problems, isCut: first.isCut,
    rights: await rightsTo('TRANSACTIONAL_ID', items.filter(isUnderWay).map(one => one.transactional_id))};
}

const show = routine => ({items, problems, isCut, rights}) => {
  const rows = items.filter(one => routine || !isRoutine(one));
  return div(
    missing(problems),
    isCut && div({class: 'notice'}, 'This page has the transactions that are under way, but only the first of the other ids. ',
      code('weirlog transaction list'), ' prints all.'),
    rows.length === 0 ? !isCut && none('transactions', ['TRANSACTIONAL_ID'],
      nothing(items.length > 0 ? 'No producer has a transactional id.' : 'There are no transactions yet.'))
      : [table({label: 'Transactions', rows, key: one => one.transactional_id, columns: columns(rights), find: 'Find a transactional id'}),
        perhapsMore('TRANSACTIONAL_ID')],
    rows.length < items.length && p({class: 'faint'}, `Not shown: ${plural(items.length - rows.length, 'finished transaction')} of single writes. `,
      a({href: link('transactions', 'routine')}, 'Show them')));
};

export const transactions = view => div(header({class: 'title'}, h1('Transactions')),
  h(Live, {load, every: 10, show: show(view === 'routine')}));
