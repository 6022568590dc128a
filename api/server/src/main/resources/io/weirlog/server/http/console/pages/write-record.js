// Writes one record: a new one, or a copy of one that was found.
import {div, p, strong} from '../js/dom.js';
import {append, learn, masksFields, rpc} from '../js/api.js';
import {act, area, field} from '../js/action.js';
import {demand} from '../js/rights.js';
import {bytesOf, isText, whole} from '../js/value.js';

/** @import {Bytes, Content, Found} from './record.js' */
/** @typedef {{topic: string, key: string, value: string, header: string, partition: string}} Entries */

const MASK = '•••';
/** Begins a placeholder for bytes that a field of the form cannot hold. */
const KEPT = '⟨the original bytes';

/** @type {Content} */
const BLANK = {key: null, value: '', headers: []};

/** @param {Bytes} bytes */
const editable = bytes => bytes === null ? '' : isText(bytes) ? String(bytes) : `${KEPT}⟩`;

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

/**
 * Unchanged fields keep their exact bytes, null included.
 *
 * @param {Entries} entries
 * @param {Content} original
 * @returns {Content}
 */
const content = ({key, value, header}, original) => ({
  key: key === editable(original.key) ? original.key : edited(key) || null,
  value: value === editable(original.value) ? original.value : edited(value),
  headers: headers(header, original.headers),
});

/** @param {Content} record */
const isMasked = ({key, value, headers: all}) => masksFields() && [key, value, ...all.map(one => one.value)]
  .some(bytes => bytes !== null && new TextDecoder().decode(bytesOf(bytes)).includes(MASK));

/**
 * @param {Entries} entries
 * @param {Content} record
 */
async function plan({topic: name, partition}, record) {
  await learn(); // The broker may have restarted with masks since the page was loaded.
  if (isMasked(record)) {
    throw new Error(`The record has masked fields. Readers would get ${MASK} in place of their values: replace or remove them.`);
  }
  await demand('WRITE', 'TOPIC', name);
  const {topic} = await rpc('AdminService/DescribeTopic', {name, max_partitions: 0});
  if (Number(partition) >= topic.partition_count) {
    throw new Error(`${name} has the partitions 0 to ${topic.partition_count - 1}.`);
  }
  return div(p('All readers of ', strong(name), ' get this record, in ',
    strong(partition ? `partition ${partition}`
      : record.key === null ? 'a partition that the broker chooses' : 'the partition of its key'), ':'),
  whole(record.value));
}

/**
 * @param {string} name of the topic
 * @param {() => void} [written]
 * @param {Found} [found] the record to send again
 */
export function writeRecord(name, written, found) {
  const original = found ?? BLANK;
  act({
    title: found ? `Send record ${found.offset} of ${name}-${found.partition} again` : `Write a record to ${name}`,
    verb: 'Write it',
    initial: {topic: name, key: editable(original.key), value: editable(original.value),
      header: original.headers.map(headerLine).join('\n'), partition: String(found?.partition ?? '')},
    fields: (values, set) => div(
      found && field('Topic', values.topic, topic => set({topic, partition: ''}), {required: true}),
      field('Key', values.key, key => set({key}), {autofocus: true, hint: 'Empty: none.'}),
      area('Value', values.value, value => set({value})),
      area('Headers', values.header, header => set({header}), {rows: 2, placeholder: 'from: shop', hint: 'One per line.'}),
      field('Partition', values.partition, partition => set({partition}), {inputMode: 'numeric', pattern: '[0-9]*',
        hint: 'Empty: by the key, or any.'})),
    plan: async values => plan(values, content(values, original)),
    apply: async values => {
      const {results} = await append(values.topic,
        {records: [content(values, original)], partition: values.partition ? Number(values.partition) : undefined});
      written?.();
      return `Written to partition ${results[0].partition}, offset ${results[0].base_offset}.`;
    },
  });
}
