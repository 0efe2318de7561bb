import { flushSync } from 'svelte';
import { expect, test, vi } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import type { ReclaimPlan } from '#contract/storage/reclaim.ts';
import { displayBytes } from '#lib/bytes.ts';
import { formatClock } from '#lib/format.ts';
import { renderInApp, settled } from '#testing/app.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import { entry, member, REPORT, view } from '../testing/states.ts';
import { reclaimScript } from './commands.ts';
import { culpritsOf } from './culprits.ts';
import ReclaimDialog from './ReclaimDialog.svelte';
import { ReclaimRun } from './reclaim-run.svelte.ts';

const members = [member('b', 100), member('a', 100, 100, 100, 'leader')];
const PLAN: ReclaimPlan = {
  revision: 50,
  compactRevision: 0,
  members,
  skipped: [],
  isFull: true,
  isCorrupt: false,
  outage: null,
  obstacle: null,
};

async function opened(change: Partial<ReclaimPlan> = {}) {
  const fake = new FakeClient();
  fake.answer('storage.reclaimPlan', () => ({ ...PLAN, ...change }));
  const run = new ReclaimRun(fake.client, 'c1');
  await run.prepare();
  const onend = vi.fn();
  const dialog = renderInApp(ReclaimDialog, {
    run,
    cluster: summary(),
    // The cluster has moved on since the plan was read.
    view: view({ members: change.members ?? members, revision: 70 }),
    clientSettings: summary(),
    defragCommands: [],
    timeline: [20, 45, 60].map((revision) => ({ revision, atMs: revision * 1_000 })),
    summary: REPORT,
    onend,
    onclose: () => {},
  });
  const text = async (testid: string) => (await dialog.find(testid)).textContent;
  const states = () => {
    flushSync();
    return [...dialog.view.querySelectorAll('ol li')].map((step) =>
      step.getAttribute('data-state'),
    );
  };
  return { ...dialog, fake, run, onend, text, states };
}

test('shows the history that is lost, repeats it on the button, and deletes exactly that', async () => {
  const { fake, text, type, click } = await opened();
  expect(await text('reclaim-loss')).toContain('49 revisions, 1 to 49, can no longer be read');
  expect(await text('reclaim-culprits')).toContain('/r/a/x/hot');
  await type('reclaim-keep', '10');
  expect(await text('reclaim-loss')).toContain(`ends by ${formatClock(45_000)}`);
  expect(await text('reclaim-submit')).toContain('Delete 39 revisions, defragment 2 members');
  await click('reclaim-submit');
  expect(fake.lastStream('storage.reclaim').input).toEqual({
    clusterId: 'c1',
    compactTo: 40,
    nodes: ['b', 'a'],
    insist: false,
    requiresAll: true,
  });
});

test('names no keys from a scan that lacks most of the database', async () => {
  const { text, view: dialog } = await opened({ members: [member('a', 1_900)] });
  expect(await text('reclaim-unscanned')).toContain('grown by 900 B since the last scan');
  expect(dialog.textContent).not.toContain('/r/a/x/hot');
});

test('says that a compaction has outdated the scan, and not that there is none', async () => {
  const { text } = await opened({ compactRevision: 20 });
  expect(await text('reclaim-unscanned')).toContain('compacted since the last scan');
});

test('does not count the lost revisions if the last compaction is unknown', async () => {
  const { text } = await opened({ compactRevision: null });
  expect(await text('reclaim-loss')).toContain('The revisions before 50');
  expect(await text('reclaim-submit')).toContain('Delete the history');
});

test('shows the progress of each step, and which steps a failure prevented', async () => {
  const { fake, click, states, text, onend } = await opened();
  await click('reclaim-submit');
  const stream = fake.lastStream('storage.reclaim');
  stream.push({ kind: 'compacted', revision: 50 }, { kind: 'defragmenting', name: 'b' });
  expect(states()).toEqual(['done', 'running', 'waiting', 'waiting']);
  stream.end(new ContractCallError('Unavailable', 'b has crashed'));
  await settled();
  expect(states()).toEqual(['done', 'failed', 'skipped', 'skipped']);
  expect(await text('reclaim-error')).toContain('has crashed');
  expect(onend.mock.calls).toEqual([[null]]);
});

test('reports a partial result, also after the dialog was closed', async () => {
  const { fake, click, close, onend } = await opened({
    skipped: [{ name: 'c', reason: 'refused' }],
  });
  await click('reclaim-submit');
  close();
  const stream = fake.lastStream('storage.reclaim');
  const resized = { name: 'a', beforeBytes: 100, afterBytes: 85, quotaBytes: 100 };
  stream.push({ kind: 'checked', members: [resized] }, { kind: 'done' });
  stream.end(null);
  expect(onend.mock.lastCall?.[0]).toMatch(
    /100 B to 85 B.*Still nearly full: a.*Not defragmented: c/,
  );
});

test('needs separate consent for an outage, and for disarming with an unchecked member', async () => {
  const obstacle = { code: 'FailedPrecondition', message: 'the size of c is unknown' } as const;
  const { fake, find, click } = await opened({ outage: { name: 'b', failing: ['c'] }, obstacle });
  (await find('reclaim-submit')).click();
  expect(fake.streams).toEqual([]);
  await click('reclaim-insist');
  await click('reclaim-elsewhere');
  await click('reclaim-submit');
  expect(fake.lastStream('storage.reclaim').input).toMatchObject({
    insist: true,
    requiresAll: false,
  });
});

test('cannot start during a CORRUPT alarm, or with an invalid number', async () => {
  const corrupt = await opened({ isCorrupt: true });
  (await corrupt.find('reclaim-submit')).click();
  const invalid = await opened();
  await invalid.type('reclaim-keep', '1o00');
  (await invalid.find('reclaim-submit')).click();
  expect([...corrupt.fake.streams, ...invalid.fake.streams]).toEqual([]);
});

test('the script has no disarm command if that would also clear a CORRUPT alarm', () => {
  const script = (plan: ReclaimPlan) => reclaimScript(summary(), plan, 50, [])('bash');
  expect(script(PLAN)).toContain('alarm disarm');
  expect(script({ ...PLAN, isCorrupt: true })).not.toContain('alarm disarm');
});

test('a single key is named only if it explains the history of its folder', () => {
  const names = (children: typeof REPORT.children) =>
    culpritsOf({ ...REPORT, children }).map(({ key }) => displayBytes(key));
  const spread = entry('/r/d/', 0, 300, [entry('/r/d/1', 0, 100)]);
  expect(names([...REPORT.children, spread])).toEqual(['/r/a/x/hot', '/r/d/']);
  expect(names([entry('/large', 0, 100_000), entry('/lock', 0, 10)])).toEqual(['/large']);
});

test.each([
  ['has enough space', {}, null],
  ['is full', { isFull: true }, 50],
  [
    'is nearly full',
    { members: members.map((one) => ({ ...one, quotaBytes: one.dbSizeInUseBytes })) },
    50,
  ],
])(
  'chooses the compaction of a store that Kubernetes compacts, and that %s',
  async (_, change, compactTo) => {
    const roomy = members.map((one) => ({ ...one, quotaBytes: 10 * one.dbSizeBytes }));
    const { fake, click } = await opened({
      isCompactedByKubernetes: true,
      isFull: false,
      members: roomy,
      ...change,
    });
    await click('reclaim-submit');
    expect(fake.lastStream('storage.reclaim').input).toMatchObject({ compactTo });
  },
);

test('a new reclaim forgets how many revisions the last one kept, but a retry does not', async () => {
  const { run, type } = await opened();
  await type('reclaim-keep', '1000');
  await run.replan();
  expect(run.compactTo).toBeNull();
  await run.prepare();
  expect(run.compactTo).toBe(50);
});
