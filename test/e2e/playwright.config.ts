import { defineConfig } from '@playwright/test';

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

// Three files at a time: each waits for its nodes, its host and its page half of the time.
export default defineConfig({
  testDir: '.',
  testMatch: '*.spec.ts',
  outputDir: '../../test-output/e2e',
  globalSetup: './hosts.ts',
  workers: 3,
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
