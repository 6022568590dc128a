// The settings of the cluster, and those of one node.
import {Component, a, button, code, div, h, h1, header, link, nav, p, span} from '../js/dom.js';
import {rpc} from '../js/api.js';
import {act, choice, field} from '../js/action.js';
import {duration, inUnits, word} from '../js/format.js';
import {Live} from '../js/live.js';
import {offers} from '../js/rights.js';
import {table} from '../js/table.js';

/** @typedef {{value?: string, source: string, expire_time?: string}} Value */
/** @typedef {{key: string, values?: Value[], scope: string, hidden?: boolean, description: string, allowed_values?: string}} Setting */
/** @typedef {{settings?: Setting[], stored?: {node_id?: number, key: string}[], node_ids?: number[]}} Described */

/** @type {(key: string, value: string) => unknown} */
export const withUnit = (key, value) => [code(value), inUnits({key, value}) && ` (${inUnits({key, value})})`];

const DURATIONS = [['', 'until it is changed'], ['600s', 'for 10 minutes'], ['3600s', 'for an hour'], ['86400s', 'for a day']];

/** @param {Setting} setting */
const isSet = ({values}) => values !== undefined && values[0].source !== 'SETTING_SOURCE_DEFAULT';

/** @param {Setting} setting */
const shown = ({key, values, hidden}) => values && !hidden ? withUnit(key, values[0].value ?? '') : span({class: 'faint'}, values ? 'hidden' : 'not set');

/** @param {Value} value */
const source = ({source: from, expire_time: until}) => span({class: 'faint'}, ' ', word(from, 'SETTING_SOURCE_'),
  until && `, ${duration((Date.parse(until) - Date.now()) / 1000)} left`);

/**
 * @param {number | undefined} node absent: the cluster
 * @param {Setting} setting
 */
function alter(node, setting) {
  const {key, values, description, allowed_values: allowed = 'text'} = setting;
  const where = node === undefined ? 'the cluster' : `node ${node}`;
  /** @param {{value: string, ttl: string}} entries */
  const request = ({value, ttl}) => ({node_id: node, ...value === '' ? {revert: [key]} : {set: {[key]: value}, ttl: ttl || undefined}});
  act({
    title: `${key} of ${where}`,
    verb: 'Change it',
    initial: {value: values?.[0].value ?? '', ttl: ''},
    fields: (entries, set) => div(p(description),
      field('Value', entries.value, value => set({value}), {autofocus: true, hint: `It takes ${allowed}. Empty: remove this value.`}),
      entries.value !== '' && choice('Applies', entries.ttl, ttl => set({ttl}), DURATIONS)),
    call: 'SettingsService/AlterSettings',
    request,
  });
}

class Settings extends Component {
  /** @type {(described: Described) => unknown} */
  show = ({settings: all = [], stored = [], node_ids: nodes = []}) => {
    const {node} = this.props;
    /** @param {Setting} one */
    const canChange = one => offers('SettingsService/AlterSettings', 'ALTER_CONFIGS') && (node === undefined || one.scope === 'SETTING_SCOPE_NODE');
    /** @param {Setting} one */
    const exceptions = ({key}) => [...new Set(stored.filter(one => one.key === key).flatMap(one => one.node_id ?? []))]
      .map(id => div(a({href: link('settings', id)}, `node ${id} has its own`)));
    const rows = [...all].sort((one, other) => Number(isSet(other)) - Number(isSet(one)));
    return div({class: 'settings'},
      node === undefined && nav({class: 'links', 'aria-label': 'Nodes'},
        span({class: 'faint'}, 'These change at run time, for the cluster. All settings of one node:'),
        nodes.map(id => a({href: link('settings', id)}, `Node ${id}`))),
      table({label: 'Settings', rows, size: rows.length, find: 'Find a setting', key: one => one.key, mark: one => isSet(one) ? 'marked' : '', columns: [
        {title: 'Setting', cell: one => canChange(one)
          ? button({type: 'button', class: 'plain', onClick: () => alter(node, one)}, one.key) : one.key},
        {title: 'Value', cell: one => [shown(one), one.values && source(one.values[0]), node === undefined && exceptions(one)]},
        {title: 'Meaning', cell: one => one.description, wide: true, class: 'text'},
      ]}));
  };

  /** @param {{node?: string}} props */
  render({node}) {
    return div(
      header({class: 'title'}, node ? h1(a({href: link('settings')}, 'Settings'), ` / Node ${node}`) : h1('Settings')),
      h(Live, {load: () => rpc('SettingsService/DescribeSettings', {node_id: node}), every: 15, show: this.show}));
  }
}

/** @param {string} [node] absent: the cluster */
export const settings = node => h(Settings, {node: node || undefined});
