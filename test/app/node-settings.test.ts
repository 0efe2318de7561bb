// @module-tag full
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { TestServer } from '#remote/testing/server.ts';
import { TestClient } from '../support/client.ts';
import { etcdctl, freeBasePort, runNode, url } from '../support/cluster.ts';
import { has } from '../support/programs/find.ts';
import { raftdeck, requireBuild, tempDir } from './raftdeck.ts';

requireBuild();

function node(flags: string[], env: NodeJS.ProcessEnv = {}): TestServer {
  const started = runNode(flags, { env });
  onTestFinished(async () => {
    await started.kill();
  });
  return started;
}

function connect(port: number): TestClient {
  const client = new TestClient(url(port));
  onTestFinished(() => client.close());
  return client;
}

test.each([
  [['--no-such-flag'], {}, 'unknown flag --no-such-flag', 'See raftdeck node --help.'],
  [['--max-txn-op=1'], {}, 'unknown flag --max-txn-op', 'Did you mean --max-txn-ops?'],
  [['--cert-file=x'], {}, '--cert-file and --key-file must be set together', undefined],
  [[], { ETCD_AUTH_TOKEN: 'jwt' }, 'ETCD_AUTH_TOKEN "jwt": sign-method must be', undefined],
  [[], { ETCD_ELECTION_TIMEOUT: 'soon' }, 'ETCD_ELECTION_TIMEOUT "soon"', undefined],
])('%j with %j exits with code 2 and creates no files', async (flags, env, message, hint) => {
  const dir = await tempDir();
  const log = join(dir, 'node.log');
  const args = ['--data-dir', join(dir, 'data'), '--log-outputs', log, ...flags];
  const { code, stderr } = await node(args, env).exit;
  expect(code).toBe(2);
  const [first, second, ...rest] = stderr.split('\n');
  expect(first).toContain(message);
  if (hint === undefined) expect(second).toBe('');
  else expect(second).toContain(hint);
  expect(rest.join('')).toBe('');
  expect(readdirSync(dir)).toEqual([]);
});

test.runIf(has('etcdctl'))('environment variables alone start a node', async () => {
  const dir = await tempDir();
  const base = await freeBasePort(2);
  const env = {
    ETCD_NAME: 'from-env',
    ETCD_DATA_DIR: join(dir, 'data'),
    ETCD_LISTEN_CLIENT_URLS: url(base),
    ETCD_ADVERTISE_CLIENT_URLS: url(base),
    ETCD_LISTEN_PEER_URLS: url(base + 1),
    ETCD_INITIAL_ADVERTISE_PEER_URLS: url(base + 1),
    ETCD_INITIAL_CLUSTER: `from-env=${url(base + 1)}`,
    ETCD_MAX_TXN_OPS: '2',
    ETCD_MAX_REQUEST_BYTES: '1000',
    ETCDCTL_API: '3',
    ETCDCTL_WHATEVER: 'x',
    ETCD_SERVICE_HOST: '127.0.0.1',
  };
  const started = node([], env);
  await started.waitForLog('serving clients');
  expect(existsSync(join(dir, 'data/member'))).toBe(true);
  expect(started.stderr).toMatch(/ETCD_SERVICE_HOST.*unrecognized environment variable/);
  const client = connect(base);
  await client.put('key', 'v');
  await expect(client.put('key', 'v'.repeat(1_500))).rejects.toMatchObject({
    details: 'etcdserver: request is too large',
  });
  const { stdout } = etcdctl([url(base)], 'member', 'list');
  expect(stdout).toContain('from-env');
});

test('idle watchers get progress notifications when the interval flag is set', async () => {
  const dir = await tempDir();
  const base = await freeBasePort(2);
  const flags = ['--data-dir', join(dir, 'data'), '--listen-client-urls', url(base)];
  flags.push('--listen-peer-urls', url(base + 1));
  flags.push('--experimental-watch-progress-notify-interval=150ms');
  await node(flags).waitForLog('serving clients');
  const client = connect(base);
  await client.put('seen', 'v');
  let reported = 0;
  const stream = client.watch({ key: 'nothing', progressNotify: true }, (response) => {
    if (!response.created && response.events.length === 0) reported++;
  });
  onTestFinished(() => stream.cancel());
  await expect.poll(() => reported, { timeout: 60_000 }).toBeGreaterThanOrEqual(3);
});

test.runIf(has('etcdctl'))(
  'a supervisor does not pass its ETCD_* variables to its nodes',
  async () => {
    const dir = await tempDir();
    // The second variable would make a node reject every put.
    const env = { ETCD_NO_SUCH_SETTING: 'x', ETCD_MAX_REQUEST_BYTES: '1' };
    const app = raftdeck(['up', '--json', '--nodes', '1', '--data-dir', dir], env);
    const { endpoints } = JSON.parse(await app.firstLine()) as { endpoints: string[] };
    const put = etcdctl(endpoints, 'put', 'key', 'value');
    expect(put.stdout).toBe('OK\n');
    app.process.kill('SIGTERM');
    expect((await app.exit).code).toBe(0);
  },
);
