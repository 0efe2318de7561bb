import { defineConfig } from '@playwright/test';
import { programPath } from '../support/programs/find.ts';

export default defineConfig({
  testDir: '.',
  outputDir: '../../test-output/windows',
  workers: 1,
  timeout: 240_000,
  expect: { timeout: 60_000 },
  forbidOnly: true,
  reporter: 'list',
  use: {
    actionTimeout: 60_000,
    screenshot: 'only-on-failure',
    launchOptions: { executablePath: programPath('chromium') },
    contextOptions: { reducedMotion: 'reduce' },
  },
});
