// @module-tag integration
/** Tests that changes of saved connections lose nothing if they overlap. */
import { afterEach, beforeEach, expect, it } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { closedEndpoint } from '#base/testing/free-ports.ts';
import { removeDir, tempDir } from '#test/support/tools.ts';
import type { App } from '../../app/app.ts';
import { ClusterMarks } from '../../session/protection.ts';
import { openApp, TestClient } from '../../testing/client.ts';
import { RemoteProfiles } from './profiles.ts';

let dir: string;
let app: App;
let client: TestClient;
let endpoints: string[];

async function open(): Promise<void> {
  app = await openApp(dir);
  client = new TestClient(app);
}

beforeEach(async () => {
  dir = tempDir();
  endpoints = [await closedEndpoint()];
  await open();
});
afterEach(async () => {
  await app.close();
  removeDir(dir);
});

const add = async (name: string, requiresFreeName = false): Promise<string> =>
  (await client.call('clusters.addRemote', { name, endpoints, requiresFreeName })).id;
const importing = (...clusters: object[]) =>
  client.call('profiles.import', { text: JSON.stringify({ raftdeckProfiles: 1, clusters }) });

async function namesAfterRestart(): Promise<string[]> {
  await app.close();
  await open();
  return (await client.call('clusters.list', {})).map(({ name }) => name).sort();
}

it('saves every one of concurrent additions, edits, renames, removals and imports', async () => {
  const [edited, renamed, removed] = [await add('a'), await add('b'), await add('c')];
  await Promise.all([
    add('d'),
    client.call('profiles.edit', { clusterId: edited, name: 'edited', endpoints }),
    importing({ name: 'e', endpoints }),
    client.call('clusters.rename', { clusterId: renamed, name: 'renamed' }),
    client.call('clusters.remove', { clusterId: removed, deleteData: false }),
    importing({ name: 'e', endpoints }),
    add('f'),
  ]);
  expect(await namesAfterRestart()).toEqual(['d', 'e', 'e-2', 'edited', 'f', 'renamed']);
});

it('merges concurrent edits of different fields', async () => {
  const clusterId = await add('a');
  const seen = { clusterId, name: 'a', endpoints };
  await Promise.all([
    client.call('clusters.rename', { clusterId, name: 'b' }),
    client.call('profiles.edit', { ...seen, user: { name: 'u', password: 'p' }, only: ['user'] }),
    client.call('profiles.edit', { ...seen, timeoutSeconds: 9, only: ['timeoutSeconds'] }),
  ]);
  expect(await client.call('profiles.get', { clusterId })).toMatchObject({
    name: 'b',
    user: 'u',
    hasPassword: true,
    timeoutSeconds: 9,
  });
});

it('gives a name that must be free to only one of two concurrent additions', async () => {
  const results = await Promise.allSettled([add('a', true), add('a', true)]);
  expect(results).toMatchObject([{ status: 'fulfilled' }, { reason: { code: 'AlreadyExists' } }]);
  expect(await namesAfterRestart()).toEqual(['a']);
});

it('imports nothing if a later connection of the file cannot be saved', async () => {
  const via = { kind: 'proxy', url: `http://${endpoints[0]}` };
  const socket = { name: 'b', endpoints: [`unix://${dir}/s`], via };
  await expect(importing({ name: 'a', endpoints }, socket)).rejects.toBeDefined();
  expect(await namesAfterRestart()).toEqual([]);
});

it('keeps the distinct clusters through a complete edit, until they are removed', async () => {
  const [clusterId, other] = [await add('a'), await add('b')];
  await Promise.all([
    client.call('clusters.setDistinctFrom', { clusterId, others: [other] }),
    client.call('profiles.edit', { clusterId, name: 'c', endpoints }),
  ]);
  await namesAfterRestart();
  expect((await client.call('clusters.list', {}))[0]?.distinctFrom).toEqual([other]);
  await client.call('clusters.remove', { clusterId: other, deleteData: false });
  expect((await client.call('clusters.list', {}))[0]?.distinctFrom).toBeUndefined();
});

it('keeps concurrent changes of secrets, and none of a removed connection', async () => {
  const profiles = await RemoteProfiles.open(dir, silentLogger, { keepsSecrets: false });
  const login = { name: 'root', password: 'p' };
  const { id } = await profiles.add({ name: 'a', endpoints });
  const results = await Promise.allSettled([
    profiles.remove(id),
    profiles.logIn(id, login),
    profiles.logIn('dev', login),
    profiles.keepDatabasePassword('dev', 'd'),
  ]);
  expect(results[1]).toMatchObject({ reason: { code: 'NotFound' } });
  expect([profiles.list(), profiles.secrets.of(id)]).toEqual([[], {}]);
  expect(profiles.secrets.of('dev')).toEqual({
    user: 'root',
    password: 'p',
    databasePassword: 'd',
  });
});

it('stores the result of concurrent changes of a protection', async () => {
  const openMarks = () => ClusterMarks.open(dir, 'guarded', silentLogger);
  const marks = await openMarks();
  await Promise.all(['a', 'b', 'c'].map((id) => marks.set(id, true)));
  await Promise.all([...['a', 'b', 'c'].map((id) => marks.set(id, false)), marks.set('c', true)]);
  for (const one of [marks, await openMarks()]) {
    expect(['a', 'b', 'c'].filter((id) => one.has(id))).toEqual(['c']);
  }
});
