import { defineConfig } from '@playwright/test';
import config, { onHost } from './playwright.config.ts';

/** Runs the whole suite in Electron. */
export default defineConfig({ ...config, projects: onHost('electron') });
