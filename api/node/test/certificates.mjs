// @ts-check
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export const needsOpenssl = { skip: spawnSync('openssl', ['version']).status !== 0 && 'needs openssl' };

/**
 * Returns the paths of a self-signed certificate for loopback. `renew` writes a new one, and returns the settings of a
 * server that accepts no other.
 * @param {import('node:test').TestContext} t
 */
export function certificates(t) {
  const folder = mkdtempSync(join(tmpdir(), 'weirlog-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const [certFile, keyFile] = [join(folder, 'cert'), join(folder, 'key')];
  const load = () => ({ ca: readFileSync(certFile), cert: readFileSync(certFile), key: readFileSync(keyFile) });
  const renew = () => {
    const request = 'req -x509 -newkey ed25519 -nodes -subj /CN=test -addext subjectAltName=IP:127.0.0.1'.split(' ');
    execFileSync('openssl', [...request, '-out', certFile, '-keyout', keyFile], { stdio: 'pipe' });
    return { ...load(), requestCert: true };
  };
  return { files: { caFile: certFile, certFile, keyFile }, load, renew };
}
