import { expect, onTestFinished, test, vi } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import type { StorageView } from '#contract/storage/view.ts';
import type { WriteSample, WriteTarget } from '#contract/storage/writes.ts';
import { utf8Encode } from '#lib/bytes.ts';
import { fakeApp, renderInApp, settled } from '#testing/app.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import ClusterStorage from '../ClusterStorage.svelte';
import { member, view } from '../testing/states.ts';

const MIB = 1024 * 1024;
const UPLOADS: WriteTarget = {
  key: utf8Encode('/app/uploads/'),
  kind: 'prefix',
  bytesPerSecond: MIB,
  writesPerSecond: 20,
  keys: 160,
  topKey: utf8Encode('/app/uploads/1'),
  createdShare: 1,
};
const FILLING: WriteSample = {
  atMs: 0,
  periodMs: 10_000,
  writes: 160,
  bytes: 8 * MIB,
  bytesPerSecond: MIB,
  writesPerSecond: 20,
  targets: [UPLOADS],
  earlier: null,
  gaps: [],
  isDone: true,
};
const IDLE = { ...FILLING, writes: 0, bytesPerSecond: 0, writesPerSecond: 0, targets: [] };

async function shown(nowMs = 0) {
  const fake = new FakeClient();
  const plan = { keys: 3, revisions: 9, maxBytes: 900 * MIB, bytesPerSecond: null, isHeavy: true };
  fake.answer('storage.usage', () => null);
  fake.answer('storage.usagePlan', () => plan);
  fake.answer('backups.status', () => ({ folder: '/b', last: null, failure: null }) as never);
  const cluster = summary({ kind: 'remote' });
  const props = { cluster, client: fake.client, overview: null, params: {} };
  const rendered = renderInApp(ClusterStorage, props, fakeApp({ cluster, nowMs }));
  const members = [member('a', 900 * MIB, 900 * MIB, 1_200 * MIB)];
  const update = (change: Partial<StorageView> = {}) => {
    fake.lastStream('storage.follow').push(view({ members, quotaBytes: 1_200 * MIB, ...change }));
    return settled();
  };
  const finish = (sample: WriteSample) => {
    fake.lastStream('storage.sampleWrites').push(sample);
    fake.lastStream('storage.sampleWrites').end(null);
    return settled();
  };
  const opened = (name: string) => fake.streams.filter((one) => one.name === name).length;
  await update();
  return { ...rendered, fake, update, finish, opened };
}

test('names the growing folder without a click or a download, and marks an estimate', async () => {
  const { find, finish, opened } = await shown();
  await finish({ ...FILLING, gaps: ['estimated'] });
  expect((await find('growth-row')).textContent).toMatch(
    /\/app\/uploads\/.*160 new keys.*1\.0 MiB/s,
  );
  expect((await find('growth-gaps')).textContent).toContain('estimated');
  expect(opened('storage.scanUsage')).toBe(0);
});

test('marks an old sample as outdated', async () => {
  const { find, finish } = await shown(120_000);
  await finish(FILLING);
  expect((await find('growth-note')).textContent).toContain('Outdated');
});

test('shows nothing for an idle cluster, and does not watch it again', async () => {
  const { view: root, finish, update, opened } = await shown();
  await finish(IDLE);
  await update({ atMs: 600_000 });
  expect(root.querySelector('[data-testid=storage-writes]')).toBeNull();
  expect(opened('storage.sampleWrites')).toBe(1);
});

test.each([
  ['after a minute', FILLING, 60_000, 0, 2],
  ['not for the growth that it has explained', FILLING, 30_000, 40, 1],
  ['for a burst', IDLE, 10_000, 1, 2],
  ['not without a pause', IDLE, 8_000, 40, 1],
  [
    'not for keys that the user cannot see',
    { ...IDLE, gaps: ['restricted' as const] },
    30_000,
    40,
    1,
  ],
])('watches again %s', async (_name, sample, atMs, grownMib, samplings) => {
  const { finish, update, opened } = await shown();
  await finish(sample);
  const point = { dbSizeBytes: 0, revision: 0, latencyMs: null };
  const samples = [0, grownMib].map((mib, i) => ({
    ...point,
    atMs: i * atMs,
    inUseBytes: mib * MIB,
  }));
  await update({ atMs, revision: 900, samples });
  expect(opened('storage.sampleWrites')).toBe(samplings);
});

test('stops watching while the window is hidden', async () => {
  const { fake, update, opened } = await shown();
  const hidden = vi.spyOn(document, 'hidden', 'get').mockReturnValue(true);
  onTestFinished(() => hidden.mockRestore());
  document.dispatchEvent(new Event('visibilitychange'));
  await update({ atMs: 600_000, revision: 900 });
  expect([fake.lastStream('storage.sampleWrites').closed, opened('storage.sampleWrites')]).toEqual([
    true,
    1,
  ]);
  hidden.mockReturnValue(false);
  await update({ atMs: 602_000, revision: 901 });
  expect(opened('storage.sampleWrites')).toBe(2);
});

test('gives the reason if a growing database cannot be watched', async () => {
  const { fake, find, update } = await shown();
  fake.lastStream('storage.sampleWrites').end(new ContractCallError('PermissionDenied', 'denied'));
  await update({ revision: 900 });
  expect((await find('growth-error')).textContent).toContain('denied');
});

test.each(['space-start', 'backup-now'])(
  'asks before %s if the download may outlast the space',
  async (button) => {
    const { fake, find, click, finish, opened } = await shown();
    await finish(FILLING);
    const downloads = () =>
      opened('storage.scanUsage') + fake.calls.filter(({ name }) => name === 'backups.run').length;
    await click(button);
    expect((await find('download-prompt')).textContent).toContain(
      '900 MiB must download faster than 3.0 MiB',
    );
    await click('download-cancel');
    expect(downloads()).toBe(0);
    await click(button);
    await click('download-anyway');
    expect(downloads()).toBe(1);
  },
);
