// Keyboard shortcuts.
// @ts-nocheck
import {Component, button, dd, dialog, dl, dt, form, h2} from './dom.js';

let pages = () => [];
let help = () => {};

const writes = element => element.closest('input, textarea, select, [contenteditable]');

/** given: a function that gives the {path, title, key} of each page */
export function keys(given) {
  pages = given;
  let goes = false;
  addEventListener('keydown', event => {
    if (event.ctrlKey || event.metaKey || event.altKey || writes(event.target) || document.querySelector('dialog[open]')) {
      goes = false;
      return;
    }
    const page = goes && pages().find(one => one.key === event.key);
    goes = event.key === 'g' && !goes;
    if (page) {
      location.hash = '#/' + page.path;
    } else if (event.key === '/') {
      event.preventDefault();
      document.querySelector('[data-find]')?.focus();
    } else if (event.key === '?') {
      help();
    }
  });
}

export class Keys extends Component {
  componentDidMount() {
    help = () => this.forceUpdate(() => this.element.showModal());
  }

  render() {
    return dialog({ref: element => { this.element = element; }, 'aria-label': 'Keys'},
      form({method: 'dialog'}, h2('Keys'),
        dl({class: 'facts'}, dt('/'), dd('Search the list'), dt('?'), dd('This help'), dt('Esc'), dd('Close a dialog'),
          ...pages().flatMap(one => [dt('g ' + one.key), dd(one.title)])),
        button('Close')));
  }
}
