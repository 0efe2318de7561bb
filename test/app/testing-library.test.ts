/** `raftdeck/testing`: seeds, `reset` and `stop`. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { Etcd3 } from 'etcd3';
import { expect, it, onTestFinished } from 'vitest';
import { isAlive } from '#base/fs/process-stat.ts';
import type { ClusterOptions } from '#hosts/testing/api.d.ts';
import { startCluster } from '#hosts/testing/index.ts';
import { enableAuth, withTimeToLogIn } from '#remote/testing/etcdctl.ts';
import { inFull } from '../support/full.ts';
import { has } from '../support/programs/find.ts';
import { etcdctl } from '../support/tools.ts';
import { tempDir } from './raftdeck.ts';

async function started(options?: ClusterOptions) {
  const cluster = await startCluster(options);
  const client = new Etcd3({ hosts: cluster.endpoints });
  onTestFinished(() => {
    client.close();
    return cluster.stop();
  });
  const ctl = (...args: string[]) => etcdctl(cluster.endpoints, ...withTimeToLogIn(args));
  return { cluster, client, ctl };
}

async function file(name: string, content: string | Buffer): Promise<string> {
  const path = join(await tempDir(), name);
  writeFileSync(path, content);
  return path;
}

it.runIf(has('etcdctl'))(
  'reset restores the seed, also after a compaction and a crash, and a watch sees the changes',
  async () => {
    const seed = await file('seed.yaml.gz', gzipSync('app:\n  a: one\n  b: two\n  c: three\n'));
    const { cluster, client, ctl } = await started({ seed });
    const SEED = await client.getAll().strings();
    expect(Object.values(SEED)).toEqual(['one', 'two', 'three']);
    const [a = '', b = ''] = Object.keys(SEED);
    const disturb = async () => {
      await client.put(a).value('changed');
      await client.put('added').value('');
      await client.lease(600, { autoKeepAlive: false }).put('leased').value('');
      return client.delete().key(b);
    };

    await disturb();
    const events: string[] = [];
    const watcher = await client.watch().prefix('').create();
    watcher.on('put', ({ key }) => events.push(`put ${key}`));
    watcher.on('delete', ({ key }) => events.push(`delete ${key}`));
    await cluster.reset();
    expect(await client.getAll().strings()).toEqual(SEED);
    expect(ctl('lease', 'list').stdout).toContain('found 0 leases');
    await expect
      .poll(() => events.sort())
      .toEqual(['delete added', 'delete leased', `put ${a}`, `put ${b}`]);
    await watcher.cancel();

    await client.kv.compact({ revision: (await disturb()).header.revision, physical: true });
    const { pid } = await cluster.leader();
    await cluster.fail('leader-dies');
    expect(isAlive(pid as number)).toBe(false);
    await cluster.reset();
    expect(ctl('get', '--prefix', '', '--print-value-only').stdout).toBe('one\ntwo\nthree\n');

    await cluster.stop();
    await expect(cluster.reset()).rejects.toThrow('has been stopped');
  },
);

it.runIf(has('etcdctl'))(
  'reset clears alarms, users and authentication, and restores those of a snapshot',
  async () => {
    const flags = ['--bcrypt-cost', '4'];
    const { cluster, client, ctl } = await started({ flags });
    const lease = client.lease(600, { autoKeepAlive: false });
    await lease.put('/app/leased').value('v');
    enableAuth(ctl);
    const snapshot = join(await tempDir(), 'seed.db');
    ctl('--user=root:secret', 'snapshot', 'save', snapshot);
    const root = new Etcd3({
      hosts: cluster.endpoints,
      auth: { username: 'root', password: 'secret' },
    });
    await root.maintenance.alarm({ action: 'Activate', memberID: 1, alarm: 'Nospace' } as never);
    root.close();
    expect(ctl('--user=root:secret', 'put', 'a', 'b').stderr).toContain('space exceeded');
    await cluster.reset();
    expect([ctl('put', 'a', 'b').stdout, ctl('user', 'list').stdout]).toEqual(['OK\n', '']);

    const copy = await started({
      flags,
      seed: await file('seed.gz', gzipSync(readFileSync(snapshot))),
    });
    expect(copy.ctl('--user=root:secret', 'user', 'delete', 'somebody').stdout).toContain(
      'deleted',
    );
    await copy.cluster.fail('lease-expires');
    await copy.cluster.reset();
    const read = (key: string) => copy.ctl('--user=somebody:word', 'get', key, '-w', 'fields');
    expect(read('/app/leased').stdout).toContain(`"Lease" : ${await lease.grant()}`);
    expect(read('/other').stderr).toContain('permission denied');
  },
);

it('bad options are rejected with the reason', inFull, async () => {
  const rejects = (options: ClusterOptions, text: string) =>
    expect(startCluster(options)).rejects.toThrow(text);
  await rejects({ nodes: 0 }, 'integer from 1 to 9');
  await rejects({ flags: ['--no-such-flag'] }, 'no-such-flag');
  await rejects({ seed: join(await tempDir(), 'missing') }, 'cannot read');
  await rejects({ seed: await file('a', '{"key":"a","value":"b"}\n{"key":"c"}\n') }, 'line 2');
  await rejects({ seed: await file('a', 'a=b'), seedFormat: 'xml' }, 'unknown seed format');
  await rejects({ seed: await file('a', 'a=b'), seedEncoding: 'x' }, 'unknown seed encoding');
  await expect(startCluster({ seed: await file('a', 'a/b:1\na/c:2\n') })).rejects.toMatchObject({
    hint: expect.stringMatching(/--seed-format pairs .*\n +a\/b = 1\n/),
  });
});
