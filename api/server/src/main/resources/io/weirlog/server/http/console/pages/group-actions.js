// Moves a group to other offsets, and deletes it.
// @ts-nocheck
import {code, div, p} from '../js/dom.js';
import {rpc} from '../js/api.js';
import {count, fromField, number, plural, timeTitle} from '../js/format.js';
import {act, choice, field} from '../js/action.js';
import {table} from '../js/table.js';

const SHOWN_MAX = 200;

const PLACES = [['earliest', 'the beginning'], ['latest', 'the end'], ['time', 'a time'], ['offset', 'an offset'],
  ['shift', 'forward or back by records']];

const target = ({to, at, offset, by}) => ({
  earliest: () => ({position: {earliest: {}}}),
  latest: () => ({position: {latest: {}}}),
  time: () => ({position: {timestamp: fromField(at)}}),
  offset: () => ({position: {offset}}),
  shift: () => ({shift_by: by}),
})[to]();

const request = values => ({
  group_id: values.name.trim(),
  offsets: [{topic: values.topic, ...values.partition === '' ? {} : {partition: Number(values.partition)}, ...target(values)}],
});

/** Offsets are counted, so compaction and transactions leave fewer records. */
function effect(results) {
  const placed = results.filter(one => !one.problem);
  const moves = placed.filter(one => one.old_offset !== undefined).map(one => number(one.new_offset) - number(one.old_offset));
  const sum = sign => moves.reduce((total, move) => total + Math.max(0, sign * move), 0);
  return [
    sum(1) > 0 && p({class: 'notice bad'}, `The group skips ${plural(sum(1), 'record')} that it has not read.`),
    sum(-1) > 0 && p({class: 'notice warn'}, `The group reads ${plural(sum(-1), 'record')} again.`),
    moves.length < placed.length && p('Where the group has no offset yet, it starts at the new one and reads no earlier record.'),
    p('No record is deleted, and other groups are not affected.')];
}

const planned = results => div(
  effect(results),
  p(plural(results.length, 'partition') + ':'),
  table({label: 'Plan', rows: results.slice(0, SHOWN_MAX), key: one => one.partition, columns: [
    {title: 'Partition', cell: one => `${one.topic}-${one.partition ?? 0}`},
    {title: 'Next offset now', cell: one => one.old_offset === undefined ? '–' : count(one.old_offset), number: true},
    {title: 'After', cell: one => one.problem ? one.problem.message : count(one.new_offset), number: true},
  ]}));

/** Without `group`, this creates a group whose members will start at the chosen offsets. */
export const seek = group => {
  const topics = [...new Set((group?.offsets ?? []).map(one => one.topic))];
  act({
    title: group ? `Seek ${group.group_id}` : 'Create a group',
    verb: group ? 'Seek' : 'Create it',
    initial: {name: group?.group_id ?? '', topic: topics[0] ?? '', partition: '', to: 'earliest', at: '', offset: '', by: '-100'},
    fields: (values, set) => div(
      !group && field('Name', values.name, name => set({name}), {required: true, autofocus: true,
        hint: 'The group id that consumers use. Without offsets, they start as they are configured.'}),
      field('Topic', values.topic, topic => set({topic}), {required: true}),
      field('Partition', values.partition, partition => set({partition}), {inputMode: 'numeric', pattern: '[0-9]*', hint: 'Empty: all.'}),
      choice('Go to', values.to, to => set({to}), PLACES),
      values.to === 'time' && field(timeTitle(values.at), values.at, at => set({at}), {type: 'datetime-local', step: 1, required: true}),
      values.to === 'offset' && field('Offset', values.offset, offset => set({offset}), {inputMode: 'numeric', pattern: '[0-9]+', required: true}),
      values.to === 'shift' && field('Records', values.by, by => set({by}), {pattern: '-?[0-9]+', required: true,
        hint: 'Negative: back.'})),
    plan: async values =>
      planned((await rpc('GroupsService/SetOffsets', {...request(values), validate_only: true})).results ?? []),
    apply: async values => {
      const {results = []} = await rpc('GroupsService/SetOffsets', request(values));
      const failed = results.filter(one => one.problem);
      if (failed.length > 0) {
        throw new Error(`${plural(failed.length, 'partition')} of ${results.length} could not be moved: ${failed[0].problem.message}`);
      }
      return group ? `${plural(results.length, 'partition')} moved.` : `${values.name.trim()} was created.`;
    },
  });
};

export const deleteGroup = group => act({
  title: `Delete ${group.group_id}`,
  verb: 'Delete it',
  danger: true,
  plan: async () => {
    await rpc('GroupsService/DeleteGroup', {group_id: group.group_id, validate_only: true});
    return div(
      p({class: 'notice bad'}, 'The group and all its offsets are deleted. Consumers that rejoin start as configured (',
        code('auto.offset.reset'), '): they read all stored records again, or skip ',
        group.lag ? plural(group.lag.records, 'unread record') : 'the unread ones', '.'),
      p('No record is deleted.'));
  },
  apply: async () => {
    await rpc('GroupsService/DeleteGroup', {group_id: group.group_id});
    location.hash = '#/groups';
    return `${group.group_id} is deleted.`;
  },
});
