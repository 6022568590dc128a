// Asks the broker for the plan of an action, shows it, and confirms it. The page computes nothing itself.
import {div, p} from './dom.js';
import {Refused, rpc} from './api.js';
import {plural} from './format.js';
import {table} from './table.js';

/** @typedef {{text?: string, tone?: string, columns?: string[], rows?: {cells: string[]}[], omitted_rows?: number}} Part */
/** @typedef {{parts?: Part[], terms?: {change: Record<string, object>}}} Plan */

/** @type {Record<string, string>} */
const CLASSES = {PLAN_TONE_ASIDE: 'faint', PLAN_TONE_WARNING: 'notice warn', PLAN_TONE_LOSS: 'notice bad'};
const STALE = 'Nothing was done, because the cluster has changed since the plan.';
const PAUSED = 'The change may have begun. It has stopped, because the cluster has changed since the plan.';
const FIGURE = /^[-+]?[\d,.]*$/;

/** @param {Part} part */
const shown = ({text = '', tone = '', columns, rows = [], omitted_rows: omitted}) => !columns ? p({class: CLASSES[tone]}, text) : [
  table({label: text, rows, key: row => rows.indexOf(row), columns: columns.map((title, at) =>
    ({title, cell: (/** @type {{cells: string[]}} */ row) => row.cells[at],
      number: at > 0 && rows.every(row => FIGURE.test(row.cells[at]))}))}),
  omitted && p({class: 'faint'}, `The plan covers ${plural(omitted, 'more row')}.`)];

/** @type {(part: Part) => string} The broker adds a sentence to a loss that has grown, so figures do not count. */
const gist = ({text = ''}) => text.replace(/ [\d,]+(?=[ .:]|$)/g, '');

/** The result of a confirmation that has changed nothing. */
export class Stale {
  /** @param {unknown} plan the new plan, as it is shown */
  constructor(plan) {
    this.plan = plan;
  }
}

/**
 * Returns the `plan` and `apply` of an action.
 *
 * @template Values
 * @param {{call: string | ((values: Values) => string), request: (values: Values) => object | Promise<object>,
 *   done?: (report: string, response: any, values: Values) => unknown, resumes?: boolean,
 *   encoding?: (values: Values) => object}} action
 */
export function brokersPlan({call, request, done = report => report, resumes, encoding}) {
  /** @type {Plan['terms']} */
  let terms;
  /** @type {string[]} */
  let read = [];
  /** A plan does not return the hashes of a password or a token. */
  let secrets = {};
  /** @type {(plan: Plan, stale?: string) => unknown} */
  const show = (plan, stale) => {
    const {parts = []} = plan;
    terms = plan.terms;
    read = parts.map(gist);
    return terms ? div(stale && p({class: 'notice warn', role: 'alert'}, stale, ' This is the new plan.'), ...parts.map(shown))
      : [stale, ...parts.map(part => part.text)].join(' ').trim();
  };
  return {
    /** @param {Values} values */
    async plan(values) {
      const field = (typeof call === 'string' ? call : call(values)).replace(/.*\/(.)/, (_, first) => first.toLowerCase());
      /** @type {{verifiers?: unknown, sha256?: string}} */
      const asked = await request(values);
      secrets = {verifiers: asked.verifiers, sha256: asked.sha256};
      return show((await rpc('PlanService/PlanChange', {change: {[field]: asked, encoding: encoding?.(values)}})).plan);
    },
    /** @param {Values} values */
    async apply(values) {
      Object.values(terms?.change ?? {}).forEach(pinned => Object.assign(pinned, secrets));
      for (let hasBegun = false; ;) {
        try {
          const {new_plan: plan, report, response} = await rpc('PlanService/ConfirmChange', {terms});
          if (!plan) {
            return done(report, response, values);
          }
          // The steps that are done leave the plan. It goes on unasked only if it says nothing new.
          if (!hasBegun || !plan.terms || !plan.parts.every((/** @type {Part} */ part) => read.includes(gist(part)))) {
            return new Stale(show(plan, hasBegun ? PAUSED : STALE));
          }
          terms = plan.terms;
        } catch (error) {
          if (!(resumes && error instanceof Refused && error.status === 504)) {
            throw error;
          }
          hasBegun = true;
        }
      }
    },
  };
}
