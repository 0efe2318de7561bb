// Implements `npm run test:integration`: the gate's tests that `npm test` leaves out. It downloads the programs that they
// need, and takes prepare.ts's options --no-download and --require-programs. Any other arguments go to Vitest, which then
// runs the tests with servers that they select, including the long ones.
import { once } from 'node:events';
import { spawnTool } from './commands.ts';
import { BUILT_VERSIONS } from './etcd-versions.ts';
import { GATE_PROGRAMS, PREPARE_OPTIONS } from './prepare.ts';
import { combine, type Result } from './reports.ts';
import { buildEtcds, buildIfNeeded, finish, playwright, provide, vitest } from './steps.ts';
import { surroundings } from './surroundings.ts';
import { GATE, SMOKE } from './tiers.ts';

const args = process.argv.slice(2);
const ownOptions = Object.keys(PREPARE_OPTIONS).map((name) => `--${name}`);
const flags = Object.fromEntries(ownOptions.map((name) => [name.slice(2), args.includes(name)]));
const vitestArgs = args.filter((arg) => !ownOptions.includes(arg));
// The gate keeps its files in memory. The long tests use the real disk.
const env = surroundings({ inMemory: vitestArgs.length === 0 });
const gate = { tiers: GATE, env };

async function runSelected(): Promise<void> {
  if ((await newestEtcd).failed > 0) return finish(await newestEtcd);
  const options = { stdio: 'inherit', env: { ...process.env, ...env } } as const;
  const child = spawnTool(['vitest', 'run', '--project=integration', ...vitestArgs], options);
  const [status] = await once(child, 'exit');
  process.exit(status ?? 1);
}

async function runGate(): Promise<Result> {
  const servers = ['--project=integration', '--project=matrix', `--exclude=${SMOKE.servers}`];
  return combine([
    await vitest('remaining unit tests', ['--project=unit'], { tiers: ['integration'], env }),
    await vitest('component tests', ['--project=component'], gate),
    await newestEtcd,
    await vitest('server tests', servers, gate),
    await playwright('browser tests', [], gate),
  ]);
}

// Some tests compare with the newest etcd. It takes minutes to build, so they are otherwise skipped.
const newestEtcd = flags['require-programs']
  ? buildEtcds(flags, ...BUILT_VERSIONS.slice(-1))
  : combine([]);
const setUp = combine(await Promise.all([buildIfNeeded(), provide(GATE_PROGRAMS, flags, env)]));
if (setUp.failed > 0) finish(combine([setUp, await newestEtcd]));
else if (vitestArgs.length > 0) await runSelected();
else finish(combine([setUp, await runGate()]), 'To run the long tests: npm run test:all\n');
