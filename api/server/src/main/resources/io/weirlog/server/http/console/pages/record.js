// One record in a list, closed or opened. Copies and downloads use the broker's answer, so masked fields stay masked.
import {a, button, dd, details, div, dl, dt, p, span, summary, td, tr} from '../js/dom.js';
import {serves, servesAppends, servesSchemas} from '../js/api.js';
import {copyButton, download} from '../js/copy.js';
import {count, time} from '../js/format.js';
import {may} from '../js/rights.js';
import {recordLink} from '../js/route.js';
import {brief, whole} from '../js/value.js';
import {kickJob, told} from './queue-actions.js';
import {writeRecord} from './write-record.js';

/** @typedef {string | {base64: string} | null} Bytes */
/** @typedef {{key: Bytes, value: Bytes, headers: {key: string, value: Bytes}[]}} Content */
/** @typedef {{schema_id?: number, message?: string, json?: string, error?: string, masked?: boolean}} Decoded */
/** @typedef {Content & {partition: number, offset: number, timestamp: string, decoded_key?: Decoded, decoded_value?: Decoded}} Found */

/** @param {Found} record */
export const id = record => `${record.partition}-${record.offset}`;

/** @type {(one: Found, other: Found) => number} */
export const oldestFirst = (one, other) =>
  Date.parse(one.timestamp) - Date.parse(other.timestamp) || one.partition - other.partition || one.offset - other.offset;

/** @param {Bytes | undefined} bytes */
const size = bytes => (typeof bytes === 'string' ? bytes : bytes?.base64 ?? '').length;

/** @type {(record: Found) => number} The characters that a record takes in the page's memory. */
export const recordSize = ({key, value, headers, decoded_key, decoded_value}) =>
  headers.reduce((sum, one) => sum + one.key.length + size(one.value),
    size(key) + size(value) + size(decoded_key?.json) + size(decoded_value?.json));

/** @type {(record: Found) => string} A line of JSON, as `weirlog produce` reads it. */
export const line = record => JSON.stringify({...record, decoded_key: undefined, decoded_value: undefined}) + '\n';

/** @type {(decoded: Decoded) => boolean} A cluster without a registry needs no word about decoding. */
const matters = decoded => servesSchemas() || Boolean(decoded.masked);

/**
 * @param {Found} record
 * @param {boolean} open
 * @param {() => void} toggle
 */
export const row = (record, open, toggle) => tr({key: id(record), class: open ? 'line marked' : 'line', onClick: toggle},
  td(button({type: 'button', class: 'plain fold', 'aria-expanded': open}, time(record.timestamp))),
  td({class: 'number', 'data-title': 'partition'}, record.partition),
  td({class: 'number', 'data-title': 'offset'}, count(record.offset)),
  td({class: 'cut key', 'data-title': 'key'}, brief(record.decoded_key?.json ?? record.key)),
  td({class: 'cut value'}, record.decoded_value?.error && matters(record.decoded_value)
    && [span({class: 'tag warn'}, 'not decoded'), ' '],
    brief(record.decoded_value?.json ?? record.value)));

/**
 * @param {Bytes} bytes
 * @param {Decoded} [decoded]
 */
function content(bytes, decoded) {
  if (!decoded || !matters(decoded)) {
    return whole(bytes);
  }
  const {schema_id: schema, json, error, masked} = decoded;
  if (json === undefined) {
    return [p({class: 'notice warn'}, `Not decoded${schema ? ` with schema ${schema}` : ''}: ${error}`),
      masked ? p({class: 'faint'}, 'The raw bytes are hidden, because they may contain a masked field.') : whole(bytes)];
  }
  return [whole(json),
    p({class: 'faint'}, 'Decoded with ', a({href: `#/schemas?id=${schema}`}, `schema ${schema}`), '.',
      masked && ' The raw bytes are hidden, because they may contain a masked field.'),
    !masked && details(summary('Raw bytes'), whole(bytes))];
}

/**
 * @param {string} topic
 * @param {Found} record
 * @param {() => void} written called after the record was sent again
 */
export function opened(topic, record, written) {
  const {key, value, headers, partition, offset, decoded_key: decodedKey, decoded_value: decoded} = record;
  const json = decoded?.json;
  const queue = told(record, 'queue');
  return tr({key: id(record) + '+', class: 'opened'}, td({colSpan: 5},
    div({class: 'actions'},
      json && copyButton('Copy as JSON', () => json),
      !decoded?.masked
        && (typeof value === 'string' ? copyButton('Copy the value', () => value) : value && copyButton('Copy as base64', () => value.base64)),
      copyButton('Copy a link', () => new URL(recordLink(topic, partition, offset), location.href).href),
      button({type: 'button', onClick: () => download(`${topic}-${id(record)}.jsonl`, line(record))}, 'Download'),
      // A copy of a dead letter would be a second dead job.
      queue ? serves('QueueService/ControlQueue') && may('READ', 'GROUP')
        && button({type: 'button', onClick: () => kickJob(queue, {topic, partition, offset})}, 'Send again')
        : servesAppends() && may('WRITE', 'TOPIC')
          && button({type: 'button', onClick: () => writeRecord(topic, written, record)}, 'Send again')),
    dl({class: 'record'},
      dt('Key'), dd(content(key, decodedKey)),
      dt('Value'), dd(content(value, decoded)),
      headers.flatMap(one => [dt({class: 'header'}, one.key), dd(whole(one.value))]))));
}
