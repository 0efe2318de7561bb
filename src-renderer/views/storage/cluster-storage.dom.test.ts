import { expect, test } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { UsageReport } from '#contract/storage/usage.ts';
import type { StorageView } from '#contract/storage/view.ts';
import { fakeApp, renderInApp, settled } from '#testing/app.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import ClusterStorage from './ClusterStorage.svelte';
import { member, NOSPACE, REPORT, view } from './testing/states.ts';

async function shown(
  state: Partial<StorageView>,
  revisions = 49,
  change: Partial<ClusterSummary> = {},
  report: UsageReport | null = null,
) {
  const fake = new FakeClient();
  const plan = { keys: 3, revisions, maxBytes: 100, bytesPerSecond: null, isHeavy: false };
  fake.answer('storage.usage', () => report);
  fake.answer('storage.usagePlan', () => plan);
  const cluster = summary(change);
  const props = { cluster, client: fake.client, overview: null, params: {} };
  const rendered = renderInApp(ClusterStorage, props, fakeApp({ cluster }));
  fake.lastStream('storage.follow').push(view(state));
  await settled();
  const scans = () => fake.streams.filter(({ name }) => name === 'storage.scanUsage').length;
  return { ...rendered, fake, scans };
}

test('states the limit above which it does not scan, and scans with one click', async () => {
  const { find, click, scans } = await shown({}, 20_001);
  expect((await find('space-limit')).textContent).toContain(
    '64 MiB, 100,000 keys and 20,000 revisions',
  );
  expect(scans()).toBe(0);
  await click('space-start');
  expect(scans()).toBe(1);
});

test('scans a read-only cluster automatically, but offers no reclaim', async () => {
  const { find, scans } = await shown({}, 49, { readOnly: true });
  const reclaim = await find('storage-reclaim');
  expect([scans(), reclaim.getAttribute('aria-disabled')]).toEqual([1, 'true']);
  expect(reclaim.title).toContain('read-only');
});

test('marks the scan as outdated once the database has outgrown it', async () => {
  const { fake, find } = await shown({ members: [member('a', 1_100)] }, 20_001, {}, REPORT);
  expect((await find('space-note')).textContent).toContain('Scanned');
  fake.lastStream('storage.follow').push(view({ members: [member('a', 1_900)] }));
  await settled();
  expect((await find('space-note')).textContent).toContain('Outdated: 900 B were added');
});

test('does not repeat a failed automatic scan', async () => {
  const { fake, find, scans } = await shown({});
  fake.lastStream('storage.scanUsage').end(new ContractCallError('NoLeader', 'no leader'));
  fake.lastStream('storage.follow').push(view({ atMs: 60_000 }));
  await settled();
  expect([scans(), (await find('storage-space')).dataset.state]).toEqual([1, 'failed']);
});

test('disarms despite a member that cannot be checked only on a second request', async () => {
  const { fake, click } = await shown({ alarms: [NOSPACE], members: [member('a', 8)] });
  await click('alarm-disarm');
  expect(fake.lastCall('storage.disarm').input).toMatchObject({ requiresAll: true });
  fake
    .lastCall('storage.disarm')
    .reject(new ContractCallError('FailedPrecondition', 'size unknown'));
  await click('alarm-disarm-anyway');
  expect(fake.lastCall('storage.disarm').input).toMatchObject({ requiresAll: false });
});

test('recommends a comparison instead of a reclaim if a member is corrupt', async () => {
  const { find } = await shown({ alarms: [NOSPACE, { ...NOSPACE, type: 'CORRUPT' }] });
  expect((await find('alarm-corrupt')).textContent).toContain('Compare the members');
  expect((await find('alarm-nospace')).textContent).toContain('Do not run etcdctl alarm disarm');
  expect((await find('storage-reclaim')).classList).not.toContain('primary');
});
