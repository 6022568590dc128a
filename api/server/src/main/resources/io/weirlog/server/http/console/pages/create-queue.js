// Creates a queue. The broker creates the topics that it lacks.
import {div} from '../js/dom.js';
import {act, choice, durationField, field} from '../js/action.js';

const NEW_QUEUE = {name: '', topic: '', start: 'earliest', lease: '', attempts: '', dead: 'keep', order: 'any', old: 'hold'};

/** @param {typeof NEW_QUEUE} entries An empty field is left out, so that the broker's default applies. */
const request = ({name, topic, start, lease, attempts, dead, order, old}) => ({
  queue: name.trim(),
  topics: ['', name.trim()].includes(topic.trim()) ? [] : [{topic: topic.trim()}],
  settings: {start: {[start]: {}}, dead_topic: dead === 'keep' ? undefined : '', lease: lease || undefined,
    max_attempts: attempts || undefined, order_by_key: order === 'key', hold: old === 'hold' ? undefined : false},
});

export const createQueue = () => act({
  title: 'Create a queue', verb: 'Create it', initial: NEW_QUEUE, call: 'QueueService/CreateQueue', request,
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
