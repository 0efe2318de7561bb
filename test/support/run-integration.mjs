// Implements `npm run test:integration`: the gate's slow property tests, and its tests that need servers, a browser or
// other programs, which it downloads. It takes prepare.mjs's options --no-download and --require-programs. Any other
// arguments go to Vitest, which then runs both tiers of the tests with servers that they select.
import './needs-node.mjs';
import { once } from 'node:events';
import { spawnTool } from './commands.mjs';
import { BUILT_VERSIONS } from './etcd-versions.mjs';
import { findFilesWithPrograms, SLOW_PROPERTIES, SMOKE } from './gate-files.mjs';
import { GATE_PROGRAMS, PREPARE_OPTIONS } from './prepare.mjs';
import { combine } from './reports.mjs';
import { excludeSecondTier } from './second-tier-files.mjs';
import { buildEtcds, buildIfNeeded, finish, playwright, provide, vitest } from './steps.mjs';
import { surroundings } from './surroundings.mjs';

const args = process.argv.slice(2);
const ownOptions = Object.keys(PREPARE_OPTIONS).map((name) => `--${name}`);
const flags = Object.fromEntries(ownOptions.map((name) => [name.slice(2), args.includes(name)]));
const vitestArgs = args.filter((arg) => !ownOptions.includes(arg));
// The gate keeps its files in memory. The second tier uses the real disk.
const env = surroundings({ inMemory: vitestArgs.length === 0 });
const tier = { tags: '!full', env };

async function runSelected() {
  if ((await newestEtcd).failed > 0) return finish(await newestEtcd);
  const options = { stdio: 'inherit', env: { ...process.env, ...env } };
  const child = spawnTool(['vitest', 'run', '--project=integration', ...vitestArgs], options);
  const [status] = await once(child, 'exit');
  process.exit(status ?? 1);
}

async function runGate() {
  const files = [...SLOW_PROPERTIES, ...findFilesWithPrograms()];
  const units = ['--project=unit', '--project=component', ...files];
  const servers = ['--project=integration', '--project=matrix', `--exclude=${SMOKE.servers}`];
  const excluded = excludeSecondTier();
  return combine([
    await vitest('remaining unit tests', [...units, ...excluded], tier),
    await newestEtcd,
    await vitest('server tests', [...servers, ...excluded], tier),
    await playwright('browser tests', [], tier),
  ]);
}

// Some tests compare with the newest etcd. It takes minutes to build, so they are otherwise skipped.
const newestEtcd = flags['require-programs'] ? buildEtcds(flags, BUILT_VERSIONS.at(-1)) : {};
const setUp = combine(await Promise.all([buildIfNeeded(), provide(GATE_PROGRAMS, flags, env)]));
if (setUp.failed > 0) finish(combine([setUp, await newestEtcd]));
else if (vitestArgs.length > 0) await runSelected();
else finish(combine([setUp, await runGate()]), 'To run the long tests: npm run test:all\n');
