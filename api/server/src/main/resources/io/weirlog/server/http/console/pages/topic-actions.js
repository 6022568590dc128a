// Creates, changes and deletes topics.
// @ts-nocheck
import {code, div, p, strong} from '../js/dom.js';
import {rpc} from '../js/api.js';
import {duration, plural} from '../js/format.js';
import {act, area, choice, field} from '../js/action.js';
import {table} from '../js/table.js';
import {keepSeconds} from './trash.js';

const whole = text => text.trim() === '' ? undefined : Number(text);

/** Parses lines such as retention.ms=3600000. A line without = is left for the broker to reject. */
const configs = text => Object.fromEntries(text.split('\n').map(line => line.trim()).filter(Boolean).map(line => {
  const at = line.indexOf('=');
  return at < 0 ? [line, ''] : [line.slice(0, at).trim(), line.slice(at + 1).trim()];
}));

export const createTopic = after => {
  const request = values => ({
    name: values.name.trim(), partitions: whole(values.partitions), replication_factor: whole(values.replicas),
    configs: configs(values.configs)});
  act({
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
      area('Configs', values.configs, text => set({configs: text}), {rows: 3, placeholder: 'retention.ms=86400000',
        hint: 'One per line. Each topic’s “Configs” tab lists all configs.'})),
    plan: async values => {
      const asked = request(values);
      await rpc('AdminService/CreateTopic', {...asked, validate_only: true});
      return div(p('Topic ', strong(asked.name), ' is created with ',
        asked.partitions ? plural(asked.partitions, 'partition') : 'the default number of partitions', ' and ',
        asked.replication_factor ? plural(asked.replication_factor, 'replica') : 'the default number of replicas', '.'),
      ...Object.entries(asked.configs).map(([key, value]) => p(code(`${key}=${value}`))));
    },
    apply: async values => {
      const {topic} = await rpc('AdminService/CreateTopic', request(values));
      return `Topic ${topic.name} was created with ${plural(topic.partitions.length, 'partition')}.`;
    },
    after,
  });
};

/** `config` is the topic's current entry, and `known` has its description. */
export const alterConfig = (topic, config, known, after) => act({
  title: config.key,
  verb: 'Change it',
  initial: {value: config.value ?? ''},
  fields: (values, set) => div(
    p(known?.description),
    field('Value', values.value, value => set({value}), {autofocus: true,
      hint: `It takes ${known?.allowed ?? 'text'}. Empty: the default, ${known?.default_value ?? 'as for new topics'}.`})),
  plan: async ({value}) => {
    const {deletion} = await rpc('AdminService/AlterTopic', {
      ...change(topic, config.key, value), validate_only: true, estimate_deletion: true});
    return div(table({label: 'Plan', rows: [config], key: one => one.key, columns: [
      {title: 'Config', cell: one => one.key},
      {title: 'Now', cell: one => code(one.value)},
      {title: 'After', cell: () => code(value === '' ? `${known?.default_value ?? 'as for new topics'} (default)` : value)},
    ]}), ...(deletion?.warnings ?? []).map(text => p({class: 'notice bad'}, `${text[0].toUpperCase()}${text.slice(1)}.`)));
  },
  apply: async ({value}) => {
    await rpc('AdminService/AlterTopic', change(topic, config.key, value));
    return `${config.key} of ${topic} is changed. Brokers apply it shortly.`;
  },
  after,
});

const change = (name, key, value) => value === '' ? {name, delete_configs: [key]} : {name, set_configs: {[key]: value}};

export const addPartitions = (topic, after) => act({
  title: `Add partitions to ${topic.name}`,
  verb: 'Add them',
  initial: {partitions: String(topic.partition_count + 1)},
  fields: (values, set) => field('Partitions', values.partitions, partitions => set({partitions}), {
    inputMode: 'numeric', pattern: '[0-9]+', required: true, autofocus: true,
    hint: `Now there are ${topic.partition_count}.`}),
  plan: async ({partitions}) => {
    await rpc('AdminService/CreatePartitions', {name: topic.name, partitions: whole(partitions), validate_only: true});
    return div(p(`${topic.name} will have ${partitions} partitions instead of ${topic.partition_count}.`),
      p('Records with a key may go to another partition afterwards, so their order relative to earlier records is lost.'));
  },
  apply: async ({partitions}) => {
    await rpc('AdminService/CreatePartitions', {name: topic.name, partitions: whole(partitions)});
    return `${topic.name} has ${partitions} partitions.`;
  },
  after,
});

export const deleteTopic = name => {
  let topic;
  act({
    title: `Delete ${name}`,
    verb: 'Delete it',
    danger: true,
    initial: {entered: '', undo: 'keep'},
    fields: ({entered, undo}, set) => div(
      field('Name of the topic', entered, text => set({entered: text}), {autofocus: true, required: true,
        hint: `Enter ${name} to confirm.`}),
      choice('Undo', undo, chosen => set({undo: chosen}),
        [['keep', 'Keep the records in the trash, if it is on'], ['erase', 'Erase the records at once']])),
    plan: async ({entered, undo}) => {
      if (entered.trim() !== name) {
        throw new Error(`That is not the name of this topic, ${name}.`);
      }
      topic = (await rpc('AdminService/DescribeTopic', {name, max_partitions: 0})).topic;
      const keep = undo === 'erase' ? 0 : await keepSeconds(name);
      const archived = topic.configs?.some(one => one.key === 'remote.storage.enable' && one.value === 'true');
      return div(
        p({class: 'notice bad'}, `All records are deleted, in ${plural(topic.partition_count, 'partition')} and on every broker. `
          + (keep > 0 ? `The trash keeps them for up to ${duration(keep)}.` : archived ? '' : 'This cannot be undone.')),
        archived && p('The archive keeps its copy for at least ', code('archive.keep.ms'), '.'));
    },
    apply: async ({undo}) => {
      await rpc('AdminService/DeleteTopic', {name, topic_id: topic.topic_id, erase: undo === 'erase'});
      location.hash = '#/topics';
      return `${name} is ${undo === 'erase' ? 'erased' : 'deleted'}.`;
    },
  });
};
