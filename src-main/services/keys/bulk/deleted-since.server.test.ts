import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { nameOf } from '#base/bytes.ts';
import { systemClock } from '#base/clock.ts';
import { runInProcess } from '#hosts/cli/testing/in-process.ts';
import { Access } from '#remote/access.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { enableAuth, etcdctl } from '#remote/testing/etcdctl.ts';
import { TestFront } from '#remote/testing/front.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { creations, newFolder } from '../../testing/bulk.ts';
import { runBulk } from './bulk-runner.ts';
import { deletedSince } from './deleted-since.ts';

const ROOT = { name: 'root', password: 'secret' };
const RESTRICTED = { name: 'somebody', password: 'word' };

let server: TestMember;
let proxy: TestFront;

/** Deletes two keys with `between` other keys between them. Another client re-creates and deletes the first one. */
async function searchAs(user: typeof ROOT, between: number) {
  const etcd = new EtcdConnection([proxy.url], { access: new Access({ user }) });
  onTestFinished(() => etcd.dispose());
  const keyOf = (name: string): Buffer => Buffer.from(`/app/${user.name}/${between}/${name}`);
  await Promise.all(Array.from({ length: between }, (_, i) => etcd.put({ key: keyOf(`m${i}`) })));
  const putAndDelete = async (key: Buffer) => {
    await etcd.put({ key });
    const { header } = await etcd.deleteRange({ key });
    return { revision: header?.revision, steps: [{ changes: [{ key, put: null }] }] };
  };
  const done = [await putAndDelete(keyOf('a')), await putAndDelete(keyOf('z'))];
  const { revision } = await putAndDelete(keyOf('a'));
  await putAndDelete(Buffer.from('/app/unrelated'));
  const { signal } = new AbortController();
  const found = await deletedSince(etcd, { done: () => done } as never, {
    signal,
    clock: systemClock,
  });
  return { found, expected: new Map([[nameOf(keyOf('a')), revision]]) };
}

describe.skipIf(!hasEtcd)('the search of an undo behind grpc-proxy', inFull, () => {
  beforeAll(async () => {
    server = await startMember('etcd');
    proxy = await TestFront.grpcProxy([server.clientUrl]);
    enableAuth((...args) => etcdctl('--endpoints', server.clientUrl, ...args));
  });
  afterAll(async () => {
    await proxy?.dispose();
    await server?.dispose();
  });

  it.each([
    ['replays all keys for a user who can read them', ROOT, 130],
    ['reads a small range at every revision for a restricted user', RESTRICTED, 3],
  ])('%s', async (_, user, between) => {
    const { found, expected } = await searchAs(user, between);
    expect(found).toEqual({ revisions: expected, isComplete: true });
  });

  it('restores 1,000 keys for a restricted user, and reports the incomplete check', async () => {
    const etcd = new EtcdConnection([server.clientUrl], { access: new Access({ user: ROOT }) });
    onTestFinished(() => etcd.dispose());
    const create = (prefix: string, length: number) =>
      runBulk(etcd, creations(Array.from({ length }, (_, i) => prefix + i)));
    await create('/app/many/', 1_000);
    const user = `${RESTRICTED.name}:${RESTRICTED.password}`;
    const flags = ['--json', '--endpoints', proxy.url, '--user', user, '--data-dir', newFolder()];
    const keys = (...args: string[]) => runInProcess(['keys', ...args, ...flags]);
    const { id } = JSON.parse((await keys('delete', '--prefix', '/app/many/', '--yes')).stdout);
    // The range has too many keys to be read at each revision.
    await create('/app/many/5-new-', 129);
    await create('/elsewhere', 1);
    const undo = await keys('undo', id);
    expect(undo).toMatchObject({ code: 0, stderr: expect.stringContaining('cannot check') });
    expect(JSON.parse(undo.stdout)).toMatchObject({ changed: 1_000, mayRestoreDeleted: true });
    expect((await keys('operations')).stdout).toContain('"mayRestoreDeleted":true');
  });
});
