// Keys and values of records, which may be any bytes. The broker sends text as text, and other bytes in base64.
// @ts-nocheck
import {code, em, h, pre} from './dom.js';
import {Json} from './json.js';

/** Binary formats such as Protobuf are often valid UTF-8, so control characters mark a value as binary. */
const CONTROL = /[\u0000-\u0008\u000b\u000c\u000e-\u001a\u001c-\u001f]/;
export const isText = value => typeof value === 'string' && !CONTROL.test(value);

const decoded = base64 => Uint8Array.from(atob(base64), character => character.charCodeAt(0));
export const bytesOf = value => typeof value === 'string' ? new TextEncoder().encode(value) : decoded(value.base64);

const hex = byte => byte.toString(16).padStart(2, '0');

const ROW = 16;
const ROWS_MAX = 4096;

/** Formats bytes like hexdump: offset, hexadecimal bytes and printable characters. */
function dump(bytes) {
  const rows = [];
  for (let at = 0; at < bytes.length && rows.length < ROWS_MAX; at += ROW) {
    const row = [...bytes.subarray(at, at + ROW)];
    const text = row.map(byte => byte >= 32 && byte < 127 ? String.fromCharCode(byte) : '.').join('');
    rows.push(`${at.toString(16).padStart(8, '0')}  ${row.map(hex).join(' ').padEnd(ROW * 3 - 1)}  ${text}`);
  }
  return rows.join('\n') + (bytes.length > ROWS_MAX * ROW ? '\n…' : '');
}

const isJson = text => {
  try {
    return /^\s*[{[]/.test(text) && JSON.parse(text) !== undefined;
  } catch {
    return false;
  }
};

const PREVIEW = 200;
const PREVIEW_BYTES = 24;

/** Decodes only the first bytes, because a list has many rows. */
const start = value => typeof value === 'string' ? bytesOf(value.slice(0, PREVIEW_BYTES + 1))
  : decoded(value.base64.slice(0, (PREVIEW_BYTES / 3 + 1) * 4));

/** Renders a one-line preview. */
export function brief(value) {
  if (value === null) {
    return em({class: 'faint'}, 'null');
  }
  if (isText(value)) {
    return code(value.length > PREVIEW ? value.slice(0, PREVIEW) + '…' : value);
  }
  const bytes = start(value);
  return code({class: 'hex'}, [...bytes.subarray(0, PREVIEW_BYTES)].map(hex).join(' ') + (bytes.length > PREVIEW_BYTES ? ' …' : ''));
}

/** Renders the full value. */
export function whole(value) {
  if (value === null) {
    return em({class: 'faint'}, 'null');
  }
  return !isText(value) ? pre({class: 'hex'}, dump(bytesOf(value))) : isJson(value) ? h(Json, {text: value}) : pre(value);
}
