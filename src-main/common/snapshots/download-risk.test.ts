import { expect, it } from 'vitest';
import type { WriteSample } from '#contract/storage/writes.ts';
import { downloadRisk } from './download-risk.ts';

const MIB = 1024 * 1024;
type Evidence = Parameters<typeof downloadRisk>[0];

const member = (mib: number, quotaBytes: number | null = 1_200 * MIB) => [
  { dbSizeBytes: mib * MIB, dbSizeInUseBytes: mib * MIB, quotaBytes },
];
const sampled = (bytesPerSecond: number) => ({ atMs: 0, bytesPerSecond }) as WriteSample;
const FILLING: Evidence = {
  members: member(900),
  forecast: { kind: 'tooEarly' },
  sample: sampled(MIB),
  nowMs: 0,
  isLocal: false,
};
const RISK = { sizeBytes: 900 * MIB, leftMs: 300_000, neededBytesPerSecond: 3 * MIB };

it('warns from a sample, before there is a forecast', () => {
  expect(downloadRisk(FILLING)).toEqual(RISK);
});

it('warns although compaction frees the growth, because it cannot during the download', () => {
  const rate = { bytesPerHour: 3_600 * MIB, overMs: 60_000 };
  const forecast = { kind: 'compacted', hasRepeated: true, ...rate } as const;
  expect(downloadRisk({ ...FILLING, forecast, sample: null })).toEqual(RISK);
});

it.each<[string, Partial<Evidence>]>([
  ['slow growth', { sample: sampled(0.3 * MIB) }],
  ['no growth', { sample: sampled(0) }],
  ['a stale sample', { nowMs: 100_000 }],
  ['a local cluster', { isLocal: true }],
  ['a full database', { members: member(1_201) }],
  ['an unknown quota', { members: member(900, null) }],
])('does not warn for %s', (_name, change) => {
  expect(downloadRisk({ ...FILLING, ...change })).toBeNull();
});
