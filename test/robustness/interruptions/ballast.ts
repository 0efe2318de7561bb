/** Takes the app across the thresholds at which it switches to another method. The data does that, so it works on any release. */
import { fail, type Verdict, YES } from './oracles/verdict.ts';
import type { Witness } from './system/witness.ts';

/** The app treats a database above 32 MiB as large. */
const BALLAST_MIB = 40;
/** The app treats more than 128 revisions as a long history. */
const RUSH_REVISIONS = 140;
/** Every complete seed with a large database must cross these. */
const REQUIRED_THRESHOLDS = [
  'watch: more than a few keys',
  'watch: keys in a large database',
  'watch: backlog in a large database',
];

/** The keys are outside the range that the second client records. */
export async function addBallast(witness: Witness): Promise<void> {
  const value = 'x'.repeat(1024 * 1024);
  for (let i = 0; i < BALLAST_MIB; i++) await witness.write([[`ballast/${i}`, value]]);
}

/** Writes many revisions concurrently, as other clients do during an outage. */
export async function rushRevisions(witness: Witness): Promise<void> {
  await Promise.all(Array.from({ length: RUSH_REVISIONS }, () => witness.sync()));
}

export function judgeThresholds(crossed: ReadonlySet<string>): Verdict {
  const missing = REQUIRED_THRESHOLDS.filter((name) => !crossed.has(name));
  return missing.length === 0 ? YES : fail(`the app never crossed: ${missing.join('; ')}`);
}
