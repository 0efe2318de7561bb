/** The transcripts on disk: one JSON line with the input files, then one for each step. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { jsonLines, type Outcome } from './outcome.ts';
import { type Script, stepsOf } from './script.ts';
import { withoutVolatile } from './volatile.ts';

export const RELEASES_FOLDER: string = join(import.meta.dirname, '..');
/** From the oldest to the newest. */
export const RELEASES: string[] = readdirSync(RELEASES_FOLDER)
  .filter((name) => /^\d+$/.test(name))
  .sort((a, b) => Number(a) - Number(b));

export interface Recording {
  files: Record<string, string>;
  steps: (Outcome & { line: string })[];
}

export function releasesOf({ since }: Script): string[] {
  return RELEASES.filter((release) => Number(release) >= since);
}

export function readRecording(release: string, name: string): Recording {
  const [files, ...steps] = jsonLines(readFileSync(pathOf(release, name), 'utf8')) ?? [];
  // A field that turns out to be volatile can be masked without recording again.
  const masked = (steps as Recording['steps']).map((step) => withoutVolatile(step.line, step));
  return { files: files as Recording['files'], steps: masked };
}

export function writeRecording(
  release: string,
  name: string,
  script: Script,
  outcomes: Outcome[],
): void {
  const steps = stepsOf(script).map(({ line }, i) => ({ line, ...outcomes[i] }));
  const lines = [script.files ?? {}, ...steps].map((one) => `${JSON.stringify(one)}\n`);
  const path = pathOf(release, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, lines.join(''));
}

function pathOf(release: string, name: string): string {
  return join(RELEASES_FOLDER, release, 'transcripts', `${name}.jsonl`);
}
