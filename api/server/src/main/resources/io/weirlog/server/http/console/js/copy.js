// Copies text to the clipboard, or downloads it as a file.
import {Component, button, h} from './dom.js';

const CONFIRMATION_MILLIS = 2000;

/**
 * Browsers offer `navigator.clipboard` only over TLS and on localhost.
 *
 * @param {string} text
 * @returns {Promise<boolean>} whether the browser has accepted it
 */
async function copy(text) {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    /** @param {ClipboardEvent} event */
    const fill = event => {
      event.clipboardData?.setData('text/plain', text);
      event.preventDefault();
    };
    document.addEventListener('copy', fill);
    const copied = document.execCommand('copy');
    document.removeEventListener('copy', fill);
    return copied;
  }
}

class Copy extends Component {
  state = {outcome: ''};

  copy = async () => {
    this.setState({outcome: await copy(this.props.text()) ? 'Copied' : 'Not copied'});
    setTimeout(() => this.setState({outcome: ''}), CONFIRMATION_MILLIS);
  };

  /** @param {{title: string, label: string}} props */
  render({title, label}) {
    return button({type: 'button', 'aria-label': label, onClick: this.copy}, this.state.outcome || title);
  }
}

/**
 * @param {string} title
 * @param {() => string} text
 * @param {string} [label] for screen readers
 */
export const copyButton = (title, text, label = title) => h(Copy, {title, text, label});

/**
 * @param {string} name of the file
 * @param {BlobPart} content
 */
export function download(name, content) {
  const href = URL.createObjectURL(new Blob([content], {type: 'application/octet-stream'}));
  Object.assign(document.createElement('a'), {href, download: name}).click();
  URL.revokeObjectURL(href);
}
