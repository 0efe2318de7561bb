import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from './commands.mjs';
import { mayNeedPrograms, SLOW_PROPERTIES } from './gate-files.mjs';

test('every file that npm test leaves to test:integration exists', () => {
  expect(SLOW_PROPERTIES.filter((file) => !existsSync(join(root, file)))).toEqual([]);
});

test.each([
  "describe.skipIf(!has('zsh'))('zsh', () => {});",
  "it.runIf(hasOpenssl)('verifies', () => {});",
  "it.runIf(process.platform === 'linux' && hasEtcd)('starts', () => {});",
  "it('runs', (context) => context.skip(!canRun));",
  "import { has } from '#test/support/programs/find.mjs';",
])('test:integration repeats a unit file that has %s', (source) => {
  expect(mayNeedPrograms(source)).toBe(true);
});

test.each([
  "it('adds', () => {});",
  "it.skipIf(process.platform === 'win32')('signals', () => {});",
])('only npm test runs a unit file that has %s', (source) => {
  expect(mayNeedPrograms(source)).toBe(false);
});
