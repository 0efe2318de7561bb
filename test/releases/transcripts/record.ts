/** Records the transcripts of a release, or only the named ones. See README.md. */
import { resolve } from 'node:path';
import { documentedNames, withDocumentedFields } from './documented.ts';
import { writeRecording } from './recordings.ts';
import { stepsOf } from './script.ts';
import { SCRIPTS } from './scripts/index.ts';
import { play } from './session.ts';

const [checkout, ...names] = process.argv.slice(2);
if (checkout === undefined || names.some((name) => !(name in SCRIPTS))) {
  console.error('usage: node test/releases/transcripts/record.ts <built checkout> [script…]');
  console.error(`scripts: ${Object.keys(SCRIPTS).join(' ')}`);
  process.exit(2);
}

const documented = documentedNames(checkout);
const onStep = (line: string, stderr: string) => process.stdout.write(`$ ${line}\n${stderr}`);
for (const [name, script] of Object.entries(SCRIPTS)) {
  if (names.length > 0 && !names.includes(name)) continue;
  const outcomes = await play(script, { checkout: resolve(checkout), onStep });
  const kept = stepsOf(script).map((step, i) =>
    withDocumentedFields(step, outcomes[i] ?? {}, documented),
  );
  writeRecording(name, script, kept);
}
// PostgreSQL stops when this process exits.
process.exit();
