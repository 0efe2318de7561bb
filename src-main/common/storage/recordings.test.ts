// @module-tag integration
// Checks the model and the forecast against the curves that testing/record.ts recorded on real etcd.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { Curve } from './testing/curves.ts';
import { EMPTY, simulate } from './testing/database-model.ts';
import { checksOf } from './testing/errors.ts';
import { compactionAt, MIB, RECORDED, type Workload } from './testing/workload.ts';

/** The recordings have no compact revision, so it is taken from the workload that was run. */
function readRecording(name: string, workload: Workload): Curve['readings'] {
  const text = readFileSync(new URL(`testing/recordings/${name}.txt`, import.meta.url), 'utf8');
  return [...text.matchAll(/(\d+),(\d+),(\d+),(\d+)/g)].map(([, second, size, inUse]) => {
    const atMs = 1_000 * Number(second);
    const compactions = Array.from({ length: Number(second) }, (_, earlier) =>
      compactionAt(workload, earlier),
    );
    return {
      atMs,
      monotonicMs: atMs,
      requestedAtMs: atMs,
      dbSizeBytes: Number(size),
      inUseBytes: Number(inUse),
      compactRevision: compactions.filter((upTo) => upTo !== null).length,
    };
  });
}

test.each(Object.entries(RECORDED))('the model has the sizes of etcd: %s', (name, workload) => {
  const samples = readRecording(name, workload);
  const modelled = simulate(workload, EMPTY, 2 * samples.length);
  const largestBytes = Math.max(...samples.map(({ dbSizeBytes }) => dbSizeBytes));
  const deviation = (size: 'dbSizeBytes' | 'inUseBytes') =>
    Math.max(
      ...samples.map((real) => Math.abs(real[size] - (modelled[real.atMs / 1_000]?.[size] ?? 0))),
    );
  expect(deviation('inUseBytes') / largestBytes).toBeLessThan(0.03);
  expect(deviation('dbSizeBytes') / largestBytes).toBeLessThan(0.2);
});

test.each<[keyof typeof RECORDED, number]>([
  ['runaway', 300],
  ['stop', 270],
  ['bursts', 60],
  ['sawtooth', 280],
  ['reuse', 220],
  ['leak', 60],
])('the forecast matches the future of etcd: %s, from second %i', (name, second) => {
  const samples = readRecording(name, RECORDED[name]);
  const quotaBytes = 64 * MIB;
  const { compaction }: Workload = RECORDED[name];
  const curve = {
    name,
    quotaBytes,
    knownFromMs: 1_000 * second,
    fullAtMs: samples.find(({ dbSizeBytes }) => dbSizeBytes >= quotaBytes)?.atMs ?? Infinity,
    plainUntilMs: 1_000 * (compaction?.everySeconds ?? Infinity),
  };
  const withoutRevision = samples.map((sample) => ({ ...sample, compactRevision: null }));
  const checks = [samples, withoutRevision].flatMap((readings) => checksOf({ ...curve, readings }));
  expect(checks.length).toBeGreaterThan(10);
  expect(checks.filter(({ error }) => error !== null)).toEqual([]);
});
