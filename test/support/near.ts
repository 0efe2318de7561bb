// `npm run test:near` lints the files changed since the last commit, and runs the unit tests in their folders and the
// checks of the messages and the manual. It needs no build. `-- REV` compares with another commit.
// `-- --dependents` runs every unit test that imports a changed file instead. Finding those takes minutes of CPU time.
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import type { JsonTestResults } from 'vitest/node';
import { GLOBAL_CHECKS, listChanged, listNearTests, withoutDeleted } from './changed-files.ts';
import { causeOf, root, runTool } from './commands.ts';

const UNIT_TESTS = ['--project=unit', '--project=component', '--tags-filter=!full'];
const REPORT = join(root, 'test-output', 'near.json');

const { values, positionals } = parseArgs({
  options: { dependents: { type: 'boolean' } },
  allowPositionals: true,
});
const [since = 'HEAD'] = positionals;
const changed = listChangedOrExit();

function listChangedOrExit(): string[] {
  try {
    return listChanged(root, since);
  } catch (error) {
    console.error(`Cannot compare with "${since}". Name a commit, such as HEAD~3.`);
    console.error(causeOf(error));
    process.exit(2);
  }
}

function runNearTests(): void {
  const near = listNearTests(root, changed);
  const reporters = ['--reporter=default', '--reporter=json', `--outputFile=${REPORT}`];
  rmSync(REPORT, { force: true });
  runTool('vitest', 'run', ...UNIT_TESTS, ...reporters, ...near, ...GLOBAL_CHECKS);
  if (!existsSync(REPORT)) return;
  const { testResults }: JsonTestResults = JSON.parse(readFileSync(REPORT, 'utf8'));
  const ran = testResults.map(({ name }) => resolve(name));
  const onServers = near.filter((file) => !ran.includes(resolve(root, file)));
  if (onServers.length > 0) reportSkipped(onServers.join(' '));
}

function runDependentTests(): void {
  runTool('vitest', 'run', ...UNIT_TESTS, `--changed=${since}`, '--passWithNoTests');
  reportSkipped(`--changed=${since} server.test`);
}

function reportSkipped(selection: string): void {
  console.log(
    `\nTests that start a server were skipped. To run them:\n  npx vitest run --project integration --project matrix ${selection}`,
  );
}

if (changed.length === 0) console.log(`Nothing differs from ${since}.`);
else {
  const files = withoutDeleted(root, changed);
  // Without a file, Biome would check the entire project.
  if (files.length > 0) runTool('biome', 'check', '--no-errors-on-unmatched', ...files);
  if (values.dependents) runDependentTests();
  else runNearTests();
}
