import { defineConfig } from '@playwright/test';
import { isSecondTier } from '../support/full.ts';

/** What measures the page has the machine to itself: it runs when all others are through. */
const LOADS = ['watch-load.spec.ts', 'keys-load.spec.ts'];
/** What only Electron's window has. */
const WINDOW = 'window.spec.ts';

/** Written once, run per host. */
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
  workers: isSecondTier ? 1 : 3,
  fullyParallel: false,
  retries: 0,
  // The longest take half a minute; a busy machine may need several times that.
  timeout: 240_000,
  expect: { timeout: 20_000 },
  forbidOnly: true,
  reporter: 'list',
  projects: [
    // electron.config.ts runs all others there, too. One worker: they share one window. First, or it would run alone at the end.
    { name: 'electron', testMatch: [WINDOW, 'guard.spec.ts'], workers: 1 },
    ...onHost('browser'),
  ],
});
