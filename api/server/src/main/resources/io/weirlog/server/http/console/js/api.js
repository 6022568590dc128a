// The broker's HTTP/JSON calls, which docs/guides/shell.md describes for everybody.
// @ts-nocheck
import {count} from './format.js';
import {authorization} from './session.js';

const BASE = '../v1/';
const SILENCE = 'the broker does not answer: it may be restarting';
/** Longer than the broker's own deadlines: a broker that hangs counts as unreachable. */
const ANSWER_MILLIS_MAX = 45000;

/** An error response from the broker. Its `message` is shown to the user. */
export class Refused extends Error {
  constructor(status, error) {
    super(error.message ?? `the broker answered ${status}`);
    this.status = status;
    this.reason = error.reason ?? '';
    this.metadata = error.metadata ?? {};
  }
}

let passwordsAccepted = false;

/** Whether a password would stay private: both the browser and the broker see HTTPS, or the same machine. */
export const takesPasswords = () => isSecureContext && passwordsAccepted;

async function answer(path, options) {
  const login = await authorization();
  const headers = {...options.headers, ...login && {Authorization: login}};
  const signal = options.signal ?? AbortSignal.timeout(ANSWER_MILLIS_MAX);
  const response = await fetch(BASE + path, {cache: 'no-store', ...options, headers, signal}).catch(() => null);
  // A truncated response, or one from a proxy, must not be mistaken for an empty result.
  const body = await response?.json().catch(() => null);
  options.signal?.throwIfAborted();
  // A proxy that reaches no broker answers 502, 503 or 504 without JSON.
  if (!response || (response.status >= 502 && body === null)) {
    dispatchEvent(new Event('unreachable'));
    throw new Refused(0, {message: SILENCE, reason: 'UNREACHABLE'});
  }
  dispatchEvent(new Event('reachable'));
  if (response.headers.has('Weirlog-Passwords')) {
    passwordsAccepted = response.headers.get('Weirlog-Passwords') === 'accepted';
  }
  // Another tab may have replaced the refused login meanwhile.
  if (response.status === 401 && login === await authorization()) {
    dispatchEvent(new CustomEvent('login', {detail: body?.error}));
  }
  if (!response.ok) {
    throw new Refused(response.status, body?.error ?? {});
  }
  if (body === null) {
    throw new Refused(0, {message: SILENCE});
  }
  return body;
}

const post = (path, body, signal) =>
  answer(path, {method: 'POST', headers: {'Content-Type': 'application/json'}, body: JSON.stringify(body), signal});

/** Calls an RPC, such as rpc('AdminService/DescribeTopic', {name}). */
export const rpc = (name, request = {}, signal) => post(name, request, signal);

/** Fetches an explanation, such as explain('partition', 'orders', 3). */
export const explain = (...subject) => answer('explain/' + subject.map(encodeURIComponent).join('/'), {});

const topicPath = topic => 'topics/' + encodeURIComponent(topic);

/** Searches records; parameters that are empty are left out. */
export function search(topic, parameters, signal) {
  const given = Object.entries(parameters).filter(([, value]) => value !== undefined && value !== '');
  return post(topicPath(topic) + '/search', Object.fromEntries(given), signal);
}

let served = {records: false, append: false, masks: false, schemas: false, calls: new Set()};

/** Fetches the calls and features that this broker offers. */
export async function learn() {
  const listed = await answer('', {});
  // Records that were masked earlier may still be on the page.
  served = {...listed, masks: served.masks || listed.masks, calls: new Set(listed.calls)};
}

let cluster = '';

/** Fetches the cluster's name. A random id stands in for it with its first eight digits. */
export async function learnCluster() {
  const {cluster_name: name, cluster_id: id} = await rpc('ClusterService/DescribeCluster');
  cluster = name ?? id.replace(/^([0-9a-f]{8})-[0-9a-f-]{27}$/, 'cluster $1');
}

export const clusterName = () => cluster;

export const servesRecords = () => served.records;

export const servesAppends = () => served.append;

export const servesSchemas = () => served.schemas;

/** @returns {boolean} whether the broker hides some fields of records */
export const masksFields = () => served.masks;

/** Returns a search's `decode`. Masks need the broker's verdict on a record with a schema, even without a registry here. */
export const decoding = () => served.schemas || served.masks ? 'full' : '';

/** Returns whether the broker offers a call. Pages hide unavailable actions. */
export const serves = name => served.calls.has(name);

/** The broker allows no more rules or grants than this, and fewer users, tokens, quotas and versions of a subject. */
const ITEMS_MAX = 50000;

/**
 * Fetches the pages of a list until it has `max` items; `isCut` says that there are more. `problems` explains any items
 * missing for that reason, or because a broker did not answer.
 */
export async function all(name, field, request = {}, max = ITEMS_MAX) {
  const items = [];
  const problems = [];
  let token = '';
  do {
    const page = await rpc(name, {...request, page_size: 1000, page_token: token});
    items.push(...(page[field] ?? []));
    problems.push(...(page.problems ?? []));
    token = page.next_page_token ?? '';
  } while (token && items.length < max);
  if (token) {
    problems.push({message: `the list ends after ${count(items.length)} ${field}.`});
  }
  return {items, problems, isCut: Boolean(token)};
}
