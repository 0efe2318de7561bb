// The parts of `npm run test:all`: the files of each, and how many of them run concurrently.
import { readdirSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { root } from './commands.mjs';
import { findSecondTierFiles } from './second-tier-files.mjs';

/** parts.d.mts describes the fields. */
export const PARTS = {
  browser: { paths: /^test\/e2e\//, workers: 3 },
  database: {
    paths: /^src-main\/(node|services)\/database\/|^test\/(app|robustness)\/database-/,
    workers: 4,
  },
  commands: {
    paths: /^src-main\/hosts\/.*\.server\.test|^test\/(app|packages|releases)\//,
    workers: 4,
  },
  services: { paths: /\.server\.test\.ts$/, workers: 5 },
  costs: { paths: /^test\/costs\//, workers: 1 },
  compat: { paths: /^test\/(compat|claims)\//, workers: 5 },
  matrix: { paths: /^test\/matrix\//, workers: 5 },
  repairs: { paths: /^test\/incidents\/(plans\/|startup\/|repair-)/, workers: 5 },
  incidents: { paths: /^test\/incidents\//, workers: 5 },
  robustness: { paths: /^test\/robustness\//, workers: 4 },
  unit: { paths: /\.test\.ts$/, workers: 3 },
  kills: {
    repeats: [
      'src-main/services/app/app-local.server.test.ts',
      'src-main/services/clusters/cluster-security.server.test.ts',
      'src-main/services/members/member-admin.server.test.ts',
      'test/app/clusters.test.ts',
    ],
    env: {
      TEST_APP_ENGINE: 'raftdeck',
      NODE_OPTIONS: `--import=${new URL('./stop-is-kill.mjs', import.meta.url)}`,
    },
    workers: 4,
  },
};

/** Files that measure latency, disks or load. They run one at a time, after the other files of their part. */
export const SERIAL = [
  'src-main/services/history/long-history.server.test.ts',
  'src-main/services/session/request-outcome.server.test.ts',
  'src-main/services/storage/writes/write-sampler.server.test.ts',
  'test/e2e/keys/keys-load.spec.ts',
  'test/e2e/keys/live-load.spec.ts',
  'test/e2e/watch-load.spec.ts',
  'test/incidents/false-alarms.test.ts',
  'test/incidents/fault-lab-latency.test.ts',
  'test/incidents/latency.test.ts',
  'test/incidents/load.test.ts',
  'test/incidents/plans/latency.test.ts',
  'test/robustness/interruptions.test.ts',
  'test/robustness/lease-stalls.test.ts',
];

/** Returns the test files that may have second-tier tests. */
export function testFiles() {
  const specs = readdirSync(join(root, 'test', 'e2e'), { recursive: true })
    .filter((name) => name.endsWith('.spec.ts'))
    .map((name) => join('test', 'e2e', name));
  const tests = findSecondTierFiles().map(({ file }) => file);
  return [...tests, ...specs].map((file) => file.replaceAll('\\', '/'));
}

const partOf = (file) => Object.keys(PARTS).find((name) => PARTS[name].paths?.test(file));

/**
 * Returns the parts to run, each with its `files` and the `args` that name it. An argument is `PART` or `PART:FILE`, and no argument selects all
 * parts. Throws if a part or file does not exist.
 */
export function selectParts(args, allFiles = testFiles()) {
  const names = Object.keys(PARTS);
  const selected = new Map();
  for (const arg of args.length > 0 ? args : names) {
    const [name, path] = arg.split(/:(.*)/);
    const file = path && relative(root, resolve(root, path)).replaceAll('\\', '/');
    if (!names.includes(name)) {
      throw new Error(`There is no part "${name}". Choose from ${names.join(', ')}.`);
    }
    const files = PARTS[name].repeats ?? allFiles.filter((one) => partOf(one) === name);
    if (file !== undefined && !files.includes(file)) {
      const hint = allFiles.includes(file)
        ? `Use ${partOf(file)}:${file}.`
        : 'Give the path of a file with second-tier tests, from the root of the project.';
      throw new Error(`The part ${name} has no file "${file}". ${hint}`);
    }
    const part = selected.get(name) ?? { name, ...PARTS[name], args: [], files: [] };
    part.args.push(arg);
    part.files = [...new Set([...part.files, ...(file ? [file] : files)])];
    selected.set(name, part);
  }
  return [...selected.values()];
}
