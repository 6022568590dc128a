// Shows what is wrong: one card for each cause, with its consequences, links and commands.
import {a, code, details, div, h, li, link, p, span, strong, summary, ul} from './dom.js';
import {inform} from './action.js';
import {explain, servesRecords} from './api.js';
import {copyButton} from './copy.js';
import {age, ago, plural} from './format.js';
import {Live} from './live.js';
import {may} from './rights.js';
import {recordLink} from './route.js';

/**
 * @typedef {object} Finding
 * @property {string} what
 * @property {string} [kind]
 * @property {string} [severity]
 * @property {number} [caused_by] the index of its cause in the same list
 * @property {string} [since]
 * @property {boolean} [since_earlier]
 * @property {string} [cause]
 * @property {string} [remedy]
 * @property {string[]} [commands]
 * @property {Record<string, string>} [command_warnings] what a command loses
 * @property {Record<string, string>} [about]
 */

/** @typedef {{summary: string, findings: Finding[], left_out: number}} Explanation */

/** Later causes are folded, so that the page below them stays in sight. */
const CAUSES_UNFOLDED = 2;
const CONSEQUENCES_SHOWN = 5;

/** @param {string} text */
export const command = text => div({class: 'command'}, code(text), copyButton('Copy', () => text, 'Copy ' + text));

/**
 * A destructive command has no button until its warning is opened.
 *
 * @param {Finding} finding
 */
const commands = ({commands: all = [], command_warnings: warnings = {}}) => [
  all.filter(text => !warnings[text]).map(command),
  all.filter(text => warnings[text]).map(text =>
    details({class: 'destructive'}, summary('A command that loses data'), p(warnings[text]), command(text)))];

/** @param {Finding} finding */
function links({about = {}}) {
  const {broker_id: broker, topic, partition, offset, group_id: group, queue, transactional_id: transaction} = about;
  /** @type {(title: string, href: string) => unknown} */
  const to = (title, href) => href !== location.hash
    && a({href, onClick: () => document.querySelectorAll('dialog').forEach(open => open.close())}, title, ' →');
  return div({class: 'links'},
    topic && partition && offset && servesRecords() && may('READ', 'TOPIC')
      && to(`Record ${offset} of ${topic}-${partition}`, recordLink(topic, partition, offset, group)),
    group && to(`Group ${group}`, link('groups', group)),
    queue && to(`Queue ${queue}`, link('queues', queue)),
    broker && to(`Broker ${broker}`, link('cluster', broker)),
    topic && to(`Topic ${topic}`, link('topics', topic, 'partitions')),
    transaction && to('Transactions', link('transactions')));
}

/**
 * A slow append is an event; other findings last.
 *
 * @param {Finding} finding
 */
const when = ({kind, since, since_earlier: earlier}) => since && span({class: 'faint since'},
  kind === 'APPEND_TIMES' ? ago(since) : `${earlier ? 'for more than' : 'for'} ${age(since)}`);

/** @param {string} [text] with commands in backticks */
const prose = text => text && p(text.split(/`(weirlog [^`]+)`/).map((part, i) => i % 2 === 1 ? code(part) : part));

/** @param {Finding} one */
const body = one => [prose(one.cause), prose(one.remedy), links(one), commands(one)];

/** @param {Finding} one */
const consequence = one => details(summary(one.what), body(one));

/** @param {Finding[]} list */
const consequences = list => list.length > 0 && div({class: 'consequences'},
  span({class: 'faint'}, plural(list.length, 'consequence')),
  list.slice(0, CONSEQUENCES_SHOWN).map(consequence),
  list.length > CONSEQUENCES_SHOWN
    && details(summary(`${list.length - CONSEQUENCES_SHOWN} more`), list.slice(CONSEQUENCES_SHOWN).map(consequence)));

/** @param {Finding} one */
const isCause = one => one.caused_by === undefined;

/** @param {Finding[]} list */
export const findings = list => ul({class: 'findings'}, list.filter(isCause).map((one, rank) => {
  const index = list.indexOf(one);
  const head = [when(one), one.severity === 'CRITICAL' && [span({class: 'tag bad'}, 'critical'), ' '], strong(one.what)];
  const rest = [body(one), consequences(list.filter(other => other.caused_by === index))];
  return li({'data-severity': one.severity}, rank < CAUSES_UNFOLDED ? [head, rest] : details(summary(head), rest));
}));

/**
 * Screen readers announce only the number of findings: their durations change all the time.
 *
 * @param {string} fine
 * @returns {(explained: Explanation) => unknown}
 */
const explanation = fine => ({summary: text, findings: list, left_out: left}) => list.length === 0
  ? fine && div({class: 'notice good', role: 'status'}, strong(fine), ': ', text)
  : div(span({class: 'hidden', role: 'status'}, plural(list.filter(isCause).length, 'finding')), findings(list),
    left > 0 && p({class: 'faint'}, `${left} more are not shown.`));

/**
 * Keeps the findings about a subject up to date.
 *
 * @param {string} fine the heading if there are none; empty: nothing is shown then
 * @param {...string} subject
 */
export const why = (fine, ...subject) =>
  h(Live, {about: subject.join('/'), load: () => explain(...subject), every: 15, quiet: !fine, show: explanation(fine)});

/**
 * Shows the findings about several subjects in a dialog, each once.
 *
 * @param {string} title
 * @param {...string[]} subjects
 */
export const tell = (title, ...subjects) => inform(title, async () => {
  /** @type {Explanation[]} */
  const told = await Promise.all(subjects.map(subject => explain(...subject)));
  const known = new Map(told.flatMap(one => one.findings).map(one => [one.what, {...one, caused_by: undefined}]));
  return div(p(told[0].summary), known.size > 0 ? findings([...known.values()]) : p({class: 'faint'}, 'No problems found.'));
});
