// Creates users and tokens, and changes passwords.
import {p} from '../js/dom.js';
import {act, durationField, field} from '../js/action.js';
import {command} from '../js/findings.js';
import {time} from '../js/format.js';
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
function verifiersOf({password, repeated}) {
  if (password !== repeated) {
    throw new Error('The two passwords differ.');
  }
  if (!worksInAllClients(password)) {
    throw new Error('The password has a character that some clients change before they hash it, such as a no-break space.'
      + ' Choose another password.');
  }
  return verifiers(password);
}

export const createUser = () => act({
  title: 'Create a user', verb: 'Create it', initial: {name: '', ...NEW_PASSWORD},
  fields: (values, set) => [field('Name', values.name, name => set({name}), {required: true, autofocus: true}), passwordFields(values, set)],
  call: 'AccessService/CreateUser', request: async entries => ({name: entries.name.trim(), verifiers: await verifiersOf(entries)}),
});

/** @param {string} [name] absent: the user's own password */
export const setPassword = name => act({
  title: name ? `Set the password of ${name}` : 'Change your password', verb: 'Change it', initial: NEW_PASSWORD, fields: passwordFields,
  call: name ? 'AccessService/AlterUser' : 'AccessService/ChangeOwnPassword',
  request: async entries => ({name, verifiers: await verifiersOf(entries)}),
  done: (report, _, {password}) => {
    if (!name || (name === userName() && usesPassword())) {
      logIn({user: userName(), password});
      shareLogin();
    }
    return report;
  },
});

/** @type {(name: string) => void} */
export const deleteUser = name => act({
  title: `Delete user ${name}`, verb: 'Delete it', danger: true,
  call: 'AccessService/DeleteUser', request: () => ({name, force: true}),
});

/** @param {boolean} [own] whether the token is for the user who is logged in */
export function createToken(own = false) {
  let secret = {text: '', sha256: ''};
  act({
    title: 'Create a token', verb: 'Create it', initial: {user: '', lifetime: '90d', description: ''},
    fields: (values, set) => [
      !own && field('User', values.user, user => set({user}), {required: true, autofocus: true, hint: 'The user needs no password.'}),
      durationField('Valid for', values.lifetime, lifetime => set({lifetime}), {required: true, hint: 'Such as 12h or 90d.'}),
      field('Description', values.description, description => set({description}))],
    call: own ? 'AccessService/CreateOwnToken' : 'AccessService/CreateToken',
    request: async ({user, lifetime, description}) => {
      secret = await newToken();
      return {user: own ? undefined : user.trim(), sha256: secret.sha256, lifetime, description};
    },
    done: (_, {token}) =>
      [p(`Copy the token now: nobody can show it again. It expires at ${time(token.expire_time, 'minutes')}.`), command(secret.text)],
  });
}

/** @type {(token: Token, own?: boolean) => void} */
export const revokeToken = ({id}, own) => act({
  title: `Revoke token ${id}`, verb: 'Revoke it', danger: true,
  call: own ? 'AccessService/RevokeOwnToken' : 'AccessService/RevokeToken', request: () => ({id}),
});
