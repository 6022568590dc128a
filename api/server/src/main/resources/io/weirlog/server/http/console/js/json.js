// JSON with colour and folding. It is shown as written: `JSON.parse` would round large numbers and drop repeated keys.
import {Component, button, div, h, span} from './dom.js';
import {count, plural} from './format.js';

/**
 * @typedef {object} Value
 * @property {string} token the whole of a scalar, or the opening bracket
 * @property {Value[]} children
 * @property {boolean} folded at first
 * @property {string} [name] with its quotes, within an object
 */

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\]]|[^\s,:{}[\]"]+/g;

// These limits keep a record of megabytes from freezing the page.
const UNFOLDED_VALUES_MAX = 1000;
const UNFOLDED_DEPTH_MAX = 12;
const CHILDREN_STEP = 200;

/** @type {Record<string, string>} */
const CLOSING = {'{': '}', '[': ']'};

/** @param {string} text valid JSON */
function parse(text) {
  /** @type {Value[]} */
  const open = [{token: '[', children: [], folded: false}];
  let name;
  let values = 0;
  for (const [token] of text.matchAll(TOKEN)) {
    const parent = open[open.length - 1];
    if (token === CLOSING[parent.token]) {
      open.pop();
    } else if (parent.token === '{' && name === undefined) {
      name = token;
    } else {
      const folded = ++values > UNFOLDED_VALUES_MAX || open.length > UNFOLDED_DEPTH_MAX;
      /** @type {Value} */
      const value = {token, name, children: [], folded};
      parent.children.push(value);
      name = undefined;
      if (CLOSING[token]) {
        open.push(value);
      }
    }
  }
  return open[0].children[0];
}

const LINE_CHARACTERS = 80;
const INDENT_MAX = 40;

/**
 * @param {Value} value
 * @param {string} indent
 * @param {string} comma
 * @returns {string[]}
 */
function lines({name, token, children}, indent, comma) {
  const head = indent + (name ? name + ': ' : '') + token;
  const tail = (CLOSING[token] ?? '') + comma;
  const deeper = (indent + '  ').slice(0, INDENT_MAX);
  const inner = children.map((child, i) => lines(child, deeper, i < children.length - 1 ? ',' : ''));
  // A list of objects always has a line for each, so that a new one leaves the others' lines unchanged.
  const isList = token === '[' && children.some(child => child.token === '{');
  const flat = !isList && inner.every(one => one.length === 1) ? inner.map(([line]) => line.trimStart()).join(' ') : undefined;
  return flat !== undefined && flat.length <= LINE_CHARACTERS ? [head + flat + tail] : [head, ...inner.flat(), indent + tail];
}

/** @type {(text: string) => string[]} Breaks valid JSON into lines. Short objects and arrays stay on one. */
export const laidOut = text => lines(parse(text), '', '');

/** @param {string} token */
const scalar = token => CLOSING[token] ? token + CLOSING[token]
  : span({class: token.startsWith('"') ? 'string' : 'literal'}, token);

class Branch extends Component {
  state = {toggled: false, shown: CHILDREN_STEP};

  /** @param {{value: Value, comma?: boolean}} props */
  render({value: {name, token, children, folded}, comma}) {
    const head = name && [span({class: 'name'}, name), ': '];
    if (children.length === 0) {
      return div(head, scalar(token), comma && ',');
    }
    const {toggled, shown} = this.state;
    const open = folded === toggled;
    return div(
      button({type: 'button', class: 'plain fold', 'aria-expanded': open, 'aria-label': `Fold ${name ?? 'the value'}`,
        onClick: () => this.setState({toggled: !toggled})}),
      head, token,
      open ? div({class: 'children'},
        children.slice(0, shown).map((value, i) => h(Branch, {value, comma: i < children.length - 1})),
        children.length > shown && button({type: 'button', class: 'plain',
          onClick: () => this.setState({shown: shown + CHILDREN_STEP})}, `${count(children.length - shown)} more`))
        : span({class: 'faint'}, ` ${plural(children.length, token === '{' ? 'field' : 'item')} `),
      CLOSING[token], comma && ',');
  }
}

export class Json extends Component {
  /** @param {{text: string}} props */
  shouldComponentUpdate({text}) {
    return text !== this.props.text;
  }

  /** @param {{text: string}} props valid JSON */
  render({text}) {
    return div({class: 'json'}, h(Branch, {value: parse(text)}));
  }
}
