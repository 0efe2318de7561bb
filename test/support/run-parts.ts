// Implements `npm run test:all -- [PART[:FILE]…]`: the tests that the gate leaves out, in the parts of parts.ts.
// It also takes prepare.ts's options --no-download and --require-programs.
import type { SpawnOptions } from 'node:child_process';
import { parseArgs } from 'node:util';
import { causeOf, spawnFile } from './commands.ts';
import { etcdVersions } from './etcd-versions.ts';
import { type FinishedPart, summarizeParts } from './part-summary.ts';
import { PARTS, SERIAL, type SelectedPart, selectParts } from './parts.ts';
import { ALL_PROGRAMS, PREPARE_OPTIONS, type PrepareFlags } from './prepare.ts';
import { combine, type Result } from './reports.ts';
import {
  buildEtcds,
  buildIfNeeded,
  check,
  finish,
  playwright,
  provide,
  type SuiteOptions,
  vitest,
} from './steps.ts';
import { surroundings } from './surroundings.ts';

interface Arguments {
  flags: PrepareFlags;
  parts: SelectedPart[];
}

const EXIT_USAGE = 2;
const USAGE = `Usage: npm run test:all -- [PART[:FILE]…] [--no-download] [--require-programs]
Parts: ${Object.keys(PARTS).join(', ')}
Without a part, all of them run. docs/development/testing.md describes them.`;

function readArguments(): Arguments {
  try {
    const options = { ...PREPARE_OPTIONS, help: { type: 'boolean', short: 'h' } } as const;
    const { values, positionals } = parseArgs({ options, allowPositionals: true });
    if (values.help) {
      console.log(USAGE);
      process.exit(0);
    }
    return { flags: values, parts: selectParts(positionals) };
  } catch (error) {
    console.error(causeOf(error));
    process.exit(EXIT_USAGE);
  }
}

/** Builds the other servers before any test starts, because a build would slow down the tests that measure latency. */
async function buildServers(flags: PrepareFlags, env: NodeJS.ProcessEnv): Promise<Result> {
  const before = etcdVersions().map(({ version }) => version);
  const kine = (options: SpawnOptions) => spawnFile('test/support/build-kine.ts', options);
  const clients = (options: SpawnOptions) => spawnFile('test/support/lease-clients.ts', options);
  const results = await Promise.all([
    buildEtcds(flags),
    flags['no-download'] ? {} : check('kine', kine),
    flags['no-download'] ? {} : check('Go and Java clients', clients),
  ]);
  const added = etcdVersions().filter(({ version }) => !before.includes(version));
  env.NEW_ETCDS = added.map(({ version }) => version).join();
  return combine(results);
}

async function runFiles(
  title: string,
  files: string[],
  workers: number,
  part: SelectedPart,
  sharedEnv: NodeJS.ProcessEnv,
): Promise<Partial<Result>> {
  if (files.length === 0) return {};
  const env = { ...sharedEnv, ...part.env, TEST_WORKERS: String(workers) };
  const options: SuiteOptions = part.repeats ? { env } : { env, tiers: ['full'] };
  const runner = files[0]?.endsWith('.spec.ts') ? playwright : vitest;
  return runner(title, files, options);
}

async function runPart(part: SelectedPart, env: NodeJS.ProcessEnv): Promise<FinishedPart> {
  const startedMs = Date.now();
  const { name, args, files, workers } = part;
  const serial = files.filter((file) => SERIAL.includes(file));
  const concurrent = files.filter((file) => !SERIAL.includes(file));
  const results = [
    await runFiles(name, concurrent, workers, part, env),
    await runFiles(`${name}, one file at a time`, serial, 1, part, env),
  ];
  return { name, args, result: combine(results), ms: Date.now() - startedMs };
}

async function runParts({ flags, parts }: Arguments): Promise<void> {
  const startedMs = Date.now();
  const env = surroundings();
  const setUp = combine([await buildIfNeeded(), await provide(ALL_PROGRAMS, flags, env)]);
  if (setUp.failed > 0) return finish(setUp);
  const servers = await buildServers(flags, env);
  const finished = [];
  for (const part of parts) finished.push(await runPart(part, env));
  const total = combine([setUp, servers, ...finished.map(({ result }) => result)]);
  finish(total, summarizeParts(finished, Date.now() - startedMs));
}

await runParts(readArguments());
