// Obtains tokens and certificates. Both may be missing while they are renewed, so such failures are transient.
import { X509Certificate } from 'node:crypto';
import { accessSync, constants } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { checkServerIdentity } from 'node:tls';
import { type ChannelCredentials, credentials } from '@grpc/grpc-js';
import { failure } from './errors';
import { type ClientOptions, demand, type TlsOptions } from './options';

const PARTS = ['ca', 'key', 'cert'] as const;

export async function currentToken(token: NonNullable<ClientOptions['token']>): Promise<string> {
  const retryAfterMs = typeof token === 'function' ? 0 : undefined;
  let text;
  try {
    text = (typeof token === 'function' ? await token() : token).trim();
  } catch (cause) {
    throw failure('NOT_LOGGED_IN', `the option token gave no token (${String(cause)})`, { cause, retryAfterMs });
  }
  if (/^[!-~]+$/.test(text)) return text;
  // gRPC's own error would quote the token.
  throw failure('NOT_LOGGED_IN', 'the token is empty or has invalid characters', { retryAfterMs });
}

/** Reports a wrong path at once. Later a missing file counts as an outage. */
export function validateTls(tls: ClientOptions['tls']): void {
  if (!tls || tls === true) return;
  demand(tls.load === undefined || typeof tls.load === 'function', 'tls.load must be a function');
  for (const part of PARTS) {
    const file = tls[`${part}File`];
    if (file === undefined) continue;
    demand(!tls[part], `give either tls.${part} or tls.${part}File`);
    try {
      accessSync(file, constants.R_OK);
    } catch (cause) {
      throw failure('TLS_FAILED', `tls.${part}File cannot be read (${String(cause)})`, { cause });
    }
  }
}

async function readParts(tls: TlsOptions): Promise<(Buffer | null)[]> {
  const loaded = tls.load ? await tls.load() : {};
  return Promise.all(PARTS.map(async (part) => {
    const file = tls[`${part}File`];
    const current = loaded[part] ?? (file && await readFile(file));
    if (current === undefined) return tls[part] ? Buffer.from(tls[part]) : null;
    // Node.js ignores an empty or half-written certificate, which would look like a broker's refusal.
    if (part !== 'key') new X509Certificate(current);
    return Buffer.from(current);
  }));
}

export async function currentCredentials(host: string, option: ClientOptions['tls']): Promise<ChannelCredentials> {
  if (!option) return credentials.createInsecure();
  const tls = option === true ? {} : option;
  try {
    const [ca, key, cert] = await readParts(tls);
    return credentials.createSsl(ca, key, cert, {
      checkServerIdentity: (_, certificate) => checkServerIdentity(host, certificate),
    });
  } catch (cause) {
    const retryAfterMs = tls.load || PARTS.some((part) => tls[`${part}File`]) ? 0 : undefined;
    throw failure('TLS_FAILED', `the option tls gave no valid PEM contents (${String(cause)})`, { cause, retryAfterMs });
  }
}
