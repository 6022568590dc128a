// Creates, changes and deletes topics.
// @ts-nocheck
import {div, p} from '../js/dom.js';
import {act, area, choice, field} from '../js/action.js';

const whole = text => text.trim() === '' ? undefined : Number(text);

/** Parses lines such as retention.ms=1h. A line without = is left for the broker to reject. */
const configs = text => Object.fromEntries(text.split('\n').map(line => line.trim()).filter(Boolean).map(line => {
  const at = line.indexOf('=');
  return at < 0 ? [line, ''] : [line.slice(0, at).trim(), line.slice(at + 1).trim()];
}));

export const createTopic = () => act({
  title: 'Create a topic',
  verb: 'Create it',
  initial: {name: '', partitions: '', replicas: '', configs: ''},
  fields: (values, set) => div(
    field('Name', values.name, name => set({name}), {required: true, autofocus: true, pattern: '[A-Za-z0-9._\\-]+',
      hint: 'Letters, digits, dots, dashes and underscores.'}),
    field('Partitions', values.partitions, partitions => set({partitions}), {inputMode: 'numeric', pattern: '[0-9]*',
      hint: 'Empty: the broker’s default. You can add partitions later, but not remove them.'}),
    field('Replicas', values.replicas, replicas => set({replicas}), {inputMode: 'numeric', pattern: '[0-9]*',
      hint: 'Empty: 3, or as many as there are brokers.'}),
    area('Configs', values.configs, text => set({configs: text}), {rows: 3, placeholder: 'retention.ms=30d',
      hint: 'One per line. Each topic’s “Configs” tab lists all configs.'})),
  call: 'AdminService/CreateTopic',
  request: values => ({
    name: values.name.trim(), partitions: whole(values.partitions), replication_factor: whole(values.replicas),
    configs: configs(values.configs)}),
});

const unitsOf = key => key.endsWith('.ms') ? ' That is milliseconds, unless it has a unit, as in 90s, 30m, 12h or 7d.'
  : key.endsWith('.bytes') ? ' That is bytes, unless it has a unit, as in 64MiB or 10GB.' : '';

/** `config` is the topic's current entry, and `known` has its description. */
export const alterConfig = (topic, {key, value: now = ''}, known) => act({
  title: `${key} of ${topic}`,
  verb: 'Change it',
  initial: {value: now},
  fields: (values, set) => div(
    p(known?.description),
    field('Value', values.value, value => set({value}), {autofocus: true,
      hint: `It takes ${known?.allowed ?? 'text'}.${unitsOf(key)} Empty: the default.`})),
  call: 'AdminService/AlterTopic',
  request: ({value}) => value.trim() === '' ? {name: topic, delete_configs: [key]} : {name: topic, set_configs: {[key]: value.trim()}},
});

export const addPartitions = topic => act({
  title: `Add partitions to ${topic.name}`,
  verb: 'Add them',
  initial: {partitions: String(topic.partition_count + 1)},
  fields: (values, set) => field('Partitions', values.partitions, partitions => set({partitions}), {
    inputMode: 'numeric', pattern: '[0-9]+', required: true, autofocus: true,
    hint: `Now there are ${topic.partition_count}.`}),
  call: 'AdminService/CreatePartitions',
  request: ({partitions}) => ({name: topic.name, partitions: whole(partitions)}),
});

export const deleteTopic = name => act({
  title: `Delete ${name}`,
  verb: 'Delete it',
  danger: true,
  initial: {entered: '', undo: 'keep'},
  fields: ({entered, undo}, set) => div(
    field('Name of the topic', entered, text => set({entered: text}), {autofocus: true, required: true,
      hint: `Enter ${name} to confirm.`}),
    choice('Undo', undo, chosen => set({undo: chosen}),
      [['keep', 'Keep the records in the trash, if it is on'], ['erase', 'Erase the records at once']])),
  call: 'AdminService/DeleteTopic',
  request: ({entered, undo}) => {
    if (entered.trim() !== name) {
      throw new Error(`That is not the name of this topic, ${name}.`);
    }
    return {name, erase: undo === 'erase'};
  },
  done: report => {
    location.hash = '#/topics';
    return report;
  },
});
