// Who the user is, and what the broker allows that user. Pages offer only these actions; the broker still checks each call.
import {rpc, serves} from './api.js';

/** @typedef {'CLUSTER' | 'TOPIC' | 'GROUP' | 'TRANSACTIONAL_ID'} Type */
/** @typedef {{operations?: string[], some_hidden?: boolean}} Allowed */
/** @typedef {{user: string, roles?: string[], super_user?: boolean, allowed: Allowed[]}} Caller */
/** @typedef {(operation: string, name?: string) => boolean} Rights without a name: to the first resource */

/** @type {Type[]} */
export const TYPES = ['TOPIC', 'GROUP', 'TRANSACTIONAL_ID', 'CLUSTER'];

const RESOURCES_MAX = 1000;
const ANONYMOUS = 'ANONYMOUS';

/** @type {Caller} */
let caller = {user: ANONYMOUS, allowed: []};

/** @type {(resources: {type: Type, name?: string}[]) => Promise<Caller>} */
const ask = resources => rpc('AccessService/WhoAmI',
  {resources: resources.map(({type, name}) => ({type: 'ACL_RESOURCE_TYPE_' + type, name}))});

/** @type {(allowed: Allowed | undefined, operation: string) => boolean} */
const allows = (allowed, operation) => allowed?.operations?.includes('ACL_OPERATION_' + operation) ?? false;

export async function learnRights() {
  caller = await ask(TYPES.map(type => ({type})));
}

/** Returns the user's name, or '' without a login. */
export const userName = () => caller.user === ANONYMOUS ? '' : caller.user;

export const userRoles = () => caller.roles ?? [];

export const isSuperUser = () => caller.super_user ?? false;

/** @type {(operation: string, type?: Type) => boolean} Tells the right to the cluster, or to some resource of a type. */
export const may = (operation, type = 'CLUSTER') => allows(caller.allowed[TYPES.indexOf(type)], operation);

/** @type {(...types: Type[]) => boolean} Tells whether lists may leave out resources of these types. */
export const seesOnlySome = (...types) => types.some(type => caller.allowed[TYPES.indexOf(type)]?.some_hidden);

/** @type {(call: string, operation: string, type?: Type) => boolean} Tells whether a call is served, and allowed. */
export const offers = (call, operation, type) => serves(call) && may(operation, type);

/**
 * Fetches the rights to single resources, which need not exist.
 *
 * @param {Type} type
 * @param {string[]} names
 * @returns {Promise<Rights>}
 */
export async function rightsTo(type, names) {
  const asked = [...new Set(names)];
  /** @type {Map<string, Allowed>} */
  const known = new Map();
  while (asked.length > 0) {
    const some = asked.splice(0, RESOURCES_MAX);
    (await ask(some.map(name => ({type, name})))).allowed.forEach((allowed, i) => known.set(some[i], allowed));
  }
  return (operation, name = names[0]) => allows(known.get(name), operation);
}
