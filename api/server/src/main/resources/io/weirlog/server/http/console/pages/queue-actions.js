// The actions on the page of a queue.
import {p} from '../js/dom.js';
import {rpc} from '../js/api.js';
import {act, choice, field} from '../js/action.js';
import {number, plural} from '../js/format.js';
import {unfinishedJobs} from './effects.js';

/** @typedef {(name: string) => void} QueueAction */
/** @typedef {{topic: string, partition?: number, offset?: number | string}} Position */
/** @typedef {(name: string, job: Position) => void} JobAction */

/** @param {string} queue */
export const describe = queue => rpc('QueueService/DescribeQueue', {queue});

/** @type {(queue: string) => Promise<Record<string, string>>} */
const figuresOf = async queue => (await describe(queue)).summary.figures ?? {};

/** @type {(queue: string, action: object) => Promise<number>} */
const control = async (queue, action) => number((await rpc('QueueService/ControlQueue', {queue, ...action})).jobs);

/** @param {Position} job */
export const jobName = ({topic, partition = 0, offset = 0}) => `${topic}-${partition}@${offset}`;

/** @type {QueueAction} */
export const pause = name => act({
  title: `Pause ${name}`,
  verb: 'Pause it',
  plan: async () => p('Workers finish their jobs and get no more. New jobs can still be put. ',
    `The queue has ${plural((await figuresOf(name)).ready, 'ready job')}, and retention still applies to them.`),
  apply: () => control(name, {pause: {}}).then(() => `${name} is paused.`),
});

/** @type {QueueAction} */
export const resume = name => act({
  title: `Resume ${name}`,
  verb: 'Resume it',
  plan: async () => p(`Workers get jobs again. The queue has ${plural((await figuresOf(name)).ready, 'ready job')}.`),
  apply: () => control(name, {resume: {}}).then(() => `${name} is resumed.`),
});

/** @type {QueueAction} */
export const retry = name => act({
  title: `Retry jobs of ${name} now`,
  verb: 'Retry',
  plan: async () => {
    const {waiting, blocked} = await figuresOf(name);
    return p(`All jobs that wait for a retry become ready: ${plural(number(waiting) - number(blocked), 'job')}.`);
  },
  apply: async () => `${plural(await control(name, {retry_all: {}}), 'job')} made ready.`,
});

/** @type {JobAction} */
export const retryJob = (name, job) => act({
  title: `Retry a job of ${name} now`,
  verb: 'Retry',
  plan: async () => p(`${jobName(job)} becomes ready.`),
  apply: async () => `${jobName(job)} ${await control(name, {retry_job: job}) > 0 ? 'is ready' : 'no longer waits for a retry'}.`,
});

/** @type {JobAction} */
export const drop = (name, job) => act({
  title: `Drop a job of ${name}`,
  verb: 'Drop it',
  danger: true,
  plan: async () => p({class: 'notice bad'}, `${jobName(job)} counts as gone, and gets no dead letter. The drop itself deletes no record.`),
  apply: async () => await control(name, {drop_job: job}) > 0 ? `${jobName(job)} is dropped.` : `There is no unfinished job ${jobName(job)}.`,
});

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
  plan: async ({most, way}) => {
    const kicked = Math.min(number((await figuresOf(name)).dead_letters), Number(most || Infinity));
    const readers = way === 'redrive' ? 'All readers of the original topics' : 'Workers';
    return kicked === 0 ? 'The queue has no dead letters.' : p(`${readers} get ${plural(kicked, 'dead job')} again, with new attempts.`);
  },
  apply: async ({most, way}) => {
    const limit = {max_jobs: most || '0'};
    const kicked = way === 'redrive' ? await control(name, {redrive: limit})
      : (await rpc('QueueService/KickQueue', {queue: name, ...limit})).kicked;
    return `${plural(kicked, 'job')} kicked.`;
  },
});

/** @type {QueueAction} */
export const deleteQueue = name => act({
  title: `Delete ${name}`,
  verb: 'Delete it',
  danger: true,
  plan: async () => p({class: 'notice bad'},
    `The workers stop with ${plural(unfinishedJobs(await figuresOf(name)), 'unfinished job')} left. `,
    'Its topics stay, but the queue forgets which jobs are done: a new queue that begins at their start repeats them.'),
  apply: async () => {
    await rpc('QueueService/DeleteQueue', {queue: name});
    location.hash = '#/queues';
    return `${name} is deleted.`;
  },
});
