// @module-tag integration
/**
 * Runs random sequences of operations and faults, and compares the keys, counts, exit code and labels with a model after
 * each step. The commands and services are real, and the cluster is a node's state machine in memory. There is one process
 * and no proxy. A chain ends early if a compaction hides the outcome of a lost write and the app reports that.
 */
import { expect, it } from 'vitest';
import { errorMessage } from '#base/errors.ts';
import { expectToCross } from '#base/testing/thresholds.ts';
import { describeReached, listUnreached } from './branches.ts';
import { Chain } from './chain.ts';
import { useSyncFiles } from './sync-files.ts';
import { World } from './world.ts';

const FIRST_SEED = Number(process.env.SEED ?? 1);
/** A run of at least this many chains must reach every branch. */
const DEFAULT_TRIALS = 100;
const TRIALS = Number(process.env.TRIALS ?? DEFAULT_TRIALS);
/** Rare chains that have failed before. They reproduce that only while their random choices stay the same. */
const PLAIN_SEEDS = [827, 1_582, 5_958];
const RARE_SEEDS = [...PLAIN_SEEDS, 1_026, 1_191];

it('keeps keys, counts, exit codes and labels true in random chains of operations', {
  timeout: 60_000 + TRIALS * 2_000,
}, async () => {
  await useSyncFiles();
  const failures = new Map<string, { seeds: number[]; shortest: string }>();
  const isComplete = TRIALS >= DEFAULT_TRIALS;
  if (isComplete) expectToCross('reads: distant cluster', 'replay: expensive history');
  const seeds = Array.from({ length: TRIALS }, (_, i) => FIRST_SEED + i);
  for (const seed of process.env.SEED ? seeds : [...seeds, ...RARE_SEEDS]) {
    const world = new World(seed, PLAIN_SEEDS.includes(seed));
    await new Chain(world).run().catch((error: unknown) => {
      const [kind = ''] = errorMessage(error).split(/[:\n]/);
      const report = [`SEED=${seed} TRIALS=1`, ...world.transcript, errorMessage(error)].join('\n');
      const { seeds = [], shortest = report } = failures.get(kind) ?? {};
      const shorter = report.length < shortest.length ? report : shortest;
      failures.set(kind, { seeds: [...seeds, seed], shortest: shorter });
    });
  }
  for (const { shortest } of failures.values()) console.error(shortest);
  const kinds = [...failures].map(([kind, { seeds }]) => `${kind} (${seeds.length} chains)`);
  if (process.env.TRIALS) console.info(describeReached());
  expect(kinds).toEqual([]);
  if (isComplete) expect(listUnreached(), 'branches that no chain took').toEqual([]);
});
