import { expect, test } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { MemoryStorage } from '../testing/host.ts';
import { BrowserData } from './browser-data.ts';
import { Leftovers } from './leftovers.svelte.ts';

/** Returns the Web Storage entries that this and earlier releases write for a cluster. */
function entriesOf(id: string): string[] {
  const slots = ['drafts', 'txns', 'watches', 'watch-rules', 'watch-list', 'viewers', 'keys.tabs'];
  return [
    ...[...slots, 'keys-list', 'keys-bookmarks'].map((slot) => `raftdeck.${slot}.${id}`),
    `raftdeck.visit.${id}.cdf818194e3a8c32`,
    `raftdeck.readOnlyOffered.${id} http://10.0.0.1:2379`,
  ];
}

/** A browser that stores two drafts and all other entries for each of the clusters. */
function browserWith(...ids: string[]) {
  const [local, session] = [new MemoryStorage(), new MemoryStorage()];
  const drafts = new Map(ids.map((id) => [id, ['61', '62']]));
  for (const name of ['raftdeck.settings', ...ids.flatMap(entriesOf)]) local.setItem(name, '{}');
  for (const id of ids) session.setItem(`raftdeck.drafts.${id}`, '{}');
  const data = new BrowserData(local, session, {
    clusterIds: async () => [...drafts.keys()],
    names: async (id) => drafts.get(id) ?? [],
    clear: async (id) => void drafts.delete(id),
  });
  const fake = new FakeClient();
  const leftovers = new Leftovers(fake.client, data);
  const serve = (dataDir: string, listed: string[], removed: string[] = []) =>
    fake.answer('clusters.checkStorageIds', () => ({ dataDir, listed, removed }));
  return { local, session, drafts, data, fake, leftovers, serve };
}

test('deletes everything of a removed cluster, and nothing of clusters with similar ids', async () => {
  const others = ['dev-2', 'dev@01'];
  const { local, session, drafts, leftovers, serve } = browserWith('dev', ...others);
  serve('/a', others, ['dev']);
  await leftovers.sweep();
  expect([...local.entries.keys()]).toEqual([
    'raftdeck.settings',
    ...others.flatMap(entriesOf),
    ...others.map((id) => `raftdeck.folder.${id}`),
  ]);
  expect([...session.entries.keys()]).toEqual(others.map((id) => `raftdeck.drafts.${id}`));
  expect([...drafts.keys()]).toEqual(others);
  expect(leftovers.uncertain).toEqual([]);
});

test('deletes the data of a cluster that is only missing from the list when the user chooses to', async () => {
  const { drafts, data, leftovers, serve } = browserWith('r-1');
  serve('/a', []);
  await leftovers.sweep();
  expect(leftovers.uncertain).toEqual([{ storageId: 'r-1', drafts: 2 }]);
  expect(drafts.has('r-1')).toBe(true);
  await leftovers.deleteUncertain();
  expect([await data.storageIds(), leftovers.uncertain]).toEqual([[], []]);
});

test('keeps the drafts of a cluster that reappears while their deletion is offered', async () => {
  const { drafts, leftovers, serve } = browserWith('r-1');
  serve('/a', []);
  await leftovers.sweep();
  serve('/a', ['r-1']);
  await leftovers.deleteUncertain();
  expect(drafts.has('r-1')).toBe(true);
});

test('ignores the clusters of another data folder, even if this one has removed a cluster with their id', async () => {
  const { drafts, leftovers, serve } = browserWith('dev', 'r-1');
  serve('/a', ['dev', 'r-1']);
  await leftovers.sweep();
  serve('/b', [], ['dev']);
  await leftovers.sweep();
  expect([[...drafts.keys()], leftovers.uncertain]).toEqual([['dev', 'r-1'], []]);
});

test('deletes nothing if the check fails', async () => {
  const { drafts, fake, leftovers } = browserWith('dev');
  const error = new ContractCallError('Unavailable', 'no connection');
  fake.answer('clusters.checkStorageIds', () => Promise.reject(error));
  await leftovers.sweep();
  expect([drafts.size, leftovers.uncertain]).toEqual([1, []]);
});

test('counts the drafts that a closed tab could only write to its journal', async () => {
  const { local, data } = browserWith('dev');
  const draft = { key: 'Yw==', baseValue: '', baseModRevision: 1, mode: 'text', text: 'x' };
  const journal = { 61: null, 63: { ...draft, oneLine: false } };
  local.setItem('raftdeck.drafts.dev', JSON.stringify(journal));
  expect([...(await data.draftNames('dev'))]).toEqual(['62', '63']);
});
