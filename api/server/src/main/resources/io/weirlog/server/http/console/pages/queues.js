// All queues, with their jobs by state.
// @ts-nocheck
import {a, button, div, h, h1, header, link, span} from '../js/dom.js';
import {all} from '../js/api.js';
import {count, duration, number, seconds} from '../js/format.js';
import {Live, missing, none, nothing, perhapsMore} from '../js/live.js';
import {may, offers} from '../js/rights.js';
import {table} from '../js/table.js';
import {createQueue} from './create-queue.js';

export const oldest = (jobs = {}) => jobs.oldest_age === undefined ? '–' : duration(seconds(jobs.oldest_age));

/** A column of one figure, for rows that have `figures`. */
export const jobs = (title, name, wide) => ({title, cell: one => count(one.figures?.[name]), number: true, wide});

const dead = letters => span({class: number(letters) > 0 ? 'tag bad' : ''}, count(letters));

const columns = [
  {title: 'Queue', cell: one => span(a({href: link('queues', one.queue)}, one.queue), ' ', one.paused && span({class: 'tag warn'}, 'paused'))},
  jobs('Ready', 'ready'),
  jobs('Leased', 'leased', true),
  jobs('Waiting', 'waiting', true),
  {title: 'Dead letters', cell: one => dead(one.figures?.dead_letters), number: true},
  jobs('Done', 'done', true),
  {title: 'Oldest job', cell: one => oldest(one.figures), number: true},
  {title: 'Idle workers', cell: one => count(one.idle_workers), number: true, wide: true},
];

const show = ({items, problems}) => div(
  missing(problems),
  items.length === 0 ? none('queues', ['GROUP'], nothing('There are no queues yet.'))
    : [table({label: 'Queues', columns, rows: items, key: one => one.queue, find: 'Find a queue'}), perhapsMore('GROUP')]);

export const queues = () => div(
  header({class: 'title'}, h1('Queues'),
    offers('QueueService/CreateQueue', 'ALTER_CONFIGS', 'GROUP') && may('READ', 'TOPIC')
      && button({type: 'button', class: 'main', onClick: () => createQueue()}, 'Create a queue')),
  h(Live, {load: () => all('QueueService/ListQueues', 'queues'), show}));
