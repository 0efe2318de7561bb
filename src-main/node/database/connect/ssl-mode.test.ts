// @module-tag integration
/* Compares the protection of each combination of TLS parameters with that of the released versions. */
import { fileURLToPath } from 'node:url';
import pg from 'pg';
import { expect, onTestFinished, test, vi } from 'vitest';
import { splitDatabaseUrl, withPassword } from '#common/clusters/database-url.ts';
import { SSL_MODES } from '#postgres/parameters.ts';
import { resolveSettings } from './settings.ts';

const BASE = 'postgres://me@db/keys?';
/** The driver reads the files that a URL names. */
const FILE = encodeURIComponent(fileURLToPath(import.meta.url));
const MODES = [...SSL_MODES, 'no-verify'];
const ALIASES: Record<string, string> = {
  'ssl=true': 'require',
  'ssl=1': 'require',
  'ssl=no-verify': 'require',
  'ssl=0': 'disable',
  'requiressl=1': 'require',
  'requiressl=0': 'prefer',
};
const FILES = ['sslrootcert', 'sslcert', 'sslkey'].map((name) => `${name}=${FILE}`);

function* queries(): Generator<string[]> {
  for (const mode of ['', ...MODES.map((one) => `sslmode=${one}`)]) {
    for (const alias of ['', ...Object.keys(ALIASES)]) {
      for (const other of ['', 'sslsni=0', ...FILES]) {
        yield [mode, alias, other].filter(Boolean);
        if (mode && alias) yield [alias, mode, other].filter(Boolean);
      }
    }
  }
}

/** Version 0.2.0 passed the URL to the driver in this way. */
function modeIn020(query: string): string {
  if (query.includes('verify-ca')) return 'verify-ca';
  const compatibility = query.includes('sslmode') ? '&uselibpqcompat=true' : '';
  const { ssl } = new pg.Client(BASE + query + compatibility);
  if (!ssl) return 'disable';
  const { rejectUnauthorized, checkServerIdentity } = Object(ssl);
  if (rejectUnauthorized === false) return 'require';
  return checkServerIdentity ? 'verify-ca' : 'verify-full';
}

/** In version 0.3.0, the last parameter that names a mode decided. */
function modeIn030(entries: string[], variable: string): string {
  const modes = entries.map((entry) => ALIASES[entry] ?? /^sslmode=(.*)/.exec(entry)?.[1]);
  return (modes.findLast(Boolean) || variable || 'prefer').replace('no-verify', 'require');
}

/** Version 0.2.0 ignored these explicit requests for less protection. */
function optsOut(query: string): boolean {
  if (query.includes('sslmode=allow')) return true;
  return /sslmode=(?:prefer|no-verify)/.test(query) && !query.includes(FILE);
}

test.each(['', ...MODES])(
  'no URL gets weaker TLS than in an earlier release, with PGSSLMODE=%s',
  (PGSSLMODE) => {
    vi.stubEnv('PGSSLMODE', PGSSLMODE);
    onTestFinished(() => void vi.unstubAllEnvs());
    const weakened = [...queries()].filter((entries) => {
      const query = entries.join('&');
      const { sslmode, sslrootcert } = resolveSettings(BASE + query, '', { PGSSLMODE });
      const now = sslmode === 'require' && sslrootcert ? 'verify-ca' : sslmode;
      const released = [
        modeIn030(entries, PGSSLMODE),
        optsOut(query) ? 'disable' : modeIn020(query),
      ];
      return released.some((mode) => SSL_MODES.indexOf(now) < SSL_MODES.indexOf(mode));
    });
    expect(weakened).toEqual([]);
  },
);

test('a URL keeps its mode when the app stores its password separately', () => {
  const modeOf = (url: string) => resolveSettings(url, '', {}).sslmode;
  const urls = [...queries()].map((entries) => BASE + [...entries, 'password=p'].join('&'));
  const changed = urls.filter((url) => modeOf(withPassword(splitDatabaseUrl(url))) !== modeOf(url));
  expect(changed).toEqual([]);
});

test.each([
  [`${BASE}sslnegotiation=direct`, 'verify-full'],
  [`${BASE}sslnegotiation=direct&sslmode=prefer`, 'require'],
  [`${BASE}ssl=true&sslmode=prefer`, 'require'],
  [`${BASE}requiressl=1&sslmode=prefer`, 'require'],
  [`${BASE}sslrootcert=`, 'prefer'],
])('%s means sslmode=%s', (url, mode) => {
  expect(resolveSettings(url, '', {}).sslmode).toBe(mode);
});
