/** Fails over to a real asynchronous standby. Each node reaches the database through a proxy of its own. */
import { execFile, spawn } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, onTestFinished, test } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { DatabaseProxy } from '#node/database/testing/proxy.ts';
import {
  removeDir,
  runNode,
  startMember,
  TestCluster,
  type TestMember,
  tempDir,
} from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { hasPostgres, TestPostgres } from '../support/postgres.ts';
import { has } from '../support/programs/find.ts';

const LOSS = 'the database has lost committed changes';
const BUMP = 1_000_000_000;

async function startScene() {
  const primary = await TestPostgres.start();
  onTestFinished(() => primary.dispose());
  const url = primary.database();
  const standby = await primary.startStandby();
  onTestFinished(() => standby.dispose());
  const cluster = await TestCluster.prepare({ engine: 'database', count: 2, postgres: primary });
  const proxies = await Promise.all([
    DatabaseProxy.to(primary.port),
    DatabaseProxy.to(primary.port),
  ]);
  onTestFinished(async () => {
    await cluster.dispose();
    for (const proxy of proxies) proxy.close();
  });
  await Promise.all(
    proxies.map((proxy, i) => cluster.at(i).start('--database-url', proxy.url(url))),
  );
  const [a, b] = [cluster.at(0), cluster.at(1)];
  await a.client.put('owner', 'old');

  const database = new URL(url).pathname.slice(1);
  const replayed = "SELECT 1 FROM live WHERE key = 'owner'";
  const hasTables = () => standby.sql("SELECT to_regclass('live')", database)[0];
  await until('the put on the standby', () => hasTables() && standby.sql(replayed, database)[0]);
  standby.sql("ALTER SYSTEM SET primary_conninfo = ''", database);
  standby.sql('SELECT pg_reload_conf()', database);
  await until(
    'the end of replication',
    () => primary.sql('TABLE pg_stat_replication').length === 0,
  );
  const promote = async () => {
    for (const proxy of proxies) proxy.switchTo(undefined);
    await primary.kill();
    standby.sql('SELECT pg_promote()', database);
  };
  return { standby, standbyUrl: standby.url(database), a, b, proxies, promote };
}

/** Waits until the node serves again. */
async function ownerAt({ client }: TestMember): Promise<[value: string, revision: number]> {
  const { kvs, header } = await until('a response', () =>
    client.get('owner').catch(() => undefined),
  );
  return [String(kvs[0]?.value), header?.revision ?? 0];
}

describe.skipIf(!hasPostgres || !has('etcdctl'))('an asynchronous standby', inFull, () => {
  test('causes a warning, is rejected as the database, and is used after a lossless promotion', async () => {
    const { standby, standbyUrl, a, proxies, promote } = await startScene();
    await a.process.waitForLog('the database has an asynchronous standby');

    const { code, stderr } = await runNode(['--database-url', standbyUrl]).exit;
    expect([code, stderr]).toEqual([1, expect.stringContaining('the server is a standby')]);
    proxies[0].switchTo(standby.port);
    await expect(a.client.get('owner')).rejects.toThrow();
    await a.process.waitForLog('the server is a standby');

    await promote();
    proxies[0].switchTo(standby.port);
    expect(await ownerAt(a)).toEqual(['old', 2]);
    expect(a.process.stderr).not.toContain(LOSS);
  });

  test('that lacks commits is detected by a node that reconnects late, and resumed watches fail', async () => {
    const { standby, a, b, proxies, promote } = await startScene();
    const args = [`--endpoints=${b.clientUrl}`, 'watch', '--rev=1', 'owner'];
    const watch = spawn('etcdctl', args);
    onTestFinished(() => void watch.kill());
    let output = '';
    for (const stream of [watch.stdout, watch.stderr])
      stream.on('data', (text) => (output += text));
    proxies[0].switchTo(undefined);
    await b.client.put('owner', 'lost');
    await until('the event', () => output.includes('lost'));

    await promote();
    proxies[0].switchTo(standby.port);
    await ownerAt(a);
    for (const key of ['x', 'y', 'z']) await a.client.put(key, 'new');
    proxies[1].switchTo(standby.port);
    expect(await ownerAt(b)).toEqual(['old', BUMP + 5]);
    expect(await ownerAt(a)).toEqual(['old', BUMP + 5]);
    expect(b.process.stderr).toContain(LOSS);
    await expect.poll(() => output).toContain('required revision has been compacted');

    const dir = tempDir();
    onTestFinished(() => removeDir(dir));
    const file = join(dir, 'snapshot.db');
    // The proxies run in this process, so the call must not block it.
    await promisify(execFile)('etcdctl', [`--endpoints=${a.clientUrl}`, 'snapshot', 'save', file]);
    const restored = await startMember('raftdeck', ['--experimental-restore-from', file]);
    onTestFinished(() => restored.dispose());
    expect(await ownerAt(restored)).toEqual(['old', BUMP + 5]);
  });
});
