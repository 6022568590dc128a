// Changes rules, roles and their grants. The requests have `force`, because their plans warn of a lockout.
import {div} from '../js/dom.js';
import {act, choice, field} from '../js/action.js';
import {word} from '../js/format.js';
import {TYPES} from '../js/rights.js';

/**
 * @typedef {{principal?: string, role?: string, deny?: boolean, operation: string, resource_type: string,
 *   resource: string, prefix?: boolean, host?: string}} Rule
 */

export const OPERATIONS = ['READ', 'WRITE', 'CREATE', 'DELETE', 'ALTER', 'DESCRIBE', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS', 'CLUSTER_ACTION'];

/** @param {Rule} rule */
export const who = rule => rule.role ? `role ${rule.role}` : rule.principal === '*' ? 'everybody' : rule.principal;

/** @param {Rule} rule */
export const operation = rule => word(rule.operation, 'ACL_OPERATION_');

/** @param {Rule} rule */
export const inWords = rule => `${who(rule)} ${rule.deny ? 'may not' : 'may'} ${operation(rule).replace(/^all$/, 'do anything with')} `
  + `${word(rule.resource_type, 'ACL_RESOURCE_TYPE_')} ${rule.resource}${rule.prefix ? '*' : ''}`
  + (rule.host && rule.host !== '*' ? ` from ${rule.host}` : '');

/** @param {string[]} constants */
const choices = constants => constants.map(one => [one, word(one, '')]);

const NEW_RULE = {kind: 'principal', name: '', effect: 'allow', allowed: 'READ', type: 'TOPIC', pattern: '', host: ''};

/** @type {(entries: typeof NEW_RULE) => Rule} */
const ruleOf = ({kind, name, effect, allowed, type, pattern, host}) => {
  const resource = type === 'CLUSTER' ? 'cluster' : pattern.trim();
  const prefix = resource.length > 1 && resource.endsWith('*');
  return {[kind]: name.trim(), deny: effect === 'deny', operation: 'ACL_OPERATION_' + allowed, host: host.trim(),
    resource_type: 'ACL_RESOURCE_TYPE_' + type, resource: prefix ? resource.slice(0, -1) : resource, prefix};
};

export const addRule = () => act({
  title: 'Add a rule', verb: 'Add it', initial: NEW_RULE,
  fields: (values, set) => div({class: 'columns'},
    choice('Applies to', values.kind, kind => set({kind}), [['principal', 'a user'], ['role', 'a role']]),
    field('Name', values.name, name => set({name}), {required: true, hint: values.kind === 'principal' && '* is everybody.'}),
    choice('Effect', values.effect, effect => set({effect}), [['allow', 'allow'], ['deny', 'deny']]),
    choice('Operation', values.allowed, allowed => set({allowed}), choices([...OPERATIONS, 'ALL'])),
    choice('Type', values.type, type => set({type}), choices(TYPES)),
    values.type !== 'CLUSTER'
      && field('Resource', values.pattern, pattern => set({pattern}), {required: true, hint: 'Such as orders, shop-* or *.'}),
    field('From', values.host, host => set({host}), {hint: 'Such as 10.0.0.0/8. Empty: anywhere.'})),
  call: 'AccessService/AlterRules', request: values => ({add: [ruleOf(values)], force: true}),
});

/** @type {(rule: Rule) => void} */
export const removeRule = rule => act({
  title: 'Remove a rule', verb: 'Remove it', danger: true,
  call: 'AccessService/AlterRules', request: () => ({remove: [rule], force: true}),
});

export const createRole = () => act({
  title: 'Create a role', verb: 'Create it', initial: {name: ''},
  fields: (values, set) => field('Name', values.name, name => set({name}), {required: true, autofocus: true}),
  call: 'AccessService/CreateRole', request: ({name}) => ({name: name.trim()}),
});

/** @type {(role: {name: string}) => void} */
export const deleteRole = ({name}) => act({
  title: `Delete role ${name}`, verb: 'Delete it', danger: true,
  call: 'AccessService/DeleteRole', request: () => ({name, force: true}),
});

/** @type {(role: string) => void} */
export const grantRole = role => act({
  title: `Grant role ${role}`, verb: 'Grant it', initial: {user: ''},
  fields: (values, set) => field('User', values.user, user => set({user}), {required: true, autofocus: true}),
  call: 'AccessService/GrantRole', request: ({user}) => ({role, user: user.trim(), force: true}),
});

/** @type {(grant: {role: string, user: string}) => void} */
export const revokeRole = ({role, user}) => act({
  title: `Revoke role ${role}`, verb: 'Revoke it', danger: true,
  call: 'AccessService/RevokeRole', request: () => ({role, user, force: true}),
});
