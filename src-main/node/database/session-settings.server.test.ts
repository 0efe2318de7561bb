// @module-tag full
import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { hasPostgres, sharedPostgres, TestPostgres } from '#test/support/postgres.ts';
import { putRequest } from '../apply/testing/machine.ts';
import { Connections } from './connections.ts';
import { enableAuth, getValue, nodeForTest, openNode, putKey } from './testing/nodes.ts';

/** Each has a hostile value, and the value that a session must have if the node depends on it. */
const SETTINGS: readonly (readonly [name: string, hostile: string, required?: string])[] = [
  ['bytea_output', 'escape', 'hex'],
  ['synchronous_commit', 'off', 'on'],
  ['synchronous_commit', 'local', 'on'],
  ['synchronous_commit', 'remote_write', 'on'],
  ['default_transaction_isolation', 'repeatable read', 'read committed'],
  ['default_transaction_isolation', 'serializable', 'read committed'],
  ['default_transaction_deferrable', 'on'],
  ['search_path', 'decoy,pg_catalog,public'],
  ['client_encoding', 'SJIS', 'UTF8'],
  ['standard_conforming_strings', 'off', 'on'],
  ['backslash_quote', 'off'],
  ['array_nulls', 'off'],
  ['transform_null_equals', 'on'],
  ['quote_all_identifiers', 'on'],
  ['DateStyle', 'German'],
  ['TimeZone', 'Pacific/Kiritimati'],
  ['IntervalStyle', 'sql_standard'],
  ['extra_float_digits', '-15', '1'],
  ['statement_timeout', '1', '0'],
  ['lock_timeout', '1', '0'],
  ['idle_in_transaction_session_timeout', '1', '2s'],
  // A shorter one would close the connection before its first statement on a busy machine.
  ['idle_session_timeout', '60000', '0'],
  ['row_security', 'on', 'off'],
  ['session_replication_role', 'replica'],
  ['client_min_messages', 'debug1'],
  ['exit_on_error', 'on', 'off'],
];

/**
 * The last value of each setting. `exit_on_error` is tested only alone: with a timeout of 1 ms, it can close the
 * connection during its first statement on a busy machine.
 */
const HOSTILE = [...new Map(SETTINGS.map(([name, value]) => [name, value]))].filter(
  ([name]) => name !== 'exit_on_error',
);
const OPTIONS = HOSTILE.map(([name, value]) => `-c ${name}=${value}`).join(' ');
const KEY = "\\x41'\0\xff";
const LEASE = { ID: 7n, TTL: 123_456_789 };

async function fill(url: string): Promise<Uint8Array> {
  const node = await openNode('first', url);
  await node.propose({ $case: 'leaseGrant', value: LEASE });
  await node.propose({ $case: 'put', value: putRequest({ key: KEY, value: 'v', lease: 7n }) });
  await enableAuth(node);
  await node.stop();
  return node.tokenSecret;
}

async function expectSession(url: string, settings: typeof SETTINGS): Promise<void> {
  const connections = new Connections(url, 'test', 1, () => {});
  onTestFinished(() => connections.close());
  for (const [name, , required] of settings) {
    if (required === undefined) continue;
    expect(await connections.run({ text: `SHOW ${name}` }), name).toEqual([[required]]);
  }
}

/** Checks what `fill` has written, and that two nodes can write at the same time. */
async function expectService(url: string, secret: Uint8Array): Promise<void> {
  const [a, b] = await Promise.all([nodeForTest('节点', url), nodeForTest('b', url)]);
  const anonymous = a.propose({ $case: 'put', value: putRequest({ key: 'k' }) });
  await expect(anonymous).rejects.toMatchObject({ code: 'UserEmpty' });
  expect(a.tokenSecret).toEqual(secret);
  expect(a.members().map(({ name }) => name)).toContain('节点');
  expect(await getValue(a, KEY)).toBe('v');
  expect(await a.reads.leaseKeys(LEASE.ID)).toEqual([Buffer.from(KEY, 'latin1')]);
  expect(await a.leaseRenew(LEASE.ID)).toBe(LEASE.TTL);
  expect((await a.leaseTimeToLive(LEASE.ID))?.ttl).toBeCloseTo(LEASE.TTL, -3);
  await Promise.all([a, b, a, b].map((node) => putKey(node, 'k').then(() => putKey(node, 'k'))));
}

describe.skipIf(!hasPostgres)('hostile PostgreSQL settings', () => {
  let postgres: TestPostgres;
  let url: string;
  let database: string;
  let secret: Uint8Array;

  beforeAll(async () => {
    postgres = await sharedPostgres();
    url = postgres.database();
    database = new URL(url).pathname.slice(1);
    secret = await fill(url);
    postgres.sql(
      'CREATE SCHEMA decoy; CREATE FUNCTION decoy.now() RETURNS timestamptz LANGUAGE sql ' +
        "AS $$ SELECT timestamptz '2999-01-01' $$",
    );
  });

  function alter(target: string, settings: readonly (readonly [string, string])[]): void {
    const statements = settings.map(([name, value]) => {
      return `ALTER ${target} SET ${name} = ${name === 'search_path' ? value : `'${value}'`}`;
    });
    postgres.sql(statements.join(';'), 'postgres');
    onTestFinished(() => void postgres.sql(`ALTER ${target} RESET ALL`, 'postgres'));
  }

  for (const setting of SETTINGS) {
    const [name, value] = setting;
    test(`${name} = ${value} has no effect`, async () => {
      alter(`DATABASE ${database}`, [[name, value]]);
      await expectSession(url, [setting]);
      await expectService(url, secret);
    });
  }

  const SOURCES: Record<string, () => string | undefined> = {
    database: () => void alter(`DATABASE ${database}`, HOSTILE),
    role: () => void alter(`ROLE test IN DATABASE ${database}`, HOSTILE),
    'URL options': () => `?options=${encodeURIComponent(OPTIONS)}`,
    'URL parameters': () =>
      '?statement_timeout=1&lock_timeout=1&query_timeout=1&binary=true&client_encoding=latin1',
    PGOPTIONS: () => {
      vi.stubEnv('PGOPTIONS', OPTIONS);
      onTestFinished(() => void vi.unstubAllEnvs());
      return undefined;
    },
  };

  test.each(Object.entries(SOURCES))('have no effect when set by %s', async (_, apply) => {
    const hostileUrl = url + (apply() ?? '');
    await expectService(hostileUrl, secret);
    await expectSession(hostileUrl, SETTINGS);
  });

  test('have no effect when set by the server, or cause a warning', async () => {
    const risky = ['fsync=off', 'full_page_writes=off', 'zero_damaged_pages=on'];
    const server = await TestPostgres.start([...HOSTILE.map((pair) => pair.join('=')), ...risky]);
    onTestFinished(() => server.dispose());
    const own = `${server.url('postgres')}?options=-csearch_path%3Dpublic`;
    await expectService(own, await fill(own));
    await expectSession(own, SETTINGS);
    const warn = vi.fn();
    await nodeForTest('c', own, undefined, { logger: { ...silentLogger, warn } });
    expect(warn.mock.calls).toEqual(
      risky.map((setting) => [expect.stringContaining(setting.replace(/=.*/, ''))]),
    );
  });

  test('do not include synchronous_commit = remote_apply, which is kept', async () => {
    alter(`DATABASE ${database}`, [['synchronous_commit', 'remote_apply']]);
    await expectSession(url, [['synchronous_commit', '', 'remote_apply']]);
  });

  test.each([
    ['default_transaction_read_only', 'on', 'the server is read-only'],
    ['search_path', 'decoy', 'does not include the schema public'],
    ['search_path', 'missing', 'does not include the schema public'],
  ])('prevent the start with %s = %s', async (name, value, message) => {
    alter(`DATABASE ${database}`, [[name, value]]);
    await expect(nodeForTest('a', url)).rejects.toThrow(message);
  });

  test('cannot hide the users by a row security policy', async () => {
    const guarded = postgres.guardedDatabase('secret');
    await fill(guarded);
    postgres.sql('ALTER TABLE setting ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY');
    await expect(nodeForTest('a', guarded)).rejects.toThrow('row-level security');
  });

  test('do not include a search_path that puts the tables into their own schema', async () => {
    const own = `${postgres.database()}?options=-csearch_path%3D%22My-Keys%22`;
    postgres.sql('CREATE SCHEMA "My-Keys"');
    await expectService(own, await fill(own));
    expect(postgres.sql('SELECT count(*) FROM "My-Keys".head')).toEqual(['1']);
  });
});
