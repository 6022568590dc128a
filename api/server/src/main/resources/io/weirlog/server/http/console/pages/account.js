// The user's own roles, password and tokens.
import {button, code, div, h, h1, h2, header, p, section, span} from '../js/dom.js';
import {all, serves} from '../js/api.js';
import {time} from '../js/format.js';
import {Live} from '../js/live.js';
import {isSuperUser, userName, userRoles} from '../js/rights.js';
import {canMakeSecrets} from '../js/secrets.js';
import {usesPassword} from '../js/session.js';
import {table} from '../js/table.js';
import {createToken, revokeToken, setPassword} from './user-actions.js';

/** @import {Token} from './user-actions.js' */

/**
 * @param {false | ((token: Token) => void)} revoke
 * @returns {(false | {title: string, cell: (token: Token) => unknown, wide?: boolean, number?: boolean, class?: string})[]}
 */
export const tokenColumns = revoke => [
  {title: 'User', cell: one => one.user},
  {title: 'Token', cell: one => code(one.id), wide: true},
  {title: 'Description', cell: one => one.description ?? '', class: 'list'},
  {title: 'Expires', wide: true,
    cell: one => [time(one.expire_time, 'minutes'), ' ', Date.parse(one.expire_time) < Date.now() && span({class: 'tag warn'}, 'expired')]},
  revoke && {title: '', number: true,
    cell: one => button({type: 'button', 'aria-label': `Revoke token ${one.id}`, onClick: () => revoke(one)}, 'Revoke')},
];

/** Any other login would gain a credential that outlives it, so the broker refuses that. */
const mayCreateCredentials = () => serves('AccessService/CreateOwnToken') && usesPassword() && canMakeSecrets();

/** @type {(loaded: {items: Token[]}) => unknown} */
const tokens = ({items}) => section(
  header({class: 'title'}, h2('Your tokens'),
    mayCreateCredentials() && button({type: 'button', onClick: () => createToken(true)}, 'Create a token')),
  items.length === 0 ? p({class: 'faint'}, 'There are none.')
    : table({label: 'Tokens', rows: items, key: one => one.id, columns: tokenColumns(one => revokeToken(one, true))}),
  !mayCreateCredentials() && p({class: 'faint'}, 'You can create your own tokens after a login by password.'));

export const account = () => !userName() ? div({class: 'notice'}, 'You are not logged in.') : div(
  header({class: 'title'}, h1(userName()),
    mayCreateCredentials() && button({type: 'button', onClick: () => setPassword()}, 'Change your password')),
  p(isSuperUser() ? 'You are a super user, and may do everything.'
    : userRoles().length === 0 ? 'You have no role.' : `Your roles: ${userRoles().join(', ')}.`),
  serves('AccessService/ListOwnTokens') && h(Live, {load: () => all('AccessService/ListOwnTokens', 'tokens'), every: 0, show: tokens}));
