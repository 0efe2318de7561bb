import { svelte } from '@sveltejs/vite-plugin-svelte';
import type { Plugin } from 'vite';
import { defineConfig } from 'vitest/config';
import { inFull } from './test/support/full.ts';
import { LongestFirst } from './test/support/longest-first.ts';

// Two cores carry the nodes, the clients and the runner: few workers, generous time-outs. One process after the other would
// spend much of its time on starting, so a test puts back what it changes of the process: timers, globals, environment.
const shared = {
  testTimeout: 60_000,
  hookTimeout: 60_000,
  expect: { poll: { timeout: 30_000 } },
  // The summary of a run has only the message of a failure, in which "[ Array(1) ]" tells nothing.
  chaiConfig: { truncateThreshold: 500 },
  pool: 'forks' as const,
  isolate: false,
};

/** Tests beside their sources that start an etcd or a node of ours: they mostly wait. */
const SERVER_TESTS = 'src-*/**/*.server.test.ts';

/** Those that start servers run together, after all others: projects of one group share their workers. */
const onServers = {
  ...shared,
  setupFiles: ['test/support/app-ports.ts'],
  testTimeout: 300_000,
  hookTimeout: 300_000,
  sequence: { groupOrder: 1 },
  // They wait for leases, elections and time-outs half of the time. Ports are kept apart for no more than four.
  maxWorkers: 4,
};

/** A list of files is made when it is compiled, and would still name those that are gone. */
const freshLists: Plugin = {
  name: 'fresh-lists',
  configureVitest: ({ experimental_defineCacheKeyGenerator: define }) => {
    define(({ sourceCode }) => (sourceCode.includes('import.meta.glob') ? false : undefined));
  },
};

/** Only unit tests need it, but what is compiled with other plugins is compiled anew. */
const plugins = () => [svelte({ configFile: 'src-renderer/svelte.config.js' }), freshLists];

export default defineConfig({
  test: {
    sequence: { sequencer: LongestFirst },
    // The suites come one after the other, and have most of the sources in common.
    experimental: { fsModuleCache: true },
    tags: inFull.tags.map((name) => ({ name, description: 'left to `npm run test:all`' })),
    projects: [
      {
        plugins: plugins(),
        test: {
          ...shared,
          name: 'unit',
          exclude: [SERVER_TESTS],
          include: [
            '{src-main,resources}/**/*.test.ts',
            'src-renderer/**/*.test.ts',
            'test/support/**/*.test.ts',
            'test/sim/**/*.test.ts',
            'test/fuzz/**/*.test.ts',
            'test/bench/**/*.test.ts',
            'test/electron/**/*.test.ts',
            'test/releases/promises.test.ts',
          ],
          maxWorkers: 3,
        },
      },
      {
        plugins: plugins(),
        test: {
          ...onServers,
          name: 'integration',
          include: [
            'test/{compat,robustness,app,packages}/**/*.test.ts',
            'test/releases/data.test.ts',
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
