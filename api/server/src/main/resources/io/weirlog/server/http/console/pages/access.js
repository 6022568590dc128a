// The page of users, roles, tokens, rules and quotas, with a permission check.
// @ts-nocheck
import {Component, button, code, div, form, h, h1, h2, header, input, label, option, p, section, select, span, strong}
  from '../js/dom.js';
import {all, rpc} from '../js/api.js';
import {bytes, word} from '../js/format.js';
import {Live, problem} from '../js/live.js';
import {TYPES, may} from '../js/rights.js';
import {canMakeSecrets} from '../js/secrets.js';
import {AS_TYPED, table} from '../js/table.js';
import {OPERATIONS, addRule, createRole, deleteRole, grantRole, inWords, operation, removeRule, revokeRole, who}
  from './access-actions.js';
import {tokenColumns} from './account.js';
import {createToken, createUser, deleteUser, revokeToken, setPassword} from './user-actions.js';

/** The page has seven lists. */
const PAGE = 20;

/** @type {(title: string, onClick: () => void, label?: string) => unknown} */
const action = (title, onClick, label) => may('ALTER') && button({type: 'button', onClick, 'aria-label': label}, title);

const list = (title, call, field, key, columns, add) => section(header({class: 'title'}, h2(title), add), h(Live, {
  load: () => all('AccessService/' + call, field), every: 30,
  show: ({items}) => items.length === 0 ? p({class: 'faint'}, 'There are none.') : table({label: title, rows: items, key, columns, size: PAGE}),
}));

const resource = rule => [word(rule.resource_type, 'ACL_RESOURCE_TYPE_'), ' ', code(rule.resource + (rule.prefix ? '*' : ''))];

const subject = ({subject = {}}) => [
  subject.user && `user ${subject.user}`, subject.default_user && 'every other user',
  subject.client_id && `client ${subject.client_id}`, subject.default_client_id && 'every other client',
].filter(Boolean).join(', ');

const holder = ({subject: whose = {}, owner}) => whose.topic_prefix === undefined ? subject({subject: whose})
  : `topics ${whose.topic_prefix}*` + (owner ? ` of user ${owner}` : '');

const SIZES = {stored_bytes: 'stored', schema_bytes: 'of schemas'};
const use = ({limits = {}, used = {}}) => Object.entries(limits).map(([key, limit]) => SIZES[key]
  ? `${bytes(used[key] ?? 0)} of ${bytes(limit)} ${SIZES[key]}` : `${used[key] ?? 0} of ${limit} ${key}`).join(', ');

/** Without an address the broker decides for one that no rule names, and lists the rules of other addresses. */
function verdict({allowed, decided_by: deciding, missing, denials = [], elsewhere = []}) {
  const depends = denials.length === 0 && elsewhere.some(rule => Boolean(rule.deny) === Boolean(allowed));
  return depends ? div({class: 'notice warn', role: 'status'}, strong('It depends on the address'),
    p(`Enter the client’s address. Access is ${allowed ? 'allowed' : 'denied'} from every address that these rules do not name:`),
    elsewhere.map(rule => p(inWords(rule))))
    : div({class: allowed ? 'notice good' : 'notice bad', role: 'status'}, strong(allowed ? 'Allowed' : 'Denied'),
      p(deciding ? 'Decided by the rule: ' + inWords(deciding)
        : allowed ? 'A super user may do everything.' : missing ? 'No rule allows it.' : 'Only super users may do that.'),
      missing && p('This rule would allow it: ' + inWords(missing)));
}

/** A form that asks the broker whether an operation is allowed. */
class Question extends Component {
  state = {principal: '', operation: 'READ', type: 'TOPIC', resource: '', host: ''};

  ask = async event => {
    event.preventDefault();
    const {principal, operation: asked, type, resource: name, host} = this.state;
    try {
      const answer = await rpc('AccessService/ExplainAccess', {principal, host: host.trim(), operation: 'ACL_OPERATION_' + asked,
        resource_type: 'ACL_RESOURCE_TYPE_' + type, resource: type === 'CLUSTER' ? 'cluster' : name});
      this.setState({answer, error: undefined});
    } catch (error) {
      this.setState({error, answer: undefined});
    }
  };

  text = (name, title, more = {required: true}) => label(span(title), input({value: this.state[name], ...AS_TYPED, ...more,
    onInput: event => this.setState({[name]: event.target.value, answer: undefined})}));

  choice = (name, title, values) => label(span(title), select(
    {value: this.state[name], onChange: event => this.setState({[name]: event.target.value, answer: undefined})},
    ...values.map(value => option({value, selected: value === this.state[name]}, word(value, '')))));

  render(_, {type, answer, error}) {
    return section(h2('Check access'),
      form({class: 'filters', onSubmit: this.ask}, this.text('principal', 'User'), this.choice('operation', 'Operation', OPERATIONS),
        this.choice('type', 'Resource', TYPES), type !== 'CLUSTER' && this.text('resource', 'Name'),
        this.text('host', 'From address', {placeholder: 'any'}), button({class: 'main'}, 'Check')),
      error && problem(error),
      answer && verdict(answer));
  }
}

export const access = () => div(
  header({class: 'title'}, h1('Users and rights')),
  may('ALTER') && !canMakeSecrets() && div({class: 'notice'}, 'Passwords and tokens can be created only over HTTPS (http.tls).'),
  h(Question),
  list('Users', 'ListUsers', 'users', one => one.name, [
    {title: 'User', cell: one => strong(one.name)},
    {title: 'Passwords', cell: one => (one.mechanisms ?? []).map(each => each.replace('PASSWORD_MECHANISM_', '').replaceAll('_', '-')).join(', '), wide: true},
    {title: '', number: true, cell: ({name}) => [canMakeSecrets() && action('Password', () => setPassword(name), `Set the password of ${name}`),
      ' ', action('Delete', () => deleteUser(name), `Delete user ${name}`)]},
  ], canMakeSecrets() && action('Create a user', () => createUser())),
  list('Tokens', 'ListTokens', 'tokens', one => one.id, tokenColumns(may('ALTER') && revokeToken),
    canMakeSecrets() && action('Create a token', () => createToken())),
  list('Roles', 'ListRoles', 'roles', one => one.name, [
    {title: 'Role', cell: one => strong(one.name)},
    {title: 'Users', cell: one => String(one.user_count ?? 0)},
    {title: 'Rules', cell: one => String(one.rule_count ?? 0)},
    {title: '', number: true, cell: one => [action('Grant', () => grantRole(one.name), `Grant role ${one.name}`), ' ',
      action('Delete', () => deleteRole(one), `Delete role ${one.name}`)]},
  ], action('Create a role', () => createRole())),
  list('Granted roles', 'ListRoleGrants', 'grants', one => JSON.stringify(one), [
    {title: 'Role', cell: one => one.role},
    {title: 'User', cell: one => one.user},
    {title: '', number: true, cell: one => action('Revoke', () => revokeRole(one), `Revoke role ${one.role} from ${one.user}`)},
  ]),
  list('Rules', 'ListRules', 'rules', rule => JSON.stringify(rule), [
    {title: 'User or role', cell: rule => rule.role ? [span({class: 'tag'}, 'role'), ' ', rule.role] : who(rule)},
    {title: 'Operation', cell: rule => [rule.deny && span({class: 'tag bad'}, 'deny'), ' ', operation(rule)]},
    {title: 'Resource', cell: resource, class: 'list'},
    {title: 'From', cell: rule => rule.host || 'anywhere', wide: true},
    {title: '', number: true, cell: rule => action('Remove', () => removeRule(rule), 'Remove: ' + inWords(rule))},
  ], action('Add a rule', () => addRule())),
  may('DESCRIBE_CONFIGS') && list('Quotas', 'ListQuotas', 'quotas', subject, [
    {title: 'Subject', cell: subject},
    {title: 'Limits', cell: one => Object.entries(one.limits ?? {}).map(([key, value]) => `${key} ${value}`).join(', ')},
  ]),
  may('DESCRIBE_CONFIGS') && list('Capacity quotas', 'ListCapacityQuotas', 'quotas', holder, [
    {title: 'Subject', cell: holder},
    {title: 'Use', cell: use},
  ]));
