/** The transcripts on disk: one JSON line with the input files, then one for each step. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { jsonLines, type Outcome } from './outcome.ts';
import { type Script, stepsOf } from './script.ts';
import { withoutVolatile } from './volatile.ts';

const FOLDER = join(import.meta.dirname, 'recorded');

export interface Recording {
  files: Record<string, string>;
  steps: (Outcome & { line: string })[];
}

export function readRecording(name: string): Recording {
  const [files, ...steps] = jsonLines(readFileSync(pathOf(name), 'utf8')) ?? [];
  // A field that turns out to be volatile can be masked without recording again.
  const masked = (steps as Recording['steps']).map((step) => withoutVolatile(step.line, step));
  return { files: files as Recording['files'], steps: masked };
}

export function writeRecording(name: string, script: Script, outcomes: Outcome[]): void {
  const steps = stepsOf(script).map(({ line }, i) => ({ line, ...outcomes[i] }));
  const lines = [script.files ?? {}, ...steps].map((one) => `${JSON.stringify(one)}\n`);
  mkdirSync(FOLDER, { recursive: true });
  writeFileSync(pathOf(name), lines.join(''));
}

function pathOf(name: string): string {
  return join(FOLDER, `${name}.jsonl`);
}
