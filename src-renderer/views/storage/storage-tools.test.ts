import { describe, expect, test } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import { SnapshotRun } from '#components/snapshots/snapshot-run.svelte.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import { CompactForm } from './compaction/compact-form.svelte.ts';
import { parseTime, revisionAt } from './compaction/compact-time.ts';
import { RestoreForm } from './restore-form.svelte.ts';

describe('compacting to a time', () => {
  const now = new Date(2026, 10, 23, 13, 0, 0).getTime();
  const timeline = [
    { atMs: now - 600_000, revision: 10 },
    { atMs: now - 300_000, revision: 20 },
    { atMs: now, revision: 30 },
  ];

  test('parses relative times and times of day', () => {
    expect(now - parseTime('90', now)).toBe(90 * 60_000);
    expect(now - parseTime(' 30 s', now)).toBe(30_000);
    expect(now - parseTime('2h', now)).toBe(7_200_000);
    expect(parseTime('12:59:30', now)).toBe(now - 30_000);
    // A time later than now refers to yesterday.
    expect(parseTime('13:01', now)).toBe(now + 60_000 - 86_400_000);
    for (const text of ['', 'x', '-5', '25:00', '12:60', '5y'])
      expect(parseTime(text, now)).toBeNaN();
  });

  test('picks the newest revision recorded by that time, and none before the first sample', () => {
    expect(revisionAt(timeline, now - 200_000)?.revision).toBe(20);
    expect(revisionAt(timeline, now - 300_000)?.revision).toBe(20);
    expect(revisionAt(timeline, now - 700_000)).toBeNull();
  });

  test('produces a plan, or a problem for an invalid or unrecorded time', () => {
    const form = new CompactForm(
      () => ({ revision: 30, compactRevision: 5 }),
      () => timeline,
      () => now,
    );
    form.by = 'time';
    form.timeText = '4';
    expect(form.plan).toMatchObject({ ok: true, revision: 20, lostRevisions: 15 });
    form.timeText = '60';
    expect(form.plan).toEqual({ ok: false, problem: 'notRecorded' });
    form.timeText = 'soon';
    expect(form.plan).toEqual({ ok: false, problem: 'notATime' });
  });
});

describe('a snapshot', () => {
  const setUp = () => {
    const fake = new FakeClient();
    const saved: { name: string; blob: Blob }[] = [];
    const run = new SnapshotRun(fake.client, 'c1', (name, blob) => saved.push({ name, blob }));
    run.start('dev', 0);
    return { fake, saved, run, stream: fake.lastStream('storage.snapshot') };
  };

  test("is saved with a warning if the member's database is damaged", () => {
    const { run, stream } = setUp();
    stream.push({ kind: 'done', totalBytes: 0, sha256: 'ab', isVerified: true, isDamaged: true });
    stream.end(null);
    expect(run).toMatchObject({ state: 'done', warning: 'snapshotUnreadable' });
  });

  test('is saved once its digest was verified', async () => {
    const { saved, run, stream } = setUp();
    stream.push({ kind: 'opened', node: 'n2', totalBytes: 4, version: null });
    stream.push({ kind: 'chunk', bytes: new Uint8Array([1, 2]) });
    expect(run).toMatchObject({ state: 'running', node: 'n2', bytes: 2 });
    stream.push({ kind: 'chunk', bytes: new Uint8Array([3, 4, 5]) });
    stream.push({ kind: 'done', totalBytes: 5, sha256: 'ab', isVerified: true });
    stream.end(null);
    expect(run).toMatchObject({ state: 'done', sha256: 'ab' });
    expect(saved.map(({ name }) => name)).toEqual([run.fileName]);
    const { blob } = saved[0] as { blob: Blob };
    expect(new Uint8Array(await blob.arrayBuffer())).toEqual(new Uint8Array([1, 2, 3, 4, 5]));
  });

  test('is not saved if it is damaged, truncated or cancelled', () => {
    const damaged = setUp();
    damaged.stream.push({ kind: 'chunk', bytes: new Uint8Array([1]) });
    damaged.stream.push({ kind: 'done', totalBytes: 1, sha256: 'ab', isVerified: false });
    damaged.stream.end(null);
    expect(damaged.run.outcome).toBe('damaged');
    const cut = setUp();
    cut.stream.push({ kind: 'chunk', bytes: new Uint8Array([1]) });
    cut.stream.end(new ContractCallError('Unavailable', 'gone'));
    expect(cut.run.state).toBe('failed');
    const cancelled = setUp();
    cancelled.run.cancel();
    expect(cancelled.stream.closed).toBe(true);
    expect(cancelled.run.state).toBe('cancelled');
    expect([...damaged.saved, ...cut.saved, ...cancelled.saved]).toEqual([]);
  });
});

describe('restoring', () => {
  test('requires a name and an absolute path, and reports why a file was rejected', async () => {
    const fake = new FakeClient();
    const form = new RestoreForm(fake.client, 'dev', () => []);
    expect(form).toMatchObject({ name: 'dev-restored', problem: 'restoreNoFile' });
    form.file = 'saved.db';
    expect(form.problem).toBe('restoreRelative');
    expect(await form.submit()).toBeNull();
    expect(fake.calls).toEqual([]);
    form.file = '/tmp/saved.db ';
    form.nodes = '1';
    expect(form.problem).toBeNull();
    const first = form.submit();
    const made = fake.lastCall('clusters.createLocal');
    const wanted = { name: 'dev-restored', nodes: 1, restoreFrom: '/tmp/saved.db' };
    expect(made.input).toEqual({ ...wanted, checkedOnly: true });
    const error = new ContractCallError('InvalidArgument', 'damaged');
    made.reject(error);
    expect(await first).toBeNull();
    expect([form.call.isRunning, form.call.error]).toEqual([false, error]);
    form.name = ' ';
    expect(form.nameProblem).toBe('errName');
  });

  test('proposes an unused name, and refuses one that is in use', async () => {
    const fake = new FakeClient();
    const listed = ['dev', 'dev-restored'].map((name) => summary({ id: name, name }));
    const form = new RestoreForm(fake.client, 'dev', () => listed);
    expect(form).toMatchObject({ name: 'dev-restored-2', nameProblem: null });
    Object.assign(form, { name: 'dev', file: '/tmp/db' });
    expect([await form.submit(), form.nameProblem, fake.calls]).toEqual([null, 'errNameTaken', []]);
  });

  test('requires consent for a file without a checksum, separately for each file', async () => {
    const fake = new FakeClient();
    const form = new RestoreForm(fake.client, 'dev', () => []);
    form.file = '/tmp/db';
    const first = form.submit();
    fake.lastCall('clusters.createLocal').reject(new ContractCallError('Conflict', 'no checksum'));
    expect(await first).toBeNull();
    expect([form.isUnchecked, form.problem, form.needsConsent]).toEqual([
      true,
      'restoreNoConsent',
      true,
    ]);
    form.consent = true;
    void form.submit();
    expect(fake.lastCall('clusters.createLocal').input).toMatchObject({ checkedOnly: false });
    form.file = '/tmp/other';
    expect(form).toMatchObject({ isUnchecked: false, problem: null });
  });
});
