// Elements as functions: div({class: 'x'}, 'text', span('more')). No function here accepts HTML, and invisible
// characters are escaped. Some of them reverse the text: "\u202Egpj.exe" would look like "exe.jpg".
// @ts-nocheck
import {h, Component, Fragment, render} from '../lib/preact.js';

export {h, Component, Fragment, render};

// A Preact element has no constructor, whereas properties are a plain object.
const isProperties = thing => thing !== null && typeof thing === 'object' && thing.constructor === Object;

const UNSEEN = /[\u0000-\u0008\u000b\u000c\u000e-\u001f\u007f-\u009f\u200b\u202a-\u202e\u2060\u2066-\u2069\ufeff]/g;
const named = character => `⟨U+${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}⟩`;

const seen = part => typeof part === 'string' ? part.replace(UNSEEN, named) : Array.isArray(part) ? part.map(seen) : part;

const element = name => (...parts) =>
  isProperties(parts[0]) ? h(name, parts[0], ...parts.slice(1).map(seen)) : h(name, null, ...parts.map(seen));

export const [a, button, code, dd, details, dialog, div, dl, dt, em, fieldset, footer, form, h1, h2, h3, header, input,
  label, li, main, nav, ol, option, p, pre, section, select, small, span, strong, summary, table, tbody, td, textarea,
  th, thead, time, tr, ul] =
  ('a button code dd details dialog div dl dt em fieldset footer form h1 h2 h3 header input label li main nav ol option'
    + ' p pre section select small span strong summary table tbody td textarea th thead time tr ul')
    .split(' ').map(element);

/** Returns a page's URL: link('topics', name, 'records') is '#/topics/NAME/records'. */
export const link = (...parts) => '#/' + parts.map(encodeURIComponent).join('/');
