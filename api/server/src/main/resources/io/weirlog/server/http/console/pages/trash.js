// Lists, restores and erases the deleted topics and records that the brokers still keep.
// @ts-nocheck
import {a, button, code, div, h, h1, header, link, p, span} from '../js/dom.js';
import {rpc, serves} from '../js/api.js';
import {ago, bytes, count, duration, plural, seconds, time} from '../js/format.js';
import {act, choice, field} from '../js/action.js';
import {Live, contacts, none, nothing, perhapsMore} from '../js/live.js';
import {rightsTo} from '../js/rights.js';
import {table} from '../js/table.js';

const brokers = ids => `${ids.length === 1 ? 'broker' : 'brokers'} ${ids.join(', ')}`;
const isTopic = entry => entry.kind === 'TRASH_KIND_TOPIC';

function restore(entry, routine) {
  const request = values => ({
    topic: entry.id, routine, new_name: values.name.trim(), without_offsets: values.readers === 'without',
    accept_loss: values.loss === 'accept', keep_source_configs: values.source === 'keep'});
  const formers = Object.entries(entry.former_configs ?? {}).map(([key, value]) => `${key}=${value}`);
  act({
    title: `Restore ${entry.topic}`,
    verb: 'Restore it',
    initial: {name: entry.restoring_as ?? '', readers: 'with', loss: 'refuse', source: 'reset'},
    fields: (values, set) => div(
      field('Name of the new topic', values.name, name => set({name}), {autofocus: true, pattern: '[A-Za-z0-9._\\-]+',
        hint: `Empty: ${entry.topic} if that name is free, and otherwise one like ${entry.topic}.restored.`}),
      choice('Groups and queues', values.readers, readers => set({readers}),
        [['with', 'Get their positions back'], ['without', 'Are left out']]),
      formers.length > 0 && choice(`Configs of ${entry.topic}`, values.source, source => set({source}),
        [['reset', `Go back to ${formers.join(', ')}`], ['keep', 'Stay as they are']]),
      choice('If records are missing', values.loss, loss => set({loss}),
        [['refuse', 'Stop the restore'], ['accept', 'Restore the others']])),
    call: 'TrashService/RestoreTrash',
    request,
    resumes: true,
  });
}

/** Without an entry it erases all. */
const empty = entry => act({
  title: entry ? `Erase ${entry.topic}` : 'Empty the trash',
  verb: entry ? 'Erase it' : 'Erase all',
  danger: true,
  call: 'TrashService/EmptyTrash',
  request: () => entry ? {topic: entry.id} : {all: true},
});

const CONTENTS = [
  {title: 'Topic', cell: one => isTopic(one) ? span({title: one.id}, one.topic) : a({href: link('topics', one.topic)}, one.topic)},
  {title: 'Deleted', cell: one => isTopic(one) ? 'topic' : 'records'},
  {title: 'Records', number: true, cell: one => count(one.records)},
  {title: 'Size', number: true, wide: true, cell: one => bytes(one.size_bytes)},
];

const state = entry => entry.restoring_as ? span({class: 'tag warn'}, `restoring as ${entry.restoring_as}`)
  : entry.complete ? span({class: 'tag good'}, 'complete') : span({class: 'tag warn'}, 'incomplete');

const columns = (may, routine) => [
  ...CONTENTS,
  {title: 'Since', wide: true, cell: one => one.since && span({title: time(one.since)}, ago(one.since))},
  {title: 'Expires in', wide: true,
    cell: one => one.until && span({title: time(one.until)}, duration((Date.parse(one.until) - Date.now()) / 1000))},
  {title: 'State', wide: true, cell: state},
  serves('TrashService/RestoreTrash') && {title: 'Actions', cell: one => may('DELETE', one.topic) && [
    may('READ', one.topic) && button({type: 'button', 'aria-label': `Restore ${one.topic}`, onClick: () => restore(one, routine)}, 'Restore'), ' ',
    button({type: 'button', 'aria-label': `Erase ${one.topic}`, onClick: () => empty(one)}, 'Erase')]},
];

const vacant = ({keep}) => seconds(keep) > 0
  ? none('entries', ['TOPIC'], nothing('The trash is empty.', span(`It keeps deleted topics and records for ${duration(seconds(keep))}.`)))
  : nothing('The trash is off.', span('The setting ', code('trash.keep.ms'), ' switches it on for later deletions.'));

function show(list) {
  const {entries = [], absent_brokers: absent = [], omitted_topics: omitted = 0, may, routine} = list;
  return div(
    absent.length > 0 && div({class: 'notice warn'}, `No answer from ${brokers(absent)}, which may hold more.`,
      contacts(absent)),
    entries.length === 0 ? vacant(list)
      : [table({label: 'Trash', rows: entries, key: one => one.id, columns: columns(may, routine)}), perhapsMore('TOPIC')],
    omitted > 0 && p(a({href: link('trash', 'routine')}, `Show the finished or skipped jobs of ${plural(omitted, 'topic')}`)),
    routine && p(a({href: link('trash')}, 'Hide the finished or skipped jobs')),
    entries.some(one => may('DELETE', one.topic)) && serves('TrashService/EmptyTrash')
      && p(button({type: 'button', onClick: () => empty()}, 'Empty the trash')));
}

async function load(routine) {
  const list = await rpc('TrashService/ListTrash', {routine});
  return {...list, routine, may: await rightsTo('TOPIC', (list.entries ?? []).map(one => one.topic))};
}

export const trash = view => div(header({class: 'title'}, h1('Trash')),
  h(Live, {key: view, load: () => load(view === 'routine'), every: 10, show}));
