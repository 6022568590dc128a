// Creates users and tokens, and changes passwords.
import {div, p, strong} from '../js/dom.js';
import {rpc} from '../js/api.js';
import {act, durationField, field} from '../js/action.js';
import {command} from '../js/findings.js';
import {count, time} from '../js/format.js';
import {userName} from '../js/rights.js';
import {newToken, verifiers, worksInAllClients} from '../js/secrets.js';
import {logIn, shareLogin, usesPassword} from '../js/session.js';

/** @typedef {{id: string, user: string, description?: string, expire_time: string}} Token */

const NEW_PASSWORD = {password: '', repeated: ''};
const SECRET = {type: 'password', required: true, autocomplete: 'new-password'};

/** @type {(values: typeof NEW_PASSWORD, set: (changed: Partial<typeof NEW_PASSWORD>) => void) => unknown} */
const passwordFields = (values, set) => [
  field('Password', values.password, password => set({password}), SECRET),
  field('Repeat it', values.repeated, repeated => set({repeated}), SECRET)];

/** @param {typeof NEW_PASSWORD} entries */
function checkPassword({password, repeated}) {
  if (password !== repeated) {
    throw new Error('The two passwords differ.');
  }
  if (!worksInAllClients(password)) {
    throw new Error('The password has a character that some clients change before they hash it, such as a no-break space.'
      + ' Choose another password.');
  }
}

/** @param {string} user Rules and roles may be older than a user of that name. */
async function grantsOf(user) {
  /** @type {[{rules?: unknown[]}, {grants?: {role: string}[]}]} */
  const [{rules = []}, {grants = []}] =
    await Promise.all([rpc('AccessService/ListRules', {principal: user}), rpc('AccessService/ListRoleGrants', {user})]);
  return p(`Roles of ${user}: `, strong(grants.map(one => one.role).join(', ') || 'none'), `. Rules that name this user: ${count(rules.length)}.`);
}

export const createUser = () => act({
  title: 'Create a user', verb: 'Create it', initial: {name: '', ...NEW_PASSWORD},
  fields: (values, set) => [field('Name', values.name, name => set({name}), {required: true, autofocus: true}), passwordFields(values, set)],
  plan: async entries => {
    checkPassword(entries);
    return div(p('User ', strong(entries.name.trim()), ' can log in with this password, in every client.'), await grantsOf(entries.name.trim()));
  },
  apply: async ({name, password}) => {
    await rpc('AccessService/CreateUser', {name: name.trim(), verifiers: await verifiers(password)});
    return `User ${name.trim()} was created.`;
  },
});

/** @param {string} [name] absent: the user's own password */
export const setPassword = name => act({
  title: name ? `Set the password of ${name}` : 'Change your password', verb: 'Change it', initial: NEW_PASSWORD, fields: passwordFields,
  plan: async entries => {
    checkPassword(entries);
    return p({class: 'notice warn'}, 'The old password ends, and so do the tokens that were created with it.'
      + ' Programs that use them can no longer write or read.');
  },
  apply: async ({password}) => {
    await rpc(name ? 'AccessService/AlterUser' : 'AccessService/ChangeOwnPassword', {name, verifiers: await verifiers(password)});
    if (!name || (name === userName() && usesPassword())) {
      logIn({user: userName(), password});
      shareLogin();
    }
    return 'The password is changed.';
  },
});

/** @type {(name: string) => void} */
export const deleteUser = name => act({
  title: `Delete user ${name}`, verb: 'Delete it', danger: true,
  plan: async () => div(
    p({class: 'notice bad'}, 'The password, tokens and roles of this user end. Its programs can no longer write or read.'),
    await grantsOf(name), p('Its rules stay, and so do its records.')),
  apply: async () => {
    await rpc('AccessService/DeleteUser', {name});
    return `User ${name} is deleted.`;
  },
});

/** @param {boolean} [own] whether the token is for the user who is logged in */
export const createToken = (own = false) => act({
  title: 'Create a token', verb: 'Create it', initial: {user: own ? userName() : '', lifetime: '90d', description: ''},
  fields: (values, set) => [
    !own && field('User', values.user, user => set({user}), {required: true, autofocus: true, hint: 'The user needs no password.'}),
    durationField('Valid for', values.lifetime, lifetime => set({lifetime}), {required: true, hint: 'Such as 12h or 90d.'}),
    field('Description', values.description, description => set({description}))],
  plan: async ({user, lifetime}) => div(p('A program with this token acts as ', strong(user.trim()), ` for ${lifetime}.`),
    own ? p('The token ends when your password changes.') : await grantsOf(user.trim())),
  apply: async ({user, lifetime, description}) => {
    const {text, sha256} = await newToken();
    const {token} = await rpc(own ? 'AccessService/CreateOwnToken' : 'AccessService/CreateToken',
      {user: own ? undefined : user.trim(), sha256, lifetime, description});
    return [p(`Copy the token now: nobody can show it again. It expires at ${time(token.expire_time, 'minutes')}.`), command(text)];
  },
});

/** @type {(token: Token, own?: boolean) => void} */
export const revokeToken = ({id, user}, own) => act({
  title: `Revoke token ${id}`, verb: 'Revoke it', danger: true,
  plan: async () => p({class: 'notice bad'}, `Programs that log in as ${user} with this token can no longer write or read.`),
  apply: async () => {
    await rpc(own ? 'AccessService/RevokeOwnToken' : 'AccessService/RevokeToken', {id});
    return 'The token is revoked.';
  },
});
