import { defineConfig } from '@playwright/test';
import { WORKERS } from '../support/full.ts';

/** The load tests run after all others, so that they have the machine to themselves. */
const LOADS = ['watch-load.spec.ts', 'keys-load.spec.ts', 'live-load.spec.ts'];
/** Tests of features that only the Electron window has. */
const WINDOW = 'window.spec.ts';

/** Returns the projects that run the shared specs on one host. */
export function onHost(host: 'browser' | 'electron') {
  const isBrowser = host === 'browser';
  return [
    { name: host, testIgnore: [...LOADS, ...(isBrowser ? [WINDOW] : [])] },
    { name: `${host}-load`, testMatch: LOADS, dependencies: [host] },
  ];
}

export default defineConfig({
  testDir: '.',
  testMatch: '*.spec.ts',
  outputDir: '../../test-output/e2e',
  globalSetup: './hosts.ts',
  // A test waits for its nodes, host or page about half of the time.
  workers: WORKERS,
  fullyParallel: false,
  retries: 0,
  // The longest tests take half a minute, and several times that on a busy machine.
  timeout: 240_000,
  expect: { timeout: 20_000 },
  forbidOnly: true,
  reporter: 'list',
  projects: [
    // electron.config.ts runs the other specs in Electron too. These share one window, so they need one worker. They
    // start first, or they would run alone at the end.
    { name: 'electron', testMatch: [WINDOW, 'guard.spec.ts'], workers: 1 },
    ...onHost('browser'),
  ],
});
