// Lists all groups with their lag.
// @ts-nocheck
import {Component, a, button, div, h, h1, header, link, span} from '../js/dom.js';
import {all, rpc} from '../js/api.js';
import {count, number, seconds, word} from '../js/format.js';
import {Live, missing, none, nothing, perhapsMore} from '../js/live.js';
import {may, offers} from '../js/rights.js';
import {contains, finder, page, pager, table} from '../js/table.js';
import {seek} from './group-actions.js';
import {BEHIND_SECONDS, behindBy, lagClass, measuredLags} from './lags.js';

/** Pages are small, because the coordinator queries all partitions of each listed group. */
const PAGE = 25;

/** @type {(group: {state: string}, lagSeconds?: number) => unknown} */
export const groupState = (one, age) => {
  const state = word(one.state, 'GROUP_STATE_');
  if (state === 'stable' && age >= BEHIND_SECONDS) {
    return span({class: lagClass(age)}, 'behind');
  }
  return span({class: {stable: 'tag good', reconciling: 'tag warn'}[state] ?? 'tag'}, state);
};

/** Returns a group's lag over all partitions. The fields are undefined if no leader answered. */
export const lagOf = ({lag}) => lag ? {records: number(lag.records), age: seconds(lag.age) ?? 0} : {};

async function described(group) {
  try {
    return {...group, lag: lagOf(await rpc('GroupsService/DescribeGroup', {group_id: group.group_id, only_lag: true}))};
  } catch {
    return group; // Its coordinator is changing: the next look will tell.
  }
}

/** Sorting is stable, and the broker lists groups by name. */
const ORDERS = {
  name: () => 0,
  records: (one, other) => (other.lag.records ?? 0) - (one.lag.records ?? 0),
  age: (one, other) => Math.floor(other.lag.age ?? 0) - Math.floor(one.lag.age ?? 0),
};

const columns = [
  {title: 'Group', order: 'name', ascending: true, cell: one => a({href: link('groups', one.group_id)}, one.group_id)},
  {title: 'State', cell: one => groupState(one, one.lag.age)},
  {title: 'Members', cell: one => count(one.members), number: true, wide: true},
  {title: 'Lag', order: 'records', cell: one => one.lag.records === undefined ? '–' : count(one.lag.records), number: true},
  {title: 'Behind by', order: 'age', cell: one => behindBy(one.lag.age), number: true},
  {title: 'Coordinator', cell: one => one.coordinator?.broker_id ?? 0, number: true, wide: true},
];

class Groups extends Component {
  state = {name: '', order: 'age', skip: 0};

  /** The brokers' last measurement chooses the groups of a page. Those are then measured afresh. */
  load = async () => {
    const [{items, problems}, {groups: measured = []}] = await Promise.all([all('GroupsService/ListGroups', 'groups'), measuredLags()]);
    const lags = new Map(measured.map(one => [one.group_id, {records: number(one.lag_records), age: seconds(one.lag_age)}]));
    const order = ORDERS[this.state.order];
    const found = items.filter(one => contains(one.group_id, this.state.name))
      .map(one => ({...one, lag: lags.get(one.group_id) ?? {}})).sort(order);
    const rows = await Promise.all(page(found, this.state.skip, PAGE).map(described));
    return {total: found.length, problems, rows: rows.sort(order)};
  };

  show = ({total, problems, rows}) => {
    return div(
      missing(problems),
      total === 0
        ? none(this.state.name ? 'such groups' : 'groups', ['GROUP'], this.state.name ? nothing(`No group has “${this.state.name}” in its name.`)
          : nothing('There are no groups yet.', span('One appears when a consumer joins it, or commits offsets.')))
        : table({label: 'Groups', columns, rows, key: one => one.group_id, order: this.state.order,
          onOrder: order => this.setState({order, skip: 0})}),
      pager({skip: this.state.skip, size: PAGE, total, onSkip: skip => this.setState({skip})}),
      total > 0 && perhapsMore('GROUP'));
  };

  render(_, {name, order, skip}) {
    return div(
      header({class: 'title'}, h1('Groups'), finder(name, found => this.setState({name: found, skip: 0}), 'Find a group'),
        offers('GroupsService/SetOffsets', 'READ', 'GROUP') && may('READ', 'TOPIC')
          && button({type: 'button', class: 'main', onClick: () => seek()}, 'Create a group')),
      h(Live, {about: `${name}/${order}/${skip}`, load: this.load, every: 15, show: this.show}));
  }
}

export const groups = () => h(Groups);
