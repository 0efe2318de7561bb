import { expect, it } from 'vitest';
import { errorMessage } from '#base/errors.ts';
import { Chain } from './chain.ts';
import { useSyncFiles } from './sync-files.ts';

const FIRST_SEED = Number(process.env.SEED ?? 1);
const TRIALS = Number(process.env.TRIALS ?? 100);
/** Rare chains that have failed before. They reproduce that only while the random choices stay the same. */
const RARE_SEEDS = process.env.SEED ? [] : [827, 1_582, 5_958];

it('keeps keys, counts, exit codes and labels true in random chains of operations', {
  timeout: 60_000 + TRIALS * 2_000,
}, async () => {
  await useSyncFiles();
  const failures = new Map<string, { seeds: number[]; shortest: string }>();
  for (const seed of [...Array.from({ length: TRIALS }, (_, i) => FIRST_SEED + i), ...RARE_SEEDS]) {
    const chain = new Chain(seed);
    await chain.run().catch((error: unknown) => {
      const [kind = ''] = errorMessage(error).split(/[:\n]/);
      const report = [`SEED=${seed} TRIALS=1`, ...chain.transcript, errorMessage(error)].join('\n');
      const { seeds = [], shortest = report } = failures.get(kind) ?? {};
      const shorter = report.length < shortest.length ? report : shortest;
      failures.set(kind, { seeds: [...seeds, seed], shortest: shorter });
    });
  }
  for (const { shortest } of failures.values()) console.error(shortest);
  const kinds = [...failures].map(([kind, { seeds }]) => `${kind} (${seeds.length} chains)`);
  expect(kinds).toEqual([]);
});
