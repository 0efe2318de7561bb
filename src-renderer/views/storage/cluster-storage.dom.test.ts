import { expect, onTestFinished, test, vi } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import type { UsageReport } from '#contract/storage/usage.ts';
import type { StorageView } from '#contract/storage/view.ts';
import { fakeApp, renderInApp, settled } from '#testing/app.ts';
import { FakeClient, overview, summary } from '#testing/fake-client.ts';
import { diagnosis, finding, planStep } from '#testing/findings.ts';
import ClusterStorage from './ClusterStorage.svelte';
import { member, NOSPACE, REPORT, scanOf, view } from './testing/states.ts';

async function shown(
  state: Partial<StorageView>,
  revisions = 49,
  change: Partial<ClusterSummary> = {},
  report: UsageReport | null = null,
  latest: ClusterOverview | null = null,
) {
  const fake = new FakeClient();
  const plan = { keys: 3, revisions, maxBytes: 100, bytesPerSecond: null, isHeavy: false };
  fake.answer('storage.usage', () => report);
  fake.answer('storage.usagePlan', () => plan);
  const cluster = summary(change);
  const props = { cluster, client: fake.client, overview: latest, params: {} };
  const app = fakeApp({ cluster });
  const rendered = renderInApp(ClusterStorage, props, app);
  fake.lastStream('storage.follow').push(view(state));
  await settled();
  const scans = () => fake.streams.filter(({ name }) => name === 'storage.scanUsage').length;
  return { ...rendered, app, fake, scans };
}

function refusal(id: string): ContractCallError {
  return new ContractCallError('FailedPrecondition', 'refused', null, { messageRef: { id } });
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

test('marks a partial result, and removes it if the scan is cancelled', async () => {
  const { fake, find, click } = await shown({}, 20_001);
  await click('space-start');
  const stream = fake.lastStream('storage.scanUsage');
  expect(stream.input).toMatchObject({ withPartial: true });
  const partial = { ...REPORT, isSampled: true };
  stream.push({ phase: 'history', done: 1, total: 9, bytesRead: 1, isCopying: true, partial });
  const map = await find('space-partial');
  expect((await find('space-note')).textContent).toBe('Partial estimate');
  await click('space-cancel');
  expect([map.isConnected, (await find('space-note')).textContent]).toEqual([false, '']);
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
  fake.lastCall('storage.disarm').reject(refusal('storage.sizeUnknown'));
  await click('alarm-disarm-anyway');
  expect(fake.lastCall('storage.disarm').input).toMatchObject({ requiresAll: false });
});

test('offers to disarm only CORRUPT during both alarms, and names a removed member', async () => {
  const corrupt = { type: 'CORRUPT', memberId: 'ab12', name: 'ab12' } as const;
  const state = { alarms: [NOSPACE, corrupt], members: [member('a', 8)] };
  const { fake, view: shownView, find, click } = await shown(state);
  expect((await find('alarm-corrupt')).textContent).toContain(
    'ab12, a member that has been removed',
  );
  expect((await find('storage-reclaim')).classList).not.toContain('primary');
  await click('corrupt-disarm');
  const call = fake.lastCall('storage.disarm');
  expect(call.input).toMatchObject({ type: 'CORRUPT', requiresAll: true });
  call.reject(refusal('storage.stillDiffers'));
  await find('disarm-error');
  const buttons = '[data-testid=alarm-disarm], [data-testid=corrupt-disarm-anyway]';
  expect(shownView.querySelectorAll(buttons)).toHaveLength(0);
});

test('shows the entire plan, and takes the steps that concern the storage', async () => {
  const running = (line: string) =>
    planStep(line, { command: { args: line.split(' '), access: 'write' } });
  const steps = [
    planStep('start-node', { action: 'start', members: ['b'] }),
    running('backup --node a --node b --to evidence'),
    running('storage disarm corrupt'),
    running('storage growth'),
  ];
  const planned = overview([], { diagnosis: { ...diagnosis([finding('diverged', null)]), steps } });
  const { fake, find, click } = await shown({}, 49, {}, null, planned);
  expect((await find('plan')).children).toHaveLength(4);
  fake.lastStream('storage.sampleWrites').end(null);
  await settled();
  await click('step-growth');
  expect((await find('growth-note')).textContent).toContain('Watching');
  await click('step-save-b');
  expect(fake.lastStream('storage.snapshot').input).toMatchObject({ node: 'b' });
  await click('step-disarm-corrupt');
  expect(fake.lastCall('storage.disarm').input).toMatchObject({ type: 'CORRUPT' });
});

test('the dialogs that restore a backup propose the last one', async () => {
  // happy-dom has no popovers.
  HTMLElement.prototype.showPopover = () => {};
  onTestFinished(() => void Reflect.deleteProperty(HTMLElement.prototype, 'showPopover'));
  const { fake, app, find, click } = await shown({});
  const last = { file: '/backups/dev-1.db', atMs: 0, bytes: 1 };
  fake.lastCall('backups.status').resolve({ last, failure: null, folder: '/backups' });
  const openBackup = vi.spyOn(app, 'openBackup');
  await click('restore-open');
  await click('menu-restore-keys');
  expect(openBackup).toHaveBeenCalledWith(expect.anything(), last.file);
  await click('restore-open');
  await click('menu-restore-new');
  expect(await find('restore-file')).toHaveProperty('value', last.file);
});

test('withdraws "will not help" and the plan of a reclaim when their facts change', async () => {
  const full = { alarms: [NOSPACE], keyCount: 1 };
  const report = { ...REPORT, scan: scanOf(92, 8) };
  const { fake, view: page, click } = await shown(full, 20_001, {}, report);
  const push = (state: Partial<StorageView>) => {
    fake.lastStream('storage.follow').push(view(state));
    return settled();
  };
  await click('space-start');
  fake.lastStream('storage.scanUsage').end(null);
  await push({ ...full, revision: 51 });
  expect(page.textContent).toContain('Reclaiming will not help');
  await push({ ...full, revision: 52, keyCount: 0 });
  expect(page.textContent).not.toContain('Reclaiming will not help');

  const plans = () => fake.calls.filter(({ name }) => name === 'storage.reclaimPlan').length;
  await click('storage-reclaim');
  await push({ ...full, revision: 53 });
  expect(plans()).toBe(1);
  await push({ revision: 53 });
  expect(plans()).toBe(2);
});
