// Tables that fit a phone: columns marked `wide` are left out there.
// @ts-nocheck
import {button, div, input, span, table as element, tbody, td, th, thead, tr} from './dom.js';
import {count} from './format.js';

const kind = column => [column.number && 'number', column.wide && 'wide', column.class].filter(Boolean).join(' ');

/**
 * columns: {title, cell(row), number, wide, order, ascending}; `order` is what to sort by when the title is clicked.
 * key(row) tells rows apart; `order` and `onOrder` are for lists that can be sorted.
 *
 * @template Row
 * @param {{rows: Row[], label: string, key: (row: Row) => unknown, mark?: (row: Row) => string, order?: string,
 *   columns: (false | {title: string, cell: (row: Row) => unknown, [more: string]: unknown})[],
 *   onOrder?: (order: string) => void}} parts
 */
export function table({columns, rows, key, order, onOrder, label, mark}) {
  const shown = columns.filter(Boolean);
  const head = column => column.order
    ? th({class: kind(column), 'aria-sort': column.order !== order ? 'none' : column.ascending ? 'ascending' : 'descending', scope: 'col'},
      button({type: 'button', class: 'order', onClick: () => onOrder(column.order)}, column.title))
    : th({class: kind(column), scope: 'col'}, column.title);
  return div({class: 'scroll'}, element({'aria-label': label},
    thead(tr(...shown.map(head))),
    tbody(...rows.map(row => tr({key: key(row), class: mark?.(row) ?? ''},
      ...shown.map(column => td({class: kind(column)}, column.cell(row))))))));
}

/** Keeps phones from capitalising or correcting identifiers. */
export const AS_TYPED = {autocapitalize: 'none', autocorrect: 'off', spellcheck: false};

/** Returns whether a name matches a search term, ignoring case. */
export const contains = (name = '', part) => name.toLowerCase().includes(part.trim().toLowerCase());

/** A search field that filters a list. The / key focuses it. */
export const finder = (value, onInput, placeholder) => input({
  type: 'search', class: 'finder', value, placeholder, 'aria-label': placeholder, 'data-find': true, ...AS_TYPED,
  onInput: event => onInput(event.target.value),
});

export function pager({skip, size, total, onSkip}) {
  if (total <= size && skip === 0) {
    return null;
  }
  const last = Math.min(skip + size, total);
  return div({class: 'pager'},
    button({type: 'button', disabled: skip === 0, onClick: () => onSkip(Math.max(0, skip - size))}, 'Previous'),
    span(`${count(Math.min(skip + 1, last))}–${count(last)} of ${count(total)}`),
    button({type: 'button', disabled: last >= total, onClick: () => onSkip(skip + size)}, 'Next'));
}

/** Returns one page of items that are already loaded. */
export const page = (items, skip, size) => items.slice(skip, skip + size);
