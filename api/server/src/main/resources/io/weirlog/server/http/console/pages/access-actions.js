// Changes rules, roles and their grants. The broker refuses a change that would lock the caller out.
import {div, p, strong} from '../js/dom.js';
import {rpc} from '../js/api.js';
import {act, choice, field} from '../js/action.js';
import {plural, word} from '../js/format.js';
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

/** @type {(call: string, request: object, done: string) => Promise<string>} */
const change = (call, request, done) => rpc('AccessService/' + call, request).then(() => done);

const STOPS = 'Writers and readers that need the role stop within seconds.';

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
  plan: async values => p('From now on, ', strong(inWords(ruleOf(values))), '.'),
  apply: values => change('AlterRules', {add: [ruleOf(values)]}, 'The rule is added.'),
});

/** @type {(rule: Rule) => void} */
export const removeRule = rule => act({
  title: 'Remove a rule', verb: 'Remove it', danger: true,
  plan: async () => p('This rule ends, for connected clients too: ', strong(inWords(rule)), '.'),
  apply: () => change('AlterRules', {remove: [rule]}, 'The rule is removed.'),
});

export const createRole = () => act({
  title: 'Create a role', verb: 'Create it', initial: {name: ''},
  fields: (values, set) => field('Name', values.name, name => set({name}), {required: true, autofocus: true}),
  plan: async ({name}) => p('Role ', strong(name), ' allows nothing until rules name it.'),
  apply: ({name}) => change('CreateRole', {name: name.trim()}, `Role ${name} was created.`),
});

/** @type {(role: {name: string, user_count?: number, rule_count?: number}) => void} */
export const deleteRole = ({name, user_count: users, rule_count: rules}) => act({
  title: `Delete role ${name}`, verb: 'Delete it', danger: true,
  plan: async () => p({class: 'notice bad'}, `The role goes with its ${plural(rules, 'rule')} and ${plural(users, 'grant')}. ${STOPS}`),
  apply: () => change('DeleteRole', {name}, `Role ${name} is deleted.`),
});

/** @type {(role: string) => void} */
export const grantRole = role => act({
  title: `Grant role ${role}`, verb: 'Grant it', initial: {user: ''},
  fields: (values, set) => field('User', values.user, user => set({user}), {required: true, autofocus: true}),
  plan: async ({user}) => p(`All rules of role ${role} will apply to `, strong(user), '.'),
  apply: ({user}) => change('GrantRole', {role, user: user.trim()}, `${user} has role ${role}.`),
});

/** @type {(grant: {role: string, user: string}) => void} */
export const revokeRole = ({role, user}) => act({
  title: `Revoke role ${role}`, verb: 'Revoke it', danger: true,
  plan: async () => p(`The rules of role ${role} will no longer apply to `, strong(user), '. ', STOPS),
  apply: () => change('RevokeRole', {role, user}, `Role ${role} is revoked.`),
});
