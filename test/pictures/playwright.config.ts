import { defineConfig } from '@playwright/test';

export default defineConfig({
  testDir: '.',
  testMatch: '*pictures.ts',
  outputDir: '../../test-output/pictures',
  workers: 1,
  timeout: 180_000,
  expect: { timeout: 20_000 },
  reporter: 'list',
  // The fixtures choose the host by the project's name.
  projects: [{ name: 'browser' }],
});
