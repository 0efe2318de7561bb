// The parts of `npm run test:all`: the files of each, and how many of them run concurrently.
import { globSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import { root } from './commands.ts';

export interface Part {
  /** The number of files that run concurrently. It is highest where the tests mostly wait. */
  workers: number;
  /** Selects the part's files. A file belongs to the first part that matches it. */
  paths?: RegExp;
  /** Files of other parts, all of whose tests run again in the environment `env`. */
  repeats?: string[];
  env?: Record<string, string>;
}

export interface SelectedPart extends Part {
  name: string;
  /** The arguments that selected the part's files. */
  args: string[];
  files: string[];
}

export const PARTS: Record<string, Part> = {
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
export const SERIAL: readonly string[] = [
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

/** Returns the files of Vitest and Playwright, by their paths from the project's root. */
export function testFiles(): string[] {
  const patterns = ['{src-main,src-renderer,resources,test}/**/*.test.ts', 'test/e2e/**/*.spec.ts'];
  return globSync(patterns, { cwd: root }).map((file) => file.replaceAll('\\', '/'));
}

const partOf = (file: string) => Object.keys(PARTS).find((name) => PARTS[name]?.paths?.test(file));

/**
 * Returns the parts to run, each with its `files` and the `args` that name it. An argument is `PART` or `PART:FILE`, and no argument selects all
 * parts. Throws if a part or file does not exist.
 */
export function selectParts(args: string[], allFiles = testFiles()): SelectedPart[] {
  const names = Object.keys(PARTS);
  const selected = new Map<string, SelectedPart>();
  for (const arg of args.length > 0 ? args : names) {
    const [name = '', path] = arg.split(/:(.*)/);
    const file = path && relative(root, resolve(root, path)).replaceAll('\\', '/');
    const declared = names.includes(name) ? PARTS[name] : undefined;
    if (declared === undefined) {
      throw new Error(`There is no part "${name}". Choose from ${names.join(', ')}.`);
    }
    const files = declared.repeats ?? allFiles.filter((one) => partOf(one) === name);
    if (file !== undefined && !files.includes(file)) {
      const hint = allFiles.includes(file)
        ? `Use ${partOf(file)}:${file}.`
        : 'Give the path of a test file, from the root of the project.';
      throw new Error(`The part ${name} has no file "${file}". ${hint}`);
    }
    const part = selected.get(name) ?? { name, ...declared, args: [], files: [] };
    part.args.push(arg);
    part.files = [...new Set([...part.files, ...(file ? [file] : files)])];
    selected.set(name, part);
  }
  return [...selected.values()];
}
