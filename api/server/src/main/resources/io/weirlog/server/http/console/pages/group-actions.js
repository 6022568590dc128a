// Moves a group to other offsets, and deletes it.
import {div} from '../js/dom.js';
import {fromField, timeTitle} from '../js/format.js';
import {act, choice, field} from '../js/action.js';

/** @typedef {{group_id: string, offsets?: {topic: string}[]}} Group */
/** @typedef {Record<'name' | 'topic' | 'partition' | 'to' | 'at' | 'offset' | 'by', string>} Entries */

/** Pages show numbers as 1,235, and people copy them. */
const NUMBER = '([0-9]+|[0-9]{1,3}(,[0-9]{3})+)';

const PLACES = [['earliest', 'the beginning'], ['latest', 'the end'], ['time', 'a time'], ['offset', 'an offset'],
  ['shift', 'forward or back by records']];

/** @param {Entries} entries */
const target = ({to, at, offset, by}) => to === 'shift' ? {shift_by: by.replaceAll(',', '')}
  : {position: to === 'time' ? {timestamp: fromField(at)} : to === 'offset' ? {offset: offset.replaceAll(',', '')} : {[to]: {}}};

/** @param {Group} [group] without it, this creates a group whose members will start at the chosen offsets */
export const seek = group => act({
  title: group ? `Seek ${group.group_id}` : 'Create a group',
  verb: group ? 'Seek' : 'Create it',
  initial: {name: group?.group_id ?? '', topic: group?.offsets?.[0]?.topic ?? '', partition: '',
    to: 'earliest', at: '', offset: '', by: '-100'},
  fields: (values, set) => div(
    !group && field('Name', values.name, name => set({name}), {required: true, autofocus: true,
      hint: 'The group id that consumers use. Without offsets, they start as they are configured.'}),
    field('Topic', values.topic, topic => set({topic}), {required: true}),
    field('Partition', values.partition, partition => set({partition}), {inputMode: 'numeric', pattern: '[0-9]*', hint: 'Empty: all.'}),
    choice('Go to', values.to, to => set({to}), PLACES),
    values.to === 'time' && field(timeTitle(values.at), values.at, at => set({at}), {type: 'datetime-local', step: 1, required: true}),
    values.to === 'offset' && field('Offset', values.offset, offset => set({offset}), {inputMode: 'numeric', pattern: NUMBER, required: true}),
    values.to === 'shift' && field('Records', values.by, by => set({by}), {pattern: '-?' + NUMBER, required: true,
      hint: 'Negative: back.'})),
  call: 'GroupsService/SetOffsets',
  request: values => ({
    group_id: values.name.trim(),
    only_new_group: !group,
    offsets: [{topic: values.topic.trim(), partition: values.partition ? Number(values.partition) : undefined, ...target(values)}],
  }),
});

/** @type {(group: string, topic: string, partition: number, offset: number | string) => void} */
export const skip = (group, topic, partition, offset) => act({
  title: `Skip record ${offset} of ${topic}-${partition}`,
  verb: 'Skip it',
  call: 'GroupsService/SetOffsets',
  request: () => ({group_id: group, offsets: [{topic, partition, position: {offset: String(BigInt(offset) + 1n)}}]}),
});

/** @param {Group} group */
export const deleteGroup = ({group_id: name}) => act({
  title: `Delete ${name}`,
  verb: 'Delete it',
  danger: true,
  call: 'GroupsService/DeleteGroup',
  request: () => ({group_id: name}),
  done: report => {
    location.hash = '#/groups';
    return report;
  },
});
