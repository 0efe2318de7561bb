import { availableParallelism } from 'node:os';
import { svelte } from '@sveltejs/vite-plugin-svelte';
import type { Plugin } from 'vite';
import { defineConfig } from 'vitest/config';
import { startsWorker, workers } from './resources/build/workers.ts';
import { WORKERS } from './test/support/full.ts';
import { LongestFirst } from './test/support/longest-first.ts';

// Nodes, clients and the runner share two cores, so there are few workers and long timeouts. Test files share a process to
// save its startup time, so a test must restore what it changes there: timers, globals and the environment.
const shared = {
  testTimeout: 60_000,
  hookTimeout: 60_000,
  expect: { poll: { timeout: 30_000 } },
  // The summary shows only a failure's message, where a truncated "[ Array(1) ]" is useless.
  chaiConfig: { truncateThreshold: 500 },
  pool: 'forks' as const,
  isolate: false,
  setupFiles: ['test/support/pending-imports.ts'],
};

/**
 * The workers keep every core busy, so collecting garbage in parallel only adds work. Node's own web storage would hide
 * happy-dom's.
 */
const inProcess = {
  ...shared,
  execArgv: ['--single-threaded-gc', '--max-semi-space-size=64', '--no-experimental-webstorage'],
};

/** Colocated tests that start etcd or a Raftdeck node. */
const SERVER_TESTS = 'src-*/**/*.server.test.ts';

/** Tests that mount Svelte components. They need Svelte's browser build, in which effects run. */
const COMPONENT_TESTS = 'src-renderer/**/*.dom.test.ts';

/** Projects that start servers form one group, which shares its workers and runs after the unit tests. */
const onServers = {
  ...shared,
  // These workers mostly wait for servers, so optimizing their code and collecting in parallel only takes CPU time from those.
  execArgv: ['--no-opt', '--single-threaded-gc', '--max-semi-space-size=32'],
  setupFiles: [...shared.setupFiles, 'test/support/app-ports.ts'],
  testTimeout: 300_000,
  hookTimeout: 300_000,
  sequence: { groupOrder: 1 },
  maxWorkers: WORKERS,
};

/** Excludes modules from the cache that would still name deleted files (`import.meta.glob`) or an outdated worker. */
const freshModules: Plugin = {
  name: 'fresh-modules',
  configureVitest: ({ defineCacheKeyGenerator: define }) => {
    define(({ sourceCode }) =>
      sourceCode.includes('import.meta.glob') || startsWorker(sourceCode) ? false : undefined);
  },
};

/** Only unit tests need Svelte, but projects share compiled modules only if their plugins are the same. */
const plugins = () => [
  svelte({ configFile: 'src-renderer/svelte.config.js' }),
  workers,
  freshModules,
];

export default defineConfig({
  test: {
    // Each worker loads most of the sources, so a worker without a core of its own only repeats that work.
    // In a project, this setting would override --maxWorkers.
    maxWorkers: Math.min(3, Math.max(2, availableParallelism())),
    sequence: { sequencer: LongestFirst },
    // The suites run one after another and share most of their sources.
    fsModuleCache: true,
    tags: [
      { name: 'integration', description: 'left to `npm run test:integration`' },
      { name: 'full', description: 'left to `npm run test:all`' },
    ],
    projects: [
      {
        plugins: plugins(),
        test: {
          ...inProcess,
          name: 'unit',
          include: [
            'src-main/**/!(*.server).test.ts',
            'src-renderer/**/!(*.server|*.dom).test.ts',
            'resources/**/*.test.ts',
            'test/support/**/*.test.ts',
            'test/sim/**/*.test.ts',
            'test/chains/*.test.ts',
            'test/costs/coverage.test.ts',
            'test/thresholds/*.test.ts',
            'test/bench/**/*.test.ts',
            'test/fuzz/**/*.test.ts',
            'test/electron/**/*.test.ts',
            'test/releases/transcripts/coverage.test.ts',
          ],
        },
      },
      {
        plugins: plugins(),
        resolve: { conditions: ['browser'] },
        test: {
          ...inProcess,
          name: 'component',
          environment: 'happy-dom',
          include: [COMPONENT_TESTS],
        },
      },
      {
        plugins: plugins(),
        test: {
          ...onServers,
          name: 'integration',
          // A project with its own `exclude` would ignore --exclude, which the gate uses.
          include: [
            'test/{compat,robustness,app,packages,claims,incidents}/**/*.test.ts',
            'test/costs/{growth,permissions,transfers}.test.ts',
            'test/releases/data.test.ts',
            'test/releases/transcripts/replay.test.ts',
            SERVER_TESTS,
          ],
        },
      },
      {
        plugins: plugins(),
        test: { ...onServers, name: 'matrix', include: ['test/matrix/**/*.test.ts'] },
      },
    ],
  },
});
