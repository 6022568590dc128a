// The dialog for every change to the cluster: it asks for input, shows the plan, and then applies it.
// @ts-nocheck
import {Component, button, dialog, div, footer, form, h, h2, input, label, option, select, small, span, textarea}
  from './dom.js';
import {clusterName} from './api.js';
import {problem} from './live.js';
import {Stale, brokersPlan} from './plan.js';
import {AS_TYPED} from './table.js';

/** The length of a double click, whose second click must not confirm an unread plan. */
const READ_MILLIS = 500;

const UNSURE = 'The change may have been made. Check that before you repeat it.';

/** Without an answer, or after its deadline, a call may still have taken effect. */
const isUnanswered = error => [0, 504].includes(error.status);

let opened = () => {};

/**
 * Opens an action's dialog. The broker plans the action and carries it out.
 *
 * @template Values
 * @param {object} action
 * @param {string} action.title
 * @param {string} action.verb the label of the confirmation button
 * @param {boolean} [action.danger] whether the action cannot be undone
 * @param {Values} [action.initial] the initial values of the fields
 * @param {(values: Values, set: (changed: Partial<Values>) => void) => unknown} [action.fields]
 * @param {string | ((values: Values) => string)} action.call such as 'AdminService/CreateTopic'
 * @param {(values: Values) => object | Promise<object>} action.request the request of that call
 * @param {(values: Values) => object} [action.encoding] the parts of an appended record that the broker encodes
 * @param {(report: string, response: any, values: Values) => unknown} [action.done] replaces the broker's report
 * @param {boolean} [action.resumes] whether another confirmation continues a change that has outlasted its call
 */
export const act = action => opened({...action, ...brokersPlan(action)});

/** @type {(title: string, load: () => Promise<unknown>) => void} Opens a dialog that only shows something. */
export const inform = (title, load) => opened({title, plan: load});

class Action extends Component {
  state = {values: this.props.initial ?? {}, step: this.props.fields ? 'asking' : 'planning'};
  page = location.hash;

  componentDidMount() {
    this.element.showModal();
    addEventListener('hashchange', this.leave);
    if (!this.props.fields) {
      this.plan();
    }
  }

  componentDidUpdate({suspended}, {step}) {
    if (suspended && !this.props.suspended) {
      this.resume();
    }
    // The focused element was removed with the previous step.
    if (step !== this.state.step && ['planned', 'done'].includes(this.state.step)) {
      this.read?.focus();
    }
  }

  /** After a new login the entries are still there. The plan is made again: time has passed, and rights may differ. */
  resume() {
    this.element.showModal();
    const {step, error} = this.state;
    // Any other error must still be read: it may say that the action has been carried out.
    if (['asking', 'planned'].includes(step) && (!error || error.status === 401)) {
      this.setState({step: 'asking', plan: undefined, error: undefined});
      if (!this.props.fields) {
        this.plan();
      }
    }
  }

  componentWillUnmount() {
    clearTimeout(this.timer);
    removeEventListener('hashchange', this.leave);
  }

  /** The dialog belongs to its page, but a running action stays to report its result. */
  leave = () => this.state.step !== 'doing' && location.hash !== this.page && this.props.close();

  /** Esc must not hide a running action, nor discard entries. */
  holds = () => this.state.step === 'doing' || (this.state.edited && this.state.step !== 'done');

  /** Some browsers close a dialog at the second Esc, whatever the page says. */
  closed = () => this.holds() ? this.element?.showModal() : this.props.close();

  cancel = () => this.setState({edited: false}, () => this.element.close());

  set = changed => this.setState({values: {...this.state.values, ...changed}, edited: true, error: undefined});

  run = async (step, task, then) => {
    this.setState({step, error: undefined});
    try {
      this.setState(then(await task(this.state.values)));
    } catch (error) {
      this.setState({error, unsure: step === 'doing' && isUnanswered(error), step: 'asking', plan: undefined});
    }
  };

  planned = plan => {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.setState({unread: false}), READ_MILLIS);
    return typeof plan === 'string' ? {done: plan, step: 'done'} : {plan, step: 'planned', unread: true};
  };

  plan = () => this.run('planning', this.props.plan, this.planned);

  apply = () => this.run('doing', this.props.apply, done => {
    // An action can change anything on the page, such as its findings, so all parts load again.
    dispatchEvent(new Event('changed'));
    this.page = location.hash;
    return done instanceof Stale ? this.planned(done.plan) : {done, step: 'done'};
  });

  submit = event => {
    event.preventDefault();
    if (this.state.step === 'planned' && !this.state.unread) {
      this.apply();
    } else if (this.state.step === 'asking') {
      this.plan();
    }
  };

  body({fields}, {step, values, plan, done, error, unsure}) {
    return div({class: 'body', tabIndex: -1, ref: element => { this.read = element; }},
      error && problem(error),
      error && unsure && div({class: 'notice warn'}, UNSURE),
      step === 'done' ? div({role: 'status'}, done)
        : plan ? div({class: 'plan'}, plan)
          : fields?.(values, this.set));
  }

  buttons({verb, danger, fields}, {step, unread}) {
    const busy = step === 'planning' || step === 'doing';
    const over = step === 'done' || (step === 'planned' && !verb);
    const next = step === 'planned' || step === 'doing' || (busy && !fields) ? verb : fields ? 'Show the plan' : 'Try again';
    return footer(
      span({class: 'faint cluster'}, 'in ', clusterName()),
      step === 'planned' && fields && button({type: 'button', onClick: () => this.setState({step: 'asking', plan: undefined})}, 'Back'),
      // The second click of a double click must not close a result that is shown only once, such as a token.
      button({type: 'button', disabled: step === 'doing', onClick: event => !(over && event.detail > 1) && this.cancel()},
        over ? 'Close' : 'Cancel'),
      !over && next && button({type: 'submit', class: danger && step === 'planned' ? 'danger' : 'main',
        disabled: busy || (step === 'planned' && unread)}, next));
  }

  render(props, state) {
    return !props.suspended && dialog({ref: element => { this.element = element; }, 'aria-label': props.title,
      onCancel: event => this.holds() && event.preventDefault(), onClose: this.closed},
      form({onSubmit: this.submit, method: 'dialog'}, h2(props.title), this.body(props, state), this.buttons(props, state)));
  }
}

/** Shows the open action. It is `suspended` during a login, because the dialog would cover the login form. */
export class Actions extends Component {
  state = {};

  componentDidMount() {
    opened = action => this.setState({action, number: (this.state.number ?? 0) + 1});
  }

  render({suspended, closed}, {action, number}) {
    return action && h(Action, {...action, suspended, key: number, close: () => this.setState({action: undefined}, closed)});
  }
}

// Fields.

/** @typedef {(title: string, value: string, change: (text: string) => void, more?: Record<string, unknown>) => unknown} Field */

/** @type {Field} `more` has attributes, and a `hint` that stands below */
export const field = (title, value, change, {hint, ...more} = {}) => label({class: 'field'}, span(title),
  input({value, onInput: event => change(event.target.value), ...AS_TYPED, ...more}), hint && small(hint));

/** @type {Field} The broker parses the unit. */
export const durationField = (title, value, change, more) =>
  field(title, value, change, {pattern: '[0-9]+ ?[a-z]+', title: 'A number with its unit: ms, s, m, h or d', ...more});

/** @type {Field} */
export const area = (title, value, change, {hint, ...more} = {}) => label({class: 'field'}, span(title),
  textarea({value, rows: 5, ...AS_TYPED, onInput: event => change(event.target.value), ...more}), hint && small(hint));

/** @type {(title: string, value: string, change: (value: string) => void, choices: string[][]) => unknown} choices: [value, text] */
export const choice = (title, value, change, choices) => label({class: 'field'}, span(title),
  select({value, onChange: event => change(event.target.value)},
    ...choices.map(([key, text]) => option({value: key, selected: key === value}, text))));
