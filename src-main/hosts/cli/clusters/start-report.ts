/** Prints what the seed and the start of a local cluster have to report. */
import type { LoadedSeed } from '#contract/clusters/local.ts';
import type { Started } from '#contract/clusters/setup.ts';
import { seedText } from '#services/clusters/setup/seed-notes.ts';
import type { Output } from '../output/output.ts';
import { suggest } from '../suggested-command.ts';

export function reportSeed(seed: LoadedSeed | undefined, output: Output): void {
  if (seed !== undefined) output.err(seedText(seed));
}

/** `target` are the flags that select the cluster in a suggested command. */
export function reportStart(
  { fullAlarm: alarm, peerPortWarning }: Started,
  target: readonly string[],
  output: Output,
): void {
  if (peerPortWarning !== undefined) output.err(`Warning: ${peerPortWarning}\n`);
  if (alarm === undefined) return;
  const login = alarm.needsRoot ? ['--user', 'root'] : [];
  const disarm = suggest(['storage', 'disarm', 'nospace', ...target, ...login]);
  const texts = {
    disarmed: 'The data fits the new quota, so the NOSPACE alarm was disarmed.',
    active: `Warning: the NOSPACE alarm still blocks writes: ${alarm.cause}`,
    unknown: `Warning: cannot check or disarm a NOSPACE alarm: ${alarm.cause}\nhint: if writes fail with "database space exceeded", run: ${disarm}`,
  };
  output.err(`${texts[alarm.state]}\n`);
}

/** Returns the `target` of `reportStart` for a saved cluster. */
export function savedTarget(id: string, { dataDir }: { dataDir?: string | undefined }): string[] {
  return ['--cluster', id, ...(dataDir === undefined ? [] : ['--data-dir', dataDir])];
}
