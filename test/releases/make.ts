// Records a release for the tests in this folder: node test/releases/make.ts <built checkout> <release name>
// It writes test/releases/<name>/ with data.tar.gz (sample user data) and answers.json (the content of that data).
// It uses today's contract, so record a release before the contract changes again.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { type InlineConfig, runnerImport } from 'vite';

const [checkout, name] = process.argv.slice(2);
if (checkout === undefined || name === undefined) {
  console.error('usage: node test/releases/make.ts <built checkout of a release> <name>');
  process.exit(2);
}
const release = resolve(checkout);
const here = import.meta.dirname;
// The ports for a new member. Like those in write-data.ts, they are outside the ranges that tests use.
process.env.RAFTDECK_BASE_PORT = '9730';

/** Loads a file of this folder against the sources of the release. */
async function load<Module>(file: string): Promise<Module> {
  const sources = {
    find: /^(?:\.\.\/)+src-main\/|^#(?!test\/)/,
    replacement: `${release}/src-main/`,
  };
  const config: InlineConfig = {
    root: here,
    configFile: false,
    logLevel: 'error',
    resolve: { alias: [sources] },
  };
  return (await runnerImport<Module>(join(here, file), config)).module;
}

const { pack, unpack, withoutPaths } =
  await load<typeof import('./data-folder.ts')>('data-folder.ts');
const { writeData } = await load<typeof import('./write-data.ts')>('write-data.ts');
const { recordResponses } = await load<typeof import('./responses.ts')>('responses.ts');
const folder = join(here, name);
const temporary = mkdtempSync(join(tmpdir(), 'raftdeck-release-'));
const written = join(temporary, 'written');
const opened = join(temporary, 'opened');
for (const dir of [folder, written, opened]) mkdirSync(dir, { recursive: true });

await writeData(release, written);
pack({ home: written, program: release }, join(folder, 'data'));
unpack(join(folder, 'data'), opened);
const responses = JSON.stringify(await recordResponses(release, opened), null, 1);
const paths = { home: opened, program: release };
writeFileSync(join(folder, 'answers.json'), `${withoutPaths(responses, paths)}\n`);
rmSync(temporary, { recursive: true });
// Exit explicitly, so that sockets to the killed app do not keep this process running.
process.exit();
