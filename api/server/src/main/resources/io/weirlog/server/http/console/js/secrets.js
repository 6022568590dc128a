// Makes tokens and password verifiers in the browser, as the Java library does. Brokers get only hashes.

const ITERATIONS = 16384;
const RANDOM_BYTES = 32;

/** The characters that SASLprep (RFC 4013) drops or forbids. Only some clients apply it before they hash a password. */
const UNPORTABLE = /[\p{Cc}\p{Cf}\p{Cs}\p{Co}\p{Zl}\p{Zp}\u1806\ufffc\ufffd]|\u034f|\p{Variation_Selector}|(?! )\p{Zs}/u;

/** Browsers offer their hash functions only over HTTPS and on localhost. */
export const canMakeSecrets = () => isSecureContext;

/** @param {string} text */
const utf8 = text => new TextEncoder().encode(text);

/** @param {ArrayBuffer | Uint8Array} bytes */
const base64 = bytes => btoa(String.fromCharCode(...new Uint8Array(bytes)));

const random = () => crypto.getRandomValues(new Uint8Array(RANDOM_BYTES));

export async function newToken() {
  const text = 'wlt_' + base64(random()).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
  return {text, sha256: base64(await crypto.subtle.digest('SHA-256', utf8(text)))};
}

/**
 * Derives the keys of SCRAM (RFC 5802, section 3).
 *
 * @param {string} password
 * @param {number} bits
 */
async function verifier(password, bits) {
  const {subtle} = crypto;
  const hash = `SHA-${bits}`;
  const salt = random();
  const salted = await subtle.deriveBits({name: 'PBKDF2', hash, salt, iterations: ITERATIONS},
    await subtle.importKey('raw', utf8(password), 'PBKDF2', false, ['deriveBits']), bits);
  const key = await subtle.importKey('raw', salted, {name: 'HMAC', hash}, false, ['sign']);
  return {
    mechanism: `PASSWORD_MECHANISM_SCRAM_SHA_${bits}`, salt: base64(salt), iterations: ITERATIONS,
    stored_key: base64(await subtle.digest(hash, await subtle.sign('HMAC', key, utf8('Client Key')))),
    server_key: base64(await subtle.sign('HMAC', key, utf8('Server Key'))),
  };
}

/** @param {string} password */
export const verifiers = password => Promise.all([256, 512].map(bits => verifier(password, bits)));

/** @param {string} password */
export const worksInAllClients = password => password === password.normalize('NFKC') && !UNPORTABLE.test(password);
