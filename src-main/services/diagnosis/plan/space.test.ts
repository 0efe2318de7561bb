import { describe, expect, test } from 'vitest';
import type { GrowthEvidence } from '../rules/observations.ts';
import { arbitraryCase, Dice, detection, soundMember } from '../testing/arbitrary-cases.ts';
import { planFor } from './plan.ts';
import type { Situation } from './situation.ts';

const MIB = 1024 ** 2;

const GROWTH: GrowthEvidence = {
  writer: { writtenKeys: '/app/uploads/*', rate: '750 KiB' },
  download: { size: '931 MiB', rate: '2.6 MiB', minutes: 5 },
};

function stepsFor(growth: GrowthEvidence | undefined, hasNoSpaceAlarm = false, percent = 90) {
  const sizes = { dbSizeBytes: percent, dbSizeInUseBytes: percent, quotaBytes: 100 };
  const state = { version: '3.7.4', ...sizes };
  const situation = {
    ...arbitraryCase(0).situation,
    isLocal: false,
    hasQuorum: true,
    hasCorruptAlarm: false,
    difference: null,
    members: [{ ...soundMember(0, new Dice(1)), state }],
    hasNoSpaceAlarm,
    growth,
  };
  // Below the warning, the finding is only a forecast.
  const severity = percent < 80 ? 'info' : 'warning';
  return planFor(situation, [{ ...detection('quota', 'm0'), severity }]).steps;
}

test('starts by stopping the known writer, and warns of a snapshot that would outlast the space', () => {
  const [stop, save, reclaim] = stepsFor(GROWTH);
  expect(stop?.text.text).toMatch(/^Stop .* \/app\/uploads\/\*, .* 750 KiB per second/);
  expect(save?.text.text).toMatch(/^Save a snapshot.* 5 min, .* 931 MiB .* 2\.6 MiB per second/);
  expect(reclaim?.id).toBe('reclaim');
});

test('starts by finding an unknown writer, without a scan', () => {
  const [find, save] = stepsFor(undefined);
  expect(find?.command?.args).toEqual(['storage', 'growth']);
  expect(save?.text.text).not.toContain('Do not');
});

test('still names the writer during the alarm, when a snapshot can do no harm', () => {
  const [stop, save] = stepsFor(GROWTH, true);
  expect(stop?.text.text).toContain('/app/uploads/*');
  expect(save?.text.text).not.toContain('Do not');
});

test('looks for the last writer during the alarm, before any download', () => {
  const [find, save] = stepsFor(undefined, true);
  expect([find?.command?.args, save?.id]).toEqual([['storage', 'growth'], 'save-history']);
});

test('names the last writer before the alarm, which has no rate', () => {
  const [stop] = stepsFor({ ...GROWTH, writer: { writtenKeys: '/jobs/*', rate: null } }, true);
  expect(stop?.text.text).toMatch(/^Stop .* \/jobs\/\*, .* before the alarm/);
});

test.each([true, false])('makes space first if a reclaim is futile (alarm: %s)', (hasAlarm) => {
  const steps = stepsFor({ writer: null, download: null, isReclaimFutile: true }, hasAlarm);
  expect(steps.map(({ id, isFallback }) => (isFallback ? `${id}?` : id))).toEqual([
    'find-growth',
    'make-space',
    'save-if-full?',
    'reclaim-if-full?',
    'verify',
  ]);
});

describe.each([40, 90])('a filling database at %i percent of its quota', (percent) => {
  const autoCompaction = (writer: GrowthEvidence['writer']) =>
    stepsFor({ writer, download: null }, false, percent).find(({ id }) => id === 'auto-compact');
  const writer = { writtenKeys: '/status', rate: '20 KiB' };

  test('gets auto-compaction as a step if the writer rewrites its keys', () => {
    const step = autoCompaction({ ...writer, isRewriting: true });
    expect(step?.text.text).toMatch(
      /^The writes to \/status .* history.* --auto-compaction-retention/,
    );
    expect(step?.isFallback).toBeUndefined();
  });

  test.each([null, { ...writer, isRewriting: false }])(
    'gets it as a fallback with the writer %j',
    (other) => {
      const step = autoCompaction(other);
      expect(step?.text.text).toMatch(
        /^Only if the growth is history.* --auto-compaction-retention/,
      );
      expect(step?.isFallback).toBe(true);
    },
  );
});

function stepsForFull(inUseMib: number, hasFailed: boolean, other: Partial<Situation> = {}) {
  const sizes = { dbSizeBytes: 46 * MIB, dbSizeInUseBytes: inUseMib * MIB, quotaBytes: 46 * MIB };
  const state = { version: '3.6.17', ...sizes };
  const member = { ...soundMember(0, new Dice(1)), state, hasFailedDefragmentation: hasFailed };
  const situation = {
    ...arbitraryCase(0).situation,
    isLocal: false,
    hasQuorum: true,
    hasCorruptAlarm: false,
    hasNoSpaceAlarm: true,
    difference: null,
    deployment: null,
    growth: undefined,
    members: [member],
    ...other,
  };
  return planFor(situation, [detection('quota', 'm0')]).steps;
}

test.each([
  ['defragment', 21.2, '22 MiB'],
  ['reclaim', 45, '45 MiB'],
])('states the disk space that the step %s needs', (id, inUseMib, size) => {
  const step = stepsForFull(inUseMib, false).find((one) => one.id === id);
  expect(step?.text.text).toContain(`up to ${size} of free disk space`);
  expect(step?.command).not.toBeNull();
});

test.each([21, 45])('does not repeat a failed defragmentation with %d MiB in use', (inUseMib) => {
  const steps = stepsForFull(inUseMib, true);
  const commands = steps.flatMap(({ command }) => command?.args.join(' ') ?? []);
  const changes = commands.filter((one) => one.startsWith('storage') && one !== 'storage growth');
  expect(changes).toEqual(['storage disarm nospace']);
  expect(steps.find(({ id }) => id === 'free-disk')?.text.text).toContain('member/snap/db.tmp.*');
});

test.each([false, true])('offers a higher quota that lasts (after a failure: %s)', (hasFailed) => {
  const steps = stepsForFull(21, hasFailed, { deployment: 'kubeadm' });
  const { text } = steps.find(({ id }) => id === 'raise-quota-instead') ?? expect.unreachable();
  expect(text.text).toContain(`--quota-backend-bytes=${69 * MIB}`);
  expect(text.text).toContain('etcd.local.extraArgs');
});
