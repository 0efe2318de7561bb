// Records the transcripts of a release, or only the named ones. See README.md.
import { join, resolve } from 'node:path';
import { runnerImport } from 'vite';

const [checkout, release, ...names] = process.argv.slice(2);
const load = async (file) =>
  (await runnerImport(join(import.meta.dirname, file), { configFile: false })).module;
const { SCRIPTS } = await load('scripts/index.ts');
if (!/^\d+$/.test(release) || names.some((name) => !(name in SCRIPTS))) {
  console.error(
    'usage: node test/releases/transcripts/record.mjs <built checkout> <release number> [script…]',
  );
  console.error(`scripts: ${Object.keys(SCRIPTS).join(' ')}`);
  process.exit(2);
}
const { play } = await load('session.ts');
const { writeRecording } = await load('recordings.ts');

const onStep = (line, stderr) => process.stdout.write(`$ ${line}\n${stderr}`);
for (const name of names.length > 0 ? names : Object.keys(SCRIPTS)) {
  const script = SCRIPTS[name];
  if (script.since > Number(release)) continue;
  writeRecording(
    release,
    name,
    script,
    await play(script, { checkout: resolve(checkout), onStep }),
  );
}
// PostgreSQL stops when this process exits.
process.exit();
