import { afterEach, beforeAll, describe, expect, test } from 'vitest';
import { hasPostgres, sharedPostgres } from '../../../test/support/postgres.ts';
import { Connections } from './connections.ts';
import { unusable } from './errors.ts';

describe.skipIf(!hasPostgres)('TLS to the database', () => {
  let url = '';
  let authority = '';
  let connections: Connections | undefined;

  beforeAll(async () => {
    const postgres = await sharedPostgres();
    url = postgres.database();
    authority = postgres.useTls();
  });
  afterEach(() => connections?.close());

  async function isEncrypted(query: string): Promise<unknown> {
    connections = new Connections(`${url}${query}`, 'test', 1, () => {});
    const text = 'SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()';
    const rows = await connections.run({ text }).catch((error: unknown) => [[unusable(error)]]);
    return rows[0]?.[0];
  }

  test.each([
    ['', 'f'],
    ['?sslmode=disable', 'f'],
    ['?sslmode=require', 't'],
    ['?sslmode=verify-full&sslrootcert=', 't'],
  ])('is as psql has it with "%s"', async (query, expected) => {
    const whole = query.endsWith('=') ? query + encodeURIComponent(authority) : query;
    expect(await isEncrypted(whole)).toBe(expected);
  });

  test('says how to trust an authority that is not known', async () => {
    expect(await isEncrypted('?sslmode=verify-full')).toMatchObject({
      code: 'DatabaseUnusable',
      message: expect.stringContaining('sslrootcert=FILE'),
    });
  });
});

// A coded error stops the node permanently; after any other error the supervisor restarts it.
test.skipIf(!hasPostgres).each([
  ['user', (url: URL) => (url.username = 'nobody-here'), 'create the user'],
  ['database', (url: URL) => (url.pathname = '/nothing-here'), 'createdb'],
])('an unknown %s is a permanent error, with advice', async (_, change, remedy) => {
  const url = new URL((await sharedPostgres()).database());
  change(url);
  const connections = new Connections(url.href, 'test', 1, () => {});
  const error = await connections.run({ text: 'SELECT 1' }).catch(unusable);
  connections.close();
  expect(error).toMatchObject({
    code: 'DatabaseUnusable',
    message: expect.stringContaining(remedy),
  });
});
