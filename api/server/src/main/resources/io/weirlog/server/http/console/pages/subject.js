// One subject: its versions, and the text of one with its differences from another.
import {Component, a, button, code, details, div, h, h1, h2, header, label, link, option, p, pre, section, select, span, summary}
  from '../js/dom.js';
import {all, rpc, serves} from '../js/api.js';
import {copyButton} from '../js/copy.js';
import {diff} from '../js/diff.js';
import {count, plural, word} from '../js/format.js';
import {laidOut} from '../js/json.js';
import {Live} from '../js/live.js';
import {rightsTo} from '../js/rights.js';
import {table} from '../js/table.js';
import {FORMATS, registerSchema, topicOf} from './register-schema.js';

/** @import {Line} from '../js/diff.js' */
/** @import {Schema} from './register-schema.js' */
/** @typedef {{subject: string, version: number, id: number, deleted?: boolean, schema: Schema}} Version */

const PAGE = 10;
/** The unchanged lines that stay visible beside a change. */
const CONTEXT = 8;
/** More lines would freeze the page. */
const LINES_MAX = 20000;
/** Stands for “compared with nothing” in the URL. */
const ALONE = 'alone';

/** @param {Version} one */
export const formatOf = one => FORMATS[one.schema.type];

/** @param {Version} one */
export const versionLink = one => span(one.deleted && [span({class: 'tag warn'}, 'deleted'), ' '],
  a({href: link('schemas', one.subject, one.version), 'aria-label': `Version ${one.version} of ${one.subject}`}, `v${one.version}`));

/** @param {string} text an import may have stored any */
function isJson(text) {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** @param {Schema} schema */
const linesOf = ({type, text}) => type === 'SCHEMA_TYPE_PROTOBUF' || !isJson(text) ? text.trimEnd().split('\n') : laidOut(text);

/** @param {Schema} schema */
const referenceLines = ({references = []}) => references.map(one => `reference ${one.name}: ${one.subject}, version ${one.version}`);

/** @type {(version: Version) => Promise<Schema>} */
const fetched = async ({subject, version}) =>
  (await rpc('SchemaService/GetSchemaVersion', {subject, version, include_deleted: true})).version.schema;

/**
 * @param {Version} shown
 * @param {Version} [other]
 */
async function compare(shown, other) {
  const [schema, base] = await Promise.all([fetched(shown), other && fetched(other)]);
  const [after, before = after] = (base ? [schema, base] : [schema]).map(linesOf);
  const lines = diff(before.slice(0, LINES_MAX), after.slice(0, LINES_MAX));
  const references = base ? diff(referenceLines(base), referenceLines(schema)).filter(line => line.change !== ' ') : [];
  return {schema, other, lines: [...references, ...lines], cut: Math.max(before.length, after.length) > LINES_MAX};
}

/** @param {Line[]} lines with one kind of change */
const block = lines => lines.length > 0 && pre({class: {' ': '', '-': 'bad', '+': 'good'}[lines[0].change]},
  lines.map(line => `${line.change} ${line.text}`).join('\n'));

/** @param {Line[]} lines */
function blocks(lines) {
  const starts = lines.flatMap((line, i) => line.change === lines[i - 1]?.change ? [] : [i]);
  return starts.flatMap((start, i) => {
    const run = lines.slice(start, starts[i + 1]);
    const hidden = run.slice(CONTEXT, -CONTEXT);
    return run[0].change !== ' ' || starts.length === 1 || hidden.length < CONTEXT ? [block(run)]
      : [block(run.slice(0, CONTEXT)), details(summary(plural(hidden.length, 'unchanged line')), block(hidden)), block(run.slice(-CONTEXT))];
  });
}

/**
 * @param {Awaited<ReturnType<typeof compare>>} compared
 * @param {(schema: Schema) => void} [edit] absent if the user may not add versions
 */
function schemaText({schema, other, lines, cut}, edit) {
  /** @param {string} change */
  const changed = change => lines.filter(line => line.change === change).length;
  return div(
    div({class: 'summary'},
      copyButton('Copy the schema', () => schema.text),
      edit && button({type: 'button', onClick: () => edit({...schema, text: linesOf(schema).join('\n')})}, 'Add a version'),
      other && span({role: 'status'},
        `${plural(changed('+'), 'line')} added and ${count(changed('-'))} removed, compared with version ${other.version}.`)),
    cut && div({class: 'notice warn'}, `Only the first ${count(LINES_MAX)} lines are shown and compared.`),
    div({class: 'schema'}, blocks(lines)),
    schema.references?.map(one => p('References ', code(one.name), ': ',
      a({href: link('schemas', one.subject, one.version, ALONE)}, `${one.subject}, version ${one.version}`))));
}

/**
 * @param {Version[]} versions newest first
 * @param {Version} shown
 * @param {string} [chosen] the version to compare with, by default the one before
 * @param {(schema: Schema) => void} [edit]
 */
function comparison(versions, shown, chosen, edit) {
  const other = versions.find(one => chosen ? String(one.version) === chosen : one.version < shown.version && !one.deleted);
  /** @param {{target: HTMLSelectElement}} event */
  const choose = event => {
    location.hash = link('schemas', shown.subject, shown.version, event.target.value);
  };
  return section(
    div({class: 'title'}, h2(`Version ${shown.version}`),
      versions.length > 1 && label('Compare with ', select({value: String(other?.version ?? ALONE), onChange: choose},
        option({value: ALONE}, 'nothing'),
        versions.filter(one => one !== shown).map(one => option({value: String(one.version)}, `version ${one.version}`))))),
    h(Live, {about: [shown.version, shown.id, other?.version, other?.id].join(), every: 0,
      load: () => compare(shown, other), show: (/** @type {any} */ compared) => schemaText(compared, edit)}));
}

export class Subject extends Component {
  load = async () => {
    const {subject} = this.props;
    const [{items}, {effective}, may] = await Promise.all([
      all('SchemaService/ListSchemaVersions', 'versions', {subject, include_deleted: true}),
      rpc('SchemaService/GetSchemaSettings', {subject}), rightsTo('TOPIC', [topicOf(subject)])]);
    return {versions: items.reverse(), effective, writable: serves('SchemaService/RegisterSchema') && may('WRITE')};
  };

  /** @type {(loaded: {versions: Version[], effective: {level: string, mode: string}, writable: boolean}) => unknown} */
  show = ({versions, effective, writable}) => {
    const {subject, version, other} = this.props;
    /** @param {Schema} schema */
    const edit = schema => registerSchema({subject, schema});
    const shown = version ? versions.find(one => String(one.version) === version) : versions.find(one => !one.deleted) ?? versions[0];
    return div(
      div({class: 'summary'}, span(plural(versions.length, 'version')),
        span(`compatibility: ${word(effective.level, 'COMPATIBILITY_LEVEL_')}`), span(`mode: ${word(effective.mode, 'SCHEMA_MODE_')}`)),
      table({label: 'Versions', rows: versions, size: PAGE, key: one => one.version, mark: one => one === shown ? 'marked' : '',
        columns: [{title: 'Version', cell: versionLink}, {title: 'Format', cell: formatOf}, {title: 'Id', cell: one => one.id, number: true}]}),
      shown ? comparison(versions, shown, other, writable ? edit : undefined)
        : div({class: 'notice'}, `The subject has no version ${version}.`));
  };

  render() {
    return div(
      header({class: 'title'}, h1(a({href: '#/schemas'}, 'Schemas'), ' / ', this.props.subject)),
      h(Live, {load: this.load, every: 15, show: this.show}));
  }
}
