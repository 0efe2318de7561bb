// @module-tag integration
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { freeBasePort } from '#base/testing/free-ports.ts';
import { SHARED_WORKSPACE } from '#contract/app/shared.ts';
import { tempDir } from '#supervisor/testing/fixtures.ts';
import type { App } from '../app/app.ts';
import { openApp, TestClient } from '../testing/client.ts';

let dir: string;
let app: App;
let client: TestClient;

async function open(): Promise<void> {
  app = await openApp(dir);
  client = new TestClient(app);
}

beforeEach(async () => {
  dir = await tempDir();
  await open();
});
afterEach(() => app.close());

const reopen = () => app.close().then(open);
const check = (...storageIds: string[]) => client.call('clusters.checkStorageIds', { storageIds });
const remove = (clusterId: string) =>
  client.call('clusters.remove', { clusterId, deleteData: true });

async function create(throwAway = false): Promise<string> {
  const input = { name: 'dev', nodes: 1, basePort: await freeBasePort(2), start: false } as const;
  const { storageId = '' } = await client.call('clusters.createLocal', { ...input, throwAway });
  return storageId;
}

async function connect(): Promise<string> {
  const endpoints = [`127.0.0.1:${await freeBasePort(1)}`];
  return (await client.call('clusters.addRemote', { name: 'far', endpoints })).id;
}

it('remembers removals across a restart, and gives a new cluster of the same name another storage id', async () => {
  const [first, remote] = [await create(), await connect()];
  await Promise.all([remove('dev'), remove(remote)]);
  const second = await create();
  await reopen();
  expect(await check(first, second, remote, 'r-elsewhere', 'test_ab')).toEqual({
    dataDir: dir,
    listed: [second],
    removed: [first, remote, 'test_ab'],
  });
});

it("rejects a window's late change for a removed cluster whose name has been reused", async () => {
  const set = (storageId: string) =>
    client.call('workspace.set', { clusterId: 'dev', storageId, name: 'stars', value: '/a' });
  const first = await create();
  await remove('dev');
  const second = await create();
  // A cluster from before 0.5.0 has its id as its storage id.
  for (const old of [first, 'dev'])
    await expect(set(old)).rejects.toMatchObject({ code: 'NotFound' });
  await expect(set(second)).resolves.toEqual({});
});

it('does not report the clusters in damaged files as removed, even after the files were set aside', async () => {
  const ids = [await create(), await connect()];
  await app.close();
  for (const file of ['remotes.json', 'clusters/dev/cluster.json']) {
    await writeFile(join(dir, file), '{');
  }
  await open();
  await reopen();
  expect(await check(...ids)).toMatchObject({ listed: [], removed: [] });
});

it.each([
  ['is removed', () => remove('dev')],
  ['is deleted at shutdown', reopen],
])('leaves nothing of a temporary cluster that %s', async (_, end) => {
  const storageId = await create(true);
  const last = { clusterId: SHARED_WORKSPACE, name: 'raftdeck.last', value: '#/c/dev/keys?key=/a' };
  await client.call('workspace.set', last);
  await client.call('workspace.set', { clusterId: 'dev', name: 'stars', value: '/a' });
  await client.call('clusters.setLook', { clusterId: 'dev', color: 'red', group: null });
  await client.call('clusters.arrange', { clusterIds: ['dev'] });
  await mkdir(join(dir, 'operations', 'dev'), { recursive: true });
  await end();
  expect((await check(storageId)).removed).toEqual([storageId]);
  expect(await readdir(join(dir, 'operations'))).not.toContain('dev');
  for (const file of ['workspace.json', 'cluster-looks.json']) {
    expect(await readFile(join(dir, file), 'utf8')).not.toContain('dev');
  }
});

it('counts the journals of a cluster, and reports an unreadable folder as unknown', async () => {
  const count = async (clusterId: string) =>
    (await client.call('clusters.undoData', { clusterId })).operations;
  await create();
  expect(await count('dev')).toBe(0);
  const folder = join(dir, 'operations', 'dev');
  await mkdir(join(folder, 'command-line'), { recursive: true });
  for (const file of ['b1.journal', 'b2.removed', 'command-line/b9.journal']) {
    await writeFile(join(folder, file), '');
  }
  expect(await count('dev')).toBe(2);
  const remote = await connect();
  await writeFile(join(dir, 'operations', remote), '');
  expect(await count(remote)).toBeNull();
});
