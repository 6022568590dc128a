// Tables of any length, which can be paged and searched. They fit a phone: columns marked `wide` are left out there.
// @ts-nocheck
import {Component, button, div, h, input, p, span, table as element, tbody, td, th, thead, tr} from './dom.js';
import {count} from './format.js';

const PAGE = 100;

const kind = column => [column.number && 'number', column.wide && 'wide', column.class].filter(Boolean).join(' ');

/**
 * Give it all rows: it shows one page, and a search field if there are more.
 *
 * columns: {title, cell(row), number, wide, order, ascending}; `order` is what to sort by when the title is clicked.
 * key(row) tells rows apart; `order` and `onOrder` are for lists that can be sorted.
 * size: the rows of a page. find: the title of a search field that even a short list has; false if
 * the page has its own.
 *
 * @template Row
 * @param {{rows: Row[], label: string, key: (row: Row) => unknown, mark?: (row: Row) => string, order?: string,
 *   columns: (false | {title: string, cell: (row: Row) => unknown, [more: string]: unknown})[],
 *   onOrder?: (order: string) => void, size?: number, find?: string | false}} parts
 */
export const table = parts => h(Table, {key: parts.label, parts});

const textOf = part => Array.isArray(part) ? part.map(textOf).join('')
  : part?.props ? textOf(part.props.children) : ['string', 'number'].includes(typeof part) ? String(part) : '';

/** Returns the rows that show each of the words. Columns of figures and buttons do not count. */
function matching({columns, rows}, typed) {
  const words = typed.match(/\S+/g);
  const searched = columns.filter(column => column && !column.number);
  return !words ? rows : rows.filter(row => {
    const text = searched.map(column => textOf(column.cell(row))).join(' ');
    return words.every(one => contains(text, one));
  });
}

class Table extends Component {
  state = {typed: '', skip: 0};

  render({parts}, {typed}) {
    const {rows, label, size = PAGE, find} = parts;
    const found = matching(parts, typed);
    // A reload can take away the rows of the last page.
    const skip = this.state.skip < found.length ? this.state.skip : Math.max(0, Math.ceil(found.length / size) - 1) * size;
    return div(
      Boolean(find ?? (typed || rows.length > size))
        && finder(typed, next => this.setState({typed: next, skip: 0}), find ?? `Find in ${label.toLowerCase()}`),
      typed && found.length === 0 ? p({class: 'faint'}, `Nothing in this list matches “${typed}”.`)
        : grid({...parts, rows: page(found, skip, size)}),
      pager({skip, size, total: found.length, onSkip: next => this.setState({skip: next})}));
  }
}

function grid({columns, rows, key, order, onOrder, label, mark}) {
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
  // In a plan, Enter would confirm the action.
  onKeyDown: event => event.key === 'Enter' && event.preventDefault(),
});

/** Pages that let the broker cut their list use this and `finder` by themselves. */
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
