// A headless Chromium that reaches nothing but the broker, and what tests do with it.
import {X509Certificate, createHash} from 'node:crypto';
import {mkdtempSync, readFileSync, rmSync} from 'node:fs';
import {execFileSync} from 'node:child_process';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {chromium} from 'playwright-core';

const ARGUMENTS = ['--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking',
  '--disable-component-update', '--disable-sync'];

export const WIDE = {width: 1280, height: 860};
export const PHONE = {width: 390, height: 844};

/** Returns the arguments that make Chromium accept the public key of this certificate, and no other that it does not trust. */
export function trusting(file) {
  const key = new X509Certificate(readFileSync(file)).publicKey.export({type: 'spki', format: 'der'});
  return ['--ignore-certificate-errors-spki-list=' + createHash('sha256').update(key).digest('base64')];
}

/**
 * Runs a test in a browser; gives what it gives. Whatever a page complains about fails the test.
 *
 * more: further arguments for Chromium
 */
export async function browse(address, test, more = [], timezoneId = 'UTC') {
  const profile = mkdtempSync(join(tmpdir(), 'weirlog-console-'));
  const context = await chromium.launchPersistentContext(profile, {
    executablePath: execFileSync('sh', ['-c', 'command -v chromium'], {encoding: 'utf8'}).trim(),
    headless: true, args: [...ARGUMENTS, ...more], viewport: WIDE, colorScheme: 'light', reducedMotion: 'reduce', locale: 'en-GB',
    timezoneId,
  });
  const complaints = [];
  const origin = new URL(address).origin;
  context.on('request', request => {
    if (!request.url().startsWith(origin) && !request.url().startsWith('data:')) {
      complaints.push(`asks for ${request.url()}`);
    }
  });
  try {
    const page = context.pages()[0];
    page.setDefaultTimeout(20000);
    page.on('pageerror', error => complaints.push(String(error.stack ?? error)));
    // What the broker refuses, or a test breaks off, is shown on the page; Chromium tells of it besides.
    page.on('console', message => ['error', 'warning'].includes(message.type())
      && !/status of 4\d\d|net::ERR_FAILED/.test(message.text()) && complaints.push(message.text()));
    return await test(page, complaints);
  } finally {
    await context.close();
    rmSync(profile, {recursive: true, force: true});
  }
}
