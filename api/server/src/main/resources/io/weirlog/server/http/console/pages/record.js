// One record in a list, closed or opened. Copies and downloads use the broker's answer, so masked fields stay masked.
import {button, dd, div, dl, dt, td, tr} from '../js/dom.js';
import {servesAppends} from '../js/api.js';
import {copyButton, download} from '../js/copy.js';
import {count, time} from '../js/format.js';
import {recordLink} from '../js/route.js';
import {brief, whole} from '../js/value.js';
import {writeRecord} from './write-record.js';

/** @typedef {string | {base64: string} | null} Bytes */
/** @typedef {{key: Bytes, value: Bytes, headers: {key: string, value: Bytes}[]}} Content */
/** @typedef {Content & {partition: number, offset: number, timestamp: string}} Found */

/** @param {Found} record */
export const id = record => `${record.partition}-${record.offset}`;

/**
 * Saves records as lines of JSON, which `weirlog produce` reads. They are in log order, so a replay ends with each key's
 * newest value.
 *
 * @param {string} name of the file, without its ending
 * @param {Found[]} records
 */
export const save = (name, records) => download(name + '.jsonl', [...records]
  .sort((one, other) => one.partition - other.partition || one.offset - other.offset)
  .map(one => JSON.stringify(one) + '\n').join(''));

/**
 * @param {Found} record
 * @param {boolean} open
 * @param {() => void} toggle
 */
export const row = (record, open, toggle) => tr({key: id(record), class: open ? 'line marked' : 'line', onClick: toggle},
  td(button({type: 'button', class: 'plain fold', 'aria-expanded': open}, time(record.timestamp))),
  td({class: 'number', 'data-title': 'partition'}, record.partition),
  td({class: 'number', 'data-title': 'offset'}, count(record.offset)),
  td({class: 'cut key', 'data-title': 'key'}, brief(record.key)),
  td({class: 'cut value'}, brief(record.value)));

/**
 * @param {string} topic
 * @param {Found} record
 * @param {() => void} written called after the record was sent again
 */
export function opened(topic, record, written) {
  const {key, value, headers, partition, offset} = record;
  return tr({key: id(record) + '+', class: 'opened'}, td({colSpan: 5},
    div({class: 'actions'},
      typeof value === 'string' ? copyButton('Copy the value', () => value) : value && copyButton('Copy as base64', () => value.base64),
      copyButton('Copy a link', () => new URL(recordLink(topic, partition, offset), location.href).href),
      button({type: 'button', onClick: () => save(`${topic}-${id(record)}`, [record])}, 'Download'),
      servesAppends() && button({type: 'button', onClick: () => writeRecord(topic, written, record)}, 'Send again')),
    dl({class: 'record'},
      dt('Key'), dd(whole(key)),
      dt('Value'), dd(whole(value)),
      headers.flatMap(one => [dt({class: 'header'}, one.key), dd(whole(one.value))]))));
}
