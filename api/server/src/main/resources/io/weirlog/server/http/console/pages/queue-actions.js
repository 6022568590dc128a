// The actions on the page of a queue.
import {rpc} from '../js/api.js';
import {act, choice, field} from '../js/action.js';

/** @typedef {(name: string) => void} QueueAction */
/** @typedef {{topic: string, partition?: number, offset?: number | string}} Position */
/** @typedef {(name: string, job: Position) => void} JobAction */

/** @param {string} queue */
export const describe = queue => rpc('QueueService/DescribeQueue', {queue});

/** @param {Position} job */
export const jobName = ({topic, partition = 0, offset = 0}) => `${topic}-${partition}@${offset}`;

/** @type {(queue: string, title: string, verb: string, action: object, danger?: boolean) => void} */
const control = (queue, title, verb, action, danger) =>
  act({title, verb, danger, call: 'QueueService/ControlQueue', request: () => ({queue, ...action})});

/** @type {QueueAction} */
export const pause = name => control(name, `Pause ${name}`, 'Pause it', {pause: {}});

/** @type {QueueAction} */
export const resume = name => control(name, `Resume ${name}`, 'Resume it', {resume: {}});

/** @type {QueueAction} */
export const retry = name => control(name, `Retry jobs of ${name} now`, 'Retry', {retry_all: {}});

/** @type {JobAction} */
export const retryJob = (name, job) => control(name, `Retry a job of ${name} now`, 'Retry', {retry_job: job});

/** @type {JobAction} */
export const drop = (name, job) => control(name, `Drop a job of ${name}`, 'Drop it', {drop_job: job}, true);

/** @type {JobAction} */
export const kickJob = (name, job) => control(name, `Kick a dead job of ${name}`, 'Kick it', {kick_job: job});

/** @type {(record: import('./record.js').Found, name: string) => string} Returns a header that the queue adds to a dead job. */
export function told(record, name) {
  const value = record.headers.find(one => one.key === 'weirlog.dead.' + name)?.value;
  return typeof value === 'string' ? value : '';
}

/** @type {QueueAction} */
export const kick = name => act({
  title: `Kick dead jobs of ${name}`,
  verb: 'Kick them',
  initial: {most: '', way: 'kick'},
  fields: (values, set) => [
    field('Jobs', values.most, most => set({most}),
      {autofocus: true, inputMode: 'numeric', pattern: '[1-9][0-9]*', hint: 'The oldest first. Empty: all.'}),
    choice('Delivery', values.way, way => set({way}),
      [['kick', 'From the dead topic'], ['redrive', 'Through the original topic, also for Kafka’s clients']])],
  call: ({way}) => way === 'redrive' ? 'QueueService/ControlQueue' : 'QueueService/KickQueue',
  request: ({most, way}) => ({queue: name, ...way === 'redrive' ? {redrive: {max_jobs: most || '0'}} : {max_jobs: most || '0'}}),
});

/** @type {QueueAction} */
export const deleteQueue = name => act({
  title: `Delete ${name}`,
  verb: 'Delete it',
  danger: true,
  call: 'QueueService/DeleteQueue',
  request: () => ({queue: name}),
  done: report => {
    location.hash = '#/queues';
    return report;
  },
});
