// Writes one record: a new one, or a copy of one that was found.
import {div} from '../js/dom.js';
import {learn, masksFields, servesSchemas} from '../js/api.js';
import {act, area, choice, field} from '../js/action.js';
import {bytesOf, isText} from '../js/value.js';

/** @import {Bytes, Content, Found} from './record.js' */
/** @typedef {{topic: string, key: string, value: string, header: string, partition: string, form: string}} Entries */

const MASK = '•••';
/** Begins a placeholder for bytes that a field of the form cannot hold. */
const KEPT = '⟨the original bytes';

/** @type {Content} */
const BLANK = {key: null, value: '', headers: []};
const LINE_END = /\r\n?|\n/g;

/** @param {Bytes} bytes */
const editable = bytes => bytes === null ? '' : isText(bytes) ? String(bytes) : `${KEPT}⟩`;

/** @param {Content & Partial<Found>} record what the fields show at first; that of the key has only one line */
const shown = ({key, value, decoded_key, decoded_value}) => ({
  key: decoded_key?.json ?? (/[\r\n]/.test(editable(key)) ? `${KEPT}⟩` : editable(key)),
  value: (decoded_value?.json ?? editable(value)).replace(LINE_END, '\n'),
});

/**
 * A text area has only LF. Each line gets the end that it had, and a new line gets that of the line before it.
 *
 * @param {string} text
 * @param {string} original
 */
function withLineEnds(text, original) {
  const [lines, ends] = [original.split(LINE_END), original.match(LINE_END) ?? []];
  const known = new Map(ends.map((end, at) => [lines[at], end]));
  let last = ends[0] ?? '\n';
  return text.split('\n').map((line, at, all) => {
    last = (line === lines[at] ? ends[at] : known.get(line)) ?? last;
    return at < all.length - 1 ? line + last : line;
  }).join('');
}

/** @type {(value: Bytes, index: number) => string} The number distinguishes headers of one name. */
const headerValue = (value, index) =>
  isText(value) && !/^\s|[\r\n]|\s$/.test(String(value)) ? String(value) : `${KEPT} of header ${index + 1}⟩`;

/** @type {(header: Content['headers'][number], index: number) => string} */
const headerLine = ({key, value}, index) => `${key}: ${headerValue(value, index)}`.replace(/[\r\n]/g, ' ').trim();

/** @param {string} text of a field that was changed */
function edited(text) {
  if (text.includes(KEPT)) {
    throw new Error(`“${KEPT}⟩” is a placeholder and cannot be edited. Leave it unchanged, or replace all of it.`);
  }
  return text;
}

/**
 * @param {string} text lines like "from: shop"
 * @param {Content['headers']} originals
 */
function headers(text, originals) {
  const lines = originals.map(headerLine);
  return text.split('\n').map(line => line.trim()).filter(Boolean).map(line => {
    const unchanged = lines.indexOf(line);
    if (unchanged >= 0) {
      lines[unchanged] = '';
      return originals[unchanged];
    }
    const at = line.indexOf(':');
    if (at <= 0) {
      throw new Error(`“${line}” is not a header. Write a name and a value, such as “from: shop”.`);
    }
    const value = line.slice(at + 1).trim();
    const renamed = originals.find((one, index) => headerValue(one.value, index) === value);
    return {key: line.slice(0, at).trim(), value: renamed ? renamed.value : edited(value)};
  });
}

/** @param {Content} record */
const isMasked = ({key, value, headers: all}) => masksFields() && [key, value, ...all.map(one => one.value)]
  .some(bytes => bytes !== null && new TextDecoder().decode(bytesOf(bytes)).includes(MASK));

/** @param {Bytes} bytes */
const base64 = bytes => bytes === null ? undefined : btoa(Array.from(bytesOf(bytes), byte => String.fromCharCode(byte)).join(''));

/** @type {(entries: Entries, original: Content) => {key: boolean, value: boolean}} Only these parts may be encoded. */
const typedParts = ({key, value}, original) =>
  ({key: key !== shown(original).key, value: value !== shown(original).value || original === BLANK || original.value === null});

/**
 * Unchanged fields keep their exact bytes, null included.
 *
 * @param {Entries} entries
 * @param {Content} original
 */
async function request(entries, original) {
  const {topic, key, value, header, partition, form} = entries;
  const typed = typedParts(entries, original);
  const record = {
    key: typed.key ? edited(key) || null : original.key,
    value: form === 'tombstone' ? null : typed.value ? withLineEnds(edited(value), editable(original.value)) : original.value,
    headers: headers(header, original.headers),
  };
  await learn(); // The broker may have restarted with masks since the page was loaded.
  if (isMasked(record)) {
    throw new Error(`The record has masked fields. Readers would get ${MASK} in place of their values: replace or remove them.`);
  }
  const sent = {key: base64(record.key), value: base64(record.value), headers: record.headers.map(one => ({...one, value: base64(one.value)}))};
  return {topic, partition: partition || undefined, records: {records: [sent]}};
}

/**
 * @param {string} name of the topic
 * @param {() => void} [written]
 * @param {Found} [found] the record to send again
 */
export function writeRecord(name, written, found) {
  const original = found ?? BLANK;
  const own = String(found?.partition ?? '');
  const forms = servesSchemas() ? [['text', 'Text, encoded by its schema'], ['raw', 'Text, never encoded']] : [['text', 'Text']];
  act({
    title: found ? `Send record ${found.offset} of ${name}-${found.partition} again` : `Write a record to ${name}`,
    verb: 'Write it',
    initial: {topic: name, ...shown(original), header: original.headers.map(headerLine).join('\n'), partition: own,
      form: original.value === null ? 'tombstone' : 'text'},
    fields: (values, set) => div(
      found && field('Topic', values.topic, topic => set({topic, partition: ''}), {required: true}),
      field('Key', values.key, key => set({key, partition: values.partition === own ? '' : values.partition}),
        {autofocus: true, hint: 'Empty: none.'}),
      choice('Write as', values.form, form => set({form}), [...forms, ['tombstone', 'Tombstone (null)']]),
      values.form !== 'tombstone' && area('Value', values.value, value => set({value})),
      area('Headers', values.header, header => set({header}), {rows: 2, placeholder: 'from: shop', hint: 'One per line.'}),
      field('Partition', values.partition, partition => set({partition}), {inputMode: 'numeric', pattern: '[0-9]*',
        hint: 'Empty: by the key, or any.'})),
    call: 'ProducerService/Append',
    request: values => request(values, original),
    encoding: values => values.form === 'raw' ? {}
      : {...typedParts(values, original), key_message: found?.decoded_key?.message, value_message: found?.decoded_value?.message},
    done: report => {
      written?.();
      return report;
    },
  });
}
