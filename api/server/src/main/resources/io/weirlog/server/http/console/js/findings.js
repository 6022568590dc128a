// What is wrong, why, and what to do about it.
import {Component, button, code, div, h, li, p, span, strong, ul} from './dom.js';
import {act} from './action.js';
import {explain} from './api.js';
import {age, ago, plural} from './format.js';
import {Live} from './live.js';

/** A command for a terminal. */
class Command extends Component {
  state = {};

  /** Browsers have a clipboard for pages from this machine or over TLS only. */
  copy = async () => {
    try {
      await navigator.clipboard.writeText(this.props.text);
    } catch {
      getSelection().selectAllChildren(this.element);
      document.execCommand('copy');
    }
    this.setState({copied: true});
  };

  render({text}, {copied}) {
    return div({class: 'command'}, code({ref: element => { this.element = element; }}, text),
      button({type: 'button', 'aria-label': 'Copy ' + text, onClick: this.copy}, copied ? 'Copied' : 'Copy'));
  }
}

/** A slow append is an event; other findings last. */
const when = ({kind, since, since_earlier: earlier}) => kind === 'APPEND_TIMES' ? ago(since)
  : `${earlier ? 'for more than' : 'for'} ${age(since)}`;

/** As `weirlog explain` has them; all but `what` may be absent. */
export const findings = list => ul({class: 'findings'}, ...list.map(one => li({key: one.what},
  strong(one.what),
  one.since && span({class: 'faint'}, ' ', when(one)),
  one.cause && p(one.cause),
  one.remedy && p(one.remedy),
  ...(one.commands ?? []).map(text => h(Command, {key: text, text})))));

const explanation = fine => ({summary, findings: list = [], left_out: left}) => list.length === 0
  ? fine && div({class: 'notice good', role: 'status'}, strong(fine), ': ', summary)
  // Only their number is read aloud when it changes: how long it has been so changes all the time.
  : div({class: 'notice bad'}, strong({role: 'status'}, plural(list.length + left, 'finding')), findings(list),
    left > 0 && p(`${left} more are not shown.`));

/** Asks the broker again and again; `fine` is said where nothing is wrong, or nothing is said. */
export const why = (fine, ...subject) =>
  h(Live, {about: subject.join('/'), load: () => explain(...subject), every: 15, quiet: !fine, show: explanation(fine)});

/** Says in a dialog why something is as it is. Several subjects may know the same. */
export const tell = (title, ...subjects) => act({title, plan: async () => {
  const told = await Promise.all(subjects.map(subject => explain(...subject)));
  const known = new Map(told.flatMap(one => one.findings).map(one => [one.what, one]));
  return div(p(told[0].summary), known.size > 0 ? findings([...known.values()]) : p({class: 'faint'}, 'No problems found.'));
}});
