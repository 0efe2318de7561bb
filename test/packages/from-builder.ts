import { createRequire } from 'node:module';

const fromBuilder = createRequire(
  createRequire(import.meta.url).resolve('electron-builder/package.json'),
);

/** Resolves modules as electron-builder does, wherever npm installed them. */
export const fromLib = createRequire(fromBuilder.resolve('app-builder-lib/package.json'));
