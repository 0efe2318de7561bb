// `npm run test:near` lints the files changed since the last commit, and runs the unit tests in their folders and the
// checks of the messages and the manual. It needs no build. `-- REV` compares with another commit.
// `-- --dependents` runs every unit test that imports a changed file instead. Finding those takes minutes of CPU time.
import { parseArgs } from 'node:util';
import { GLOBAL_CHECKS, listChanged, listNearTests, withoutDeleted } from './changed-files.mjs';
import { root, runTool } from './commands.mjs';

const UNIT_TESTS = ['--project=unit', '--project=component', '--tags-filter=!full'];
/** The places that have tests of the projects `integration` and `matrix`. */
const ON_SERVERS =
  /\.server\.test\.ts$|^test\/(app|claims|compat|costs|incidents|matrix|packages|releases|robustness)\//;

const { values, positionals } = parseArgs({
  options: { dependents: { type: 'boolean' } },
  allowPositionals: true,
});
const [since = 'HEAD'] = positionals;
const changed = listChangedOrExit();

function listChangedOrExit() {
  try {
    return listChanged(root, since);
  } catch (error) {
    console.error(`Cannot compare with "${since}". Name a commit, such as HEAD~3.`);
    console.error(String(error.stderr ?? error.message).trim());
    process.exit(2);
  }
}

function runNearTests() {
  const near = listNearTests(root, changed);
  runTool('vitest', 'run', ...UNIT_TESTS, ...near, ...GLOBAL_CHECKS);
  const onServers = near.filter((file) => ON_SERVERS.test(file));
  if (onServers.length > 0) reportSkipped(onServers.join(' '));
}

function runDependentTests() {
  runTool('vitest', 'run', ...UNIT_TESTS, `--changed=${since}`, '--passWithNoTests');
  reportSkipped(`--changed=${since} server.test`);
}

function reportSkipped(selection) {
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
