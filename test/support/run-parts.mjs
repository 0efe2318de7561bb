// Implements `npm run test:all -- [PART[:FILE]…]`: the tests that the gate leaves out, in the parts of parts.mjs.
// It also takes prepare.mjs's options --no-download and --require-programs.
import './needs-node.mjs';
import { parseArgs } from 'node:util';
import { spawnFile } from './commands.mjs';
import { etcdVersions } from './etcd-versions.mjs';
import { summarizeParts } from './part-summary.mjs';
import { PARTS, SERIAL, selectParts } from './parts.mjs';
import { ALL_PROGRAMS, PREPARE_OPTIONS } from './prepare.mjs';
import { combine } from './reports.mjs';
import { buildEtcds, buildIfNeeded, check, finish, playwright, provide, vitest } from './steps.mjs';
import { surroundings } from './surroundings.mjs';

const EXIT_USAGE = 2;
const USAGE = `Usage: npm run test:all -- [PART[:FILE]…] [--no-download] [--require-programs]
Parts: ${Object.keys(PARTS).join(', ')}
Without a part, all of them run. docs/development/testing.md describes them.`;

function readArguments() {
  try {
    const options = { ...PREPARE_OPTIONS, help: { type: 'boolean', short: 'h' } };
    const { values, positionals } = parseArgs({ options, allowPositionals: true });
    if (values.help) {
      console.log(USAGE);
      process.exit(0);
    }
    return { flags: values, parts: selectParts(positionals) };
  } catch (error) {
    console.error(error.message);
    process.exit(EXIT_USAGE);
  }
}

/** Builds the other servers before any test starts, because a build would slow down the tests that measure latency. */
async function buildServers(flags, env) {
  const before = etcdVersions().map(({ version }) => version);
  const kine = (options) => spawnFile('test/support/build-kine.mjs', options);
  const clients = (options) => spawnFile('test/support/lease-clients.mjs', options);
  const results = await Promise.all([
    buildEtcds(flags),
    flags['no-download'] ? {} : check('kine', kine),
    flags['no-download'] ? {} : check('Go and Java clients', clients),
  ]);
  const added = etcdVersions().filter(({ version }) => !before.includes(version));
  env.NEW_ETCDS = added.map(({ version }) => version).join();
  return combine(results);
}

function runFiles(title, files, workers, part, sharedEnv) {
  if (files.length === 0) return {};
  const env = { ...sharedEnv, ...part.env, TEST_WORKERS: String(workers) };
  const options = { env, tags: part.repeats ? undefined : 'full' };
  const runner = files[0].endsWith('.spec.ts') ? playwright : vitest;
  return runner(title, files, options);
}

async function runPart(part, env) {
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

async function runParts({ flags, parts }) {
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
