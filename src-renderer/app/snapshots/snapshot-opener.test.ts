import { gzipSync } from 'node:zlib';
import { afterEach, expect, it, vi } from 'vitest';
import { FakeClient } from '#testing/fake-client.ts';
import { SnapshotOpener } from './snapshot-opener.svelte.ts';

afterEach(() => vi.unstubAllGlobals());

async function dropFile(window: object): Promise<FakeClient> {
  vi.stubGlobal('window', window);
  const fake = new FakeClient();
  fake.answer('snapshots.upload', () => ({ id: 'u1' }));
  const file = new File([new Uint8Array(gzipSync('data'))], 'nightly.db.gz');
  await new SnapshotOpener(fake.client, () => {}).openFile(file);
  return fake;
}

it('opens a dropped file by its path when the window reveals it', async () => {
  const fake = await dropFile({ raftdeck: { pathOf: () => '/backups/nightly.db.gz' } });
  expect(fake.calls).toEqual([]);
  expect(fake.streams.map(({ input }) => input)).toEqual([{ path: '/backups/nightly.db.gz' }]);
});

it.each([
  ['in a browser', {}],
  ['that is not on disk', { raftdeck: { pathOf: () => '' } }],
])('uploads a dropped file %s', async (_, window) => {
  const { streams } = await dropFile(window);
  expect(streams).toMatchObject([{ input: { path: 'nightly.db.gz', upload: { id: 'u1' } } }]);
});
