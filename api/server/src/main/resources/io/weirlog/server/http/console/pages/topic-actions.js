// Creates, changes and deletes topics.
// @ts-nocheck
import {code, div, p, strong} from '../js/dom.js';
import {rpc} from '../js/api.js';
import {bytes, duration, plural, sentence} from '../js/format.js';
import {act, area, choice, field} from '../js/action.js';
import {table} from '../js/table.js';
import {measureTopic, missingUnit, readers, storedRecords, withUnit} from './effects.js';
import {keepSeconds} from './trash.js';

const whole = text => text.trim() === '' ? undefined : Number(text);

/** Parses lines such as retention.ms=1h. A line without = is left for the broker to reject. */
const configs = text => Object.fromEntries(text.split('\n').map(line => line.trim()).filter(Boolean).map(line => {
  const at = line.indexOf('=');
  return at < 0 ? [line, ''] : [line.slice(0, at).trim(), line.slice(at + 1).trim()];
}));

export const createTopic = () => {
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
      area('Configs', values.configs, text => set({configs: text}), {rows: 3, placeholder: 'retention.ms=30d',
        hint: 'One per line. Each topic’s “Configs” tab lists all configs.'})),
    plan: async values => {
      const asked = request(values);
      const {parsed_configs: parsed = {}} = await rpc('AdminService/CreateTopic', {...asked, validate_only: true});
      return div(p('Topic ', strong(asked.name), ' is created with ',
        asked.partitions ? plural(asked.partitions, 'partition') : 'the default number of partitions', ' and ',
        asked.replication_factor ? plural(asked.replication_factor, 'replica') : 'the default number of replicas', '.'),
      Object.entries(parsed).map(([key, value]) => [p(code(`${key}=`), withUnit(key, value)), missingUnit(key, asked.configs[key])]));
    },
    apply: async values => {
      const {topic} = await rpc('AdminService/CreateTopic', request(values));
      return `Topic ${topic.name} was created with ${plural(topic.partitions.length, 'partition')}.`;
    },
  });
};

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
  plan: async ({value}) => {
    const {parsed_configs: parsed = {}, deletion: {warnings = []} = {}} =
      await rpc('AdminService/AlterTopic', {...change(topic, key, value.trim()), validate_only: true, estimate_deletion: true});
    const next = parsed[key] ?? known?.default_value;
    return div(
      table({label: 'Plan', rows: [key], key: String, columns: [
        {title: 'Config', cell: String},
        {title: 'Now', cell: () => withUnit(key, now)},
        {title: 'After', cell: () => [next !== undefined && withUnit(key, next), !(key in parsed) && ' default']},
      ]}),
      missingUnit(key, value.trim()),
      warnings.length === 0 ? p('This change deletes no stored record now.')
        : [warnings.map(text => p({class: 'notice bad'}, sentence(text))),
          await readers(topic, 'Readers miss the deleted records that they have not read yet.')]);
  },
  apply: async ({value}) => {
    await rpc('AdminService/AlterTopic', change(topic, key, value.trim()));
    return `${key} of ${topic} is changed. Brokers apply it shortly.`;
  },
});

const change = (name, key, value) => value === '' ? {name, delete_configs: [key]} : {name, set_configs: {[key]: value}};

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
      const measured = await measureTopic(name) ?? {};
      return div(
        p({class: 'notice bad'}, `This deletes ${storedRecords(measured)} (${bytes(measured.size_bytes)})`
          + ` in ${plural(topic.partition_count, 'partition')}, on every broker. `
          + (keep > 0 ? `The trash keeps them for up to ${duration(keep)}.` : archived ? '' : 'This cannot be undone.')),
        archived && p('The archive keeps its copy for at least ', code('archive.keep.ms'), '.'),
        await readers(name, 'Writers get errors. Readers miss the records that they have not read yet.'));
    },
    apply: async ({undo}) => {
      await rpc('AdminService/DeleteTopic', {name, topic_id: topic.topic_id, erase: undo === 'erase'});
      location.hash = '#/topics';
      return `${name} is ${undo === 'erase' ? 'erased' : 'deleted'}.`;
    },
  });
};
