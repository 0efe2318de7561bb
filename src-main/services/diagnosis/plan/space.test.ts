import { expect, test } from 'vitest';
import type { GrowthEvidence } from '../rules/observations.ts';
import { arbitraryCase, Dice, detection, soundMember } from '../testing/arbitrary-cases.ts';
import { planFor } from './plan.ts';

const GROWTH: GrowthEvidence = {
  writer: { writtenKeys: '/app/uploads/*', rate: '750 KiB' },
  download: { size: '931 MiB', rate: '2.6 MiB', minutes: 5 },
};

function stepsFor(growth: GrowthEvidence | undefined, hasNoSpaceAlarm = false) {
  const state = { version: '3.7.4', dbSizeBytes: 90, dbSizeInUseBytes: 90, quotaBytes: 100 };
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
  return planFor(situation, [detection('quota', 'm0')]).steps;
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
  expect([stop?.text.text.includes('/app/uploads/*'), stop?.command]).toEqual([true, null]);
  expect(save?.text.text).not.toContain('Do not');
});

test('looks for an unknown writer only after the alarm, which rejects its writes', () => {
  const [save, reclaim] = stepsFor(undefined, true);
  expect(save?.id).toBe('save-history');
  expect(reclaim?.text.text).toContain('raftdeck storage growth');
});
