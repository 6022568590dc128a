// Creates a queue. The broker creates the topics that it lacks.
import {div, p, strong} from '../js/dom.js';
import {rpc} from '../js/api.js';
import {act, choice, durationField, field} from '../js/action.js';
import {sentence} from '../js/format.js';
import {demand} from '../js/rights.js';
import {measureTopic, storedRecords} from './effects.js';
import {describe} from './queue-actions.js';

const NEW_QUEUE = {name: '', topic: '', start: 'earliest', lease: '', attempts: '', dead: 'keep', order: 'any', old: 'hold'};

/** @param {typeof NEW_QUEUE} entries */
function names({name, topic, dead}) {
  const queue = name.trim();
  return {queue, source: topic.trim() || queue, letters: dead === 'keep' ? queue + '.dead' : ''};
}

/** @param {string} name */
const newTopic = async name => {
  await rpc('AdminService/CreateTopic', {name, validate_only: true});
  return p('Topic ', strong(name), ' is created.');
};

/** @type {(entries: typeof NEW_QUEUE, records: string) => Promise<unknown>} */
async function existingTopic(entries, records) {
  const {queue, source} = names(entries);
  /** @type {{topic: {configs?: {key: string, value?: string}[]}}} */
  const {topic: {configs = []}} = await rpc('AdminService/DescribeTopic', {name: source, max_partitions: 0});
  // A queue that decides a topic's retention always begins at its start.
  const deletes = configs.some(one => one.key === 'retention.queue' && one.value === queue);
  return [
    p('Topic ', strong(source), ` has ${records}. `, deletes || entries.start === 'earliest' ? 'Each becomes a job at once.' : 'The queue skips them.'),
    deletes ? p({class: 'notice bad'}, 'The topic’s retention.queue names this queue, so finished jobs are deleted for all readers.')
      : p('Other readers are not affected.')];
}

/** @param {typeof NEW_QUEUE} entries */
async function plan(entries) {
  const {queue, source, letters} = names(entries);
  await demand('ALTER_CONFIGS', 'GROUP', queue);
  await demand('READ', 'TOPIC', source);
  if (letters) {
    await demand('WRITE', 'TOPIC', letters);
  }
  if (await describe(queue).then(() => true, () => false)) {
    throw new Error(`Queue ${queue} exists already.`);
  }
  const measured = await measureTopic(source);
  if (!measured && source !== queue) {
    throw new Error(`There is no topic ${source}.`);
  }
  return div(
    measured ? await existingTopic(entries, storedRecords(measured)) : await newTopic(source),
    letters && !await measureTopic(letters) && await newTopic(letters),
    p('Workers of queue ', strong(queue), ` get each new record of ${source} as a job.`),
    letters ? p(`Jobs that fail too often go to ${letters}.`) : p({class: 'notice warn'}, 'Jobs that fail too often are only counted.'));
}

/** @param {typeof NEW_QUEUE} entries */
async function apply(entries) {
  const {queue, source, letters} = names(entries);
  /** @type {{warnings?: string[]}} */
  const {warnings = []} = await rpc('QueueService/CreateQueue', {queue, topics: source === queue ? [] : [{topic: source}], settings: {
    start: {[entries.start]: {}}, dead_topic: letters, lease: entries.lease || undefined,
    max_attempts: entries.attempts || undefined, order_by_key: entries.order === 'key',
    hold: entries.old === 'hold' ? undefined : false,
  }});
  return [p(`Queue ${queue} was created.`), warnings.map(text => p({class: 'notice warn'}, sentence(text)))];
}

export const createQueue = () => act({
  title: 'Create a queue', verb: 'Create it', initial: NEW_QUEUE, plan, apply,
  fields: (values, set) => div({class: 'columns'},
    field('Name', values.name, name => set({name}), {required: true, autofocus: true, hint: 'The rules for groups apply to it.'}),
    field('Topic', values.topic, topic => set({topic}), {hint: 'Empty: the one with the queue’s name.'}),
    choice('Begin at', values.start, start => set({start}), [['earliest', 'the first record'], ['latest', 'the next new record']]),
    choice('Order', values.order, order => set({order}), [['any', 'any'], ['key', 'one job of a key at a time']]),
    durationField('Lease', values.lease, lease => set({lease}), {placeholder: '30s', hint: 'How long a silent worker keeps a job.'}),
    field('Attempts', values.attempts, attempts => set({attempts}),
      {inputMode: 'numeric', pattern: '[1-9][0-9]*', hint: 'Empty: the broker’s default.'}),
    choice('Old jobs', values.old, old => set({old}), [['hold', 'stay until they are finished'], ['expire', 'expire (no hold)']]),
    choice('Dead jobs', values.dead, dead => set({dead}), [['keep', 'go to a topic of their own'], ['count', 'are only counted']])),
});
