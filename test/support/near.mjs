// `npm run test:near` lints the files changed since the last commit, and runs the unit tests in their folders and the
// checks of the messages and the manual. It needs no build. `-- REV` compares with another commit.
// `-- --dependents` runs every unit test that imports a changed file instead. Finding those takes minutes of CPU time.
import { parseArgs } from 'node:util';
import { GLOBAL_CHECKS, listChanged, listNearTests, withoutDeleted } from './changed-files.mjs';
import { root, runTool } from './commands.mjs';

const UNIT_TESTS = ['--project=unit', '--project=component', '--tags-filter=!full'];

const { values, positionals } = parseArgs({
  options: { dependents: { type: 'boolean' } },
  allowPositionals: true,
});
const [since = 'HEAD'] = positionals;
const changed = listChanged(root, since);

function runNearTests() {
  const near = listNearTests(root, changed);
  runTool('vitest', 'run', ...UNIT_TESTS, ...near, ...GLOBAL_CHECKS);
  const onServers = near.filter((file) => file.endsWith('.server.test.ts'));
  if (onServers.length > 0) reportSkipped(onServers.join(' '));
}

function runDependentTests() {
  runTool('vitest', 'run', ...UNIT_TESTS, `--changed=${since}`, '--passWithNoTests');
  reportSkipped(`--changed=${since} server.test`);
}

function reportSkipped(selection) {
  console.log(
    `\nTests that start a server were skipped. To run them:\n  npx vitest run --project integration ${selection}`,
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
