// One group's assignments and the lag of each partition.
// @ts-nocheck
import {Component, a, button, div, h, h1, h2, header, link, p, section, span} from '../js/dom.js';
import {rpc, serves, servesRecords} from '../js/api.js';
import {count, duration, number, plural, ranges, seconds} from '../js/format.js';
import {Live, perhapsMore} from '../js/live.js';
import {may, rightsTo} from '../js/rights.js';
import {table} from '../js/table.js';
import {COUNT, SECONDS, charts} from '../js/chart.js';
import {recordLink} from '../js/route.js';
import {behindBy} from './lags.js';
import {why} from '../js/findings.js';
import {groupState, lagOf} from './groups.js';
import {deleteGroup, seek, skip} from './group-actions.js';

const held = (topics = []) => topics.map(one => `${one.topic} ${ranges(one.partitions)}`).join('; ') || span({class: 'faint'}, 'nothing');

const memberColumns = [
  {title: 'Member', cell: one => one.instance_id || one.subscription?.client_id || one.member_id},
  {title: 'Host', cell: one => one.host ?? span({class: 'faint'}, 'not known')},
  {title: 'Assigned', cell: one => held(one.assigned), class: 'list'},
  {title: 'Revoking', cell: one => one.revoking?.length ? span({class: 'tag warn'}, held(one.revoking)) : '', wide: true},
  {title: 'Last contact', cell: one => duration(seconds(one.silent_for) ?? 0) + ' ago', number: true, wide: true},
  {title: 'Id', cell: one => span({class: 'faint'}, one.member_id), wide: true, class: 'path'},
];

/** @type {(group: object, offset: object) => unknown} Links to the first record that the group has not committed. */
const position = (group, {topic, partition = 0, committed, log_start_offset: start, lag_records: lag}) => {
  const offset = (committed ? committed.next_offset : start) ?? 0;
  return number(lag) > 0 && servesRecords() && group.mayWithTopic('READ', topic)
    ? a({href: recordLink(topic, partition, offset, group.group_id), 'aria-label': `Open record ${offset} of ${topic}-${partition}`},
      committed ? count(offset) : 'the first', ' →')
    : committed ? count(offset) : '–';
};

const offsetColumns = (group, names) => [
  {title: 'Partition', cell: one => [a({href: link('topics', one.topic, 'consumers')}, one.topic), `-${one.partition ?? 0}`]},
  {title: 'Next record', cell: one => position(group, one), number: true},
  {title: 'End', cell: one => one.high_watermark === undefined ? '–' : count(one.high_watermark), number: true, wide: true},
  {title: 'Lag', cell: one => one.lag_records === undefined ? '–' : count(one.lag_records), number: true},
  {title: 'Behind by', cell: one => behindBy(seconds(one.lag_age)), number: true},
  {title: 'Member', cell: one => names.get(one.member_id) ?? '', wide: true},
  serves('GroupsService/SetOffsets') && group.may('READ') && {title: '', number: true, wide: true,
    cell: ({topic, partition = 0, committed, log_start_offset: start, lag_records: lag}) => number(lag) > 0 && group.mayWithTopic('READ', topic)
      && button({type: 'button', 'aria-label': `Skip the next record of ${topic}-${partition}`,
        onClick: () => skip(group.group_id, topic, partition, Math.max(number(committed?.next_offset), number(start)))}, 'Skip')},
];

class Group extends Component {
  load = async () => {
    const {name} = this.props;
    const [found, rights] = await Promise.all([rpc('GroupsService/DescribeGroup', {group_id: name}), rightsTo('GROUP', [name])]);
    return {...found, may: rights, mayWithTopic: await rightsTo('TOPIC', (found.offsets ?? []).map(one => one.topic))};
  };

  show = group => {
    const offsets = [...group.offsets ?? []].sort((one, other) =>
      Math.floor(seconds(other.lag_age) ?? 0) - Math.floor(seconds(one.lag_age) ?? 0) || number(other.lag_records) - number(one.lag_records));
    const members = group.members ?? [];
    const names = new Map(members.map(one => [one.member_id, one.instance_id || one.subscription?.client_id || one.member_id]));
    const {records, age} = lagOf(group);
    return div(
      div({class: 'summary'}, groupState(group, age), span(plural(members.length, 'member')),
        records !== undefined && span(`${plural(records, 'record')} behind, ${duration(age)}`)),
      charts({group_id: group.group_id},
        {title: 'Lag in records', unit: COUNT, lines: [{name: '', column: 'lag_records', now: records}]},
        {title: 'Lag in time', unit: SECONDS, lines: [{name: '', column: 'lag_seconds', now: age}]}),
      section(
        header({class: 'title'}, h2('Offsets'),
          serves('GroupsService/SetOffsets') && group.may('READ') && may('READ', 'TOPIC')
            && button({type: 'button', onClick: () => seek(group)}, 'Seek'),
          serves('GroupsService/DeleteGroup') && group.may('DELETE')
            && button({type: 'button', onClick: () => deleteGroup(group)}, 'Delete the group')),
        table({label: 'Offsets', rows: offsets, key: one => `${one.topic} ${one.partition}`,
          columns: offsetColumns(group, names)}),
        perhapsMore('TOPIC')),
      section(h2('Members'), members.length === 0 ? p({class: 'faint'}, 'The group has no members.')
        : table({label: 'Members', rows: members, key: one => one.member_id, columns: memberColumns})));
  };

  render({name}) {
    return div(
      header({class: 'title'}, h1(a({href: '#/groups'}, 'Groups'), ' / ', name)),
      why('', 'group', name),
      h(Live, {load: this.load, show: this.show}));
  }
}

export const group = name => h(Group, {name});
