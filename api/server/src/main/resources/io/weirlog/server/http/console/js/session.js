// The login, which the tabs of one console share (ADR 104).
//
// Each tab keeps the secret in its session storage, which ends with the tab. Local storage has only a random id of the
// current login, and a tab that lacks this login asks the others for it. A secret with another id is void, so a tab that
// has missed a logout cannot bring the login back.

/** @typedef {{header: string, id?: string}} Login `id` is absent until the broker has accepted the login */

/** A proxy may serve several clusters under one origin. */
const KEY = 'login ' + new URL('../v1/', location.href).pathname;
/** How long calls wait for another tab's answer. A later answer still logs this tab in. */
const ANSWER_MILLIS = 500;

const tabs = new BroadcastChannel(KEY);

/** @returns {Login | undefined} */
function own() {
  const login = JSON.parse(sessionStorage.getItem(KEY) ?? 'null');
  if (login?.id && login.id !== localStorage.getItem(KEY)) {
    sessionStorage.removeItem(KEY);
    return undefined;
  }
  return login ?? undefined;
}

// A login that the broker has not accepted may fail in a way that brings no login form, so a reload forgets it.
if (!own()?.id) {
  sessionStorage.removeItem(KEY);
}

/** @param {Login} login */
const keep = login => sessionStorage.setItem(KEY, JSON.stringify(login));

/** @param {string} given */
const base64 = given => btoa(String.fromCharCode(...new TextEncoder().encode(given)));

/**
 * Uses a token, or a user and password, for this tab's later calls.
 *
 * @param {{token?: string, user?: string, password?: string}} credentials
 */
export function logIn({token, user, password}) {
  if (token || user) {
    keep({header: token ? `Bearer ${token}` : `Basic ${base64(`${user}:${password}`)}`});
  } else {
    sessionStorage.removeItem(KEY);
  }
}

/** Gives an accepted login to the other tabs. Each of them would repeat a wrong password. */
export function shareLogin() {
  const login = own();
  if (login && !login.id) {
    const id = crypto.getRandomValues(new Uint32Array(4)).join('-');
    keep({...login, id});
    localStorage.setItem(KEY, id);
  }
}

export function logOut() {
  sessionStorage.removeItem(KEY);
  localStorage.removeItem(KEY);
}

export const isLoggedIn = () => own() !== undefined;

export const usesPassword = () => own()?.header.startsWith('Basic ') ?? false;

let answered = () => {};

/** @returns {Promise<void>} resolves once this tab has the current login, or no tab has answered */
const ask = () => new Promise(resolve => {
  const wanted = localStorage.getItem(KEY);
  if (wanted === null || own()) {
    resolve();
  } else {
    answered = resolve;
    setTimeout(resolve, ANSWER_MILLIS);
    tabs.postMessage({wanted});
  }
});

let asked = ask();

/** Returns the value of the header `Authorization`, if there is a login. */
export async function authorization() {
  await asked;
  return own()?.header;
}

/** Tells the page that another tab has logged in or out. */
const announce = () => dispatchEvent(new Event('session'));

/** @param {MessageEvent<{wanted?: string, offered?: Login}>} event */
tabs.onmessage = ({data: {wanted, offered}}) => {
  const login = own();
  if (wanted && wanted === login?.id) {
    tabs.postMessage({offered: login});
  } else if (offered && !login && offered.id === localStorage.getItem(KEY)) {
    keep(offered);
    answered();
    announce();
  }
};

addEventListener('storage', ({key, storageArea}) => {
  // The key is null if the user has cleared the site's data.
  if (storageArea === localStorage && (key === KEY || key === null) && !own()?.id) {
    sessionStorage.removeItem(KEY);
    asked = ask().then(() => {
      if (!own()) {
        announce();
      }
    });
  }
});
