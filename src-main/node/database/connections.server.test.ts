// @module-tag full
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { freePorts } from '#base/testing/free-ports.ts';
import { hasPostgres, sharedPostgres } from '#test/support/postgres.ts';
import { has, programPath } from '#test/support/programs/find.ts';
import { removeDir, tempDir } from '#test/support/tools.ts';
import { Connections } from './connections.ts';
import { unusable } from './errors.ts';
import { getValue, nodeForTest, putKey } from './testing/nodes.ts';

function connect(url: string, max = 1): Connections {
  const connections = new Connections(url, 'test', max, () => {});
  onTestFinished(() => connections.close());
  return connections;
}

/** Starts a server that sends these bytes in response to anything, and returns its port. */
async function fakeServer(response: string): Promise<number> {
  const server = createServer((socket) => {
    socket.on('error', () => {}).on('data', () => socket.write(response, 'latin1'));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

test.each([
  [
    'another protocol',
    'HTTP/1.1 400 Bad Request\r\n\r\n',
    'prefer',
    'did not respond as PostgreSQL',
  ],
  ['a request for GSSAPI', 'R\0\0\0\x08\0\0\0\x07', 'disable', 'with a password or a certificate'],
])(
  'a server that responds with %s causes a descriptive error',
  async (_, response, mode, message) => {
    const connections = connect(
      `host=127.0.0.1 port=${await fakeServer(response)} sslmode=${mode}`,
    );
    expect(String(await connections.run({ text: 'SELECT 1' }).catch(unusable))).toContain(message);
  },
);

test.skipIf(!hasPostgres)('a host that never responds is skipped', async () => {
  const { port } = await sharedPostgres();
  const hosts = `host=127.0.0.1,127.0.0.1 port=${await fakeServer('')},${port}`;
  const connections = connect(`${hosts} user=test dbname=postgres connect_timeout=3`);
  expect(await connections.run({ text: 'SELECT 1' })).toEqual([['1']]);
});

test.skipIf(!hasPostgres)('an abandoned statement stops waiting for its lock', async () => {
  const url = (await sharedPostgres()).database();
  const lock = { text: 'SELECT pg_advisory_lock(1)' };
  const [holder, waiter] = [connect(url), connect(url)];
  await holder.run(lock);
  await expect(waiter.session((session) => session.run(lock), 1_000)).rejects.toThrow(/timeout/);
  const text =
    "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event = 'advisory'";
  await expect.poll(() => holder.run({ text })).toEqual([['0']]);
});

describe.skipIf(!hasPostgres)('with a limit of three connections', () => {
  async function limitedUrl(): Promise<string> {
    const postgres = await sharedPostgres();
    const url = postgres.database();
    const name = new URL(url).pathname.slice(1);
    postgres.sql(
      `CREATE ROLE ${name} LOGIN CONNECTION LIMIT 3; ALTER DATABASE ${name} OWNER TO ${name}`,
    );
    return url.replace('test@', `${name}@`);
  }
  const burst = (connections: Connections) =>
    Promise.all(
      Array.from({ length: 8 }, () => connections.run({ text: 'SELECT pg_sleep(0.01)' })),
    );

  test('concurrent reads share the available connections', async () => {
    expect(await burst(connect(await limitedUrl(), 8))).toHaveLength(8);
  });

  test('the writer gets its connection back from the readers', async () => {
    const url = await limitedUrl();
    const [readers, writer] = [connect(url, 3), connect(url)];
    await writer.reserve(readers);
    await expect(writer.run({ text: 'SELECT 1 / 0' })).rejects.toThrow('division by zero');
    await expect.poll(() => burst(readers).then(() => readers.load.idle)).toBe(3);
    await expect.poll(() => writer.run({ text: 'SELECT 1' })).toEqual([['1']]);
  });

  test('a node writes after a burst of reads', async () => {
    const node = await nodeForTest('a', await limitedUrl());
    await Promise.all(Array.from({ length: 8 }, () => node.hashKv(0)));
    expect(await putKey(node, 'k')).toBe(2);
  });
});

describe.skipIf(!has('postgres', 'pgbouncer'))('through PgBouncer', () => {
  async function pooledUrl(mode: string): Promise<string> {
    const postgres = await sharedPostgres();
    const [port] = await freePorts(1);
    const dir = tempDir();
    chmodSync(dir, 0o755);
    const settings = [
      ...['[databases]', `* = host=127.0.0.1 port=${postgres.port} user=test`, '[pgbouncer]'],
      ...['listen_addr = 127.0.0.1', `listen_port = ${port}`, 'unix_socket_dir ='],
      ...[
        'auth_type = any',
        `pool_mode = ${mode}`,
        process.getuid?.() === 0 ? 'user = nobody' : '',
      ],
    ];
    writeFileSync(join(dir, 'pgbouncer.ini'), settings.join('\n'));
    const pooler = spawn(programPath('pgbouncer'), [join(dir, 'pgbouncer.ini')]);
    onTestFinished(() => {
      pooler.kill('SIGKILL');
      removeDir(dir);
    });
    let log = '';
    pooler.stderr.on('data', (bytes) => (log += bytes));
    await expect.poll(() => log).toContain('process up');
    return Object.assign(new URL(postgres.database()), { port }).href;
  }

  test('nodes work in session mode', async () => {
    const url = await pooledUrl('session');
    await putKey(await nodeForTest('a', url), 'k', 'v');
    expect(await getValue(await nodeForTest('b', url), 'k')).toBe('v');
  });

  test('neither the first node nor a later one starts in transaction mode', async () => {
    const url = await pooledUrl('transaction');
    for (const name of ['a', 'b']) {
      await expect(nodeForTest(name, url)).rejects.toMatchObject({
        code: 'DatabaseUnusable',
        message: expect.stringContaining('pool_mode = session'),
      });
    }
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
