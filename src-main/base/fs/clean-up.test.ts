import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { captureWarnings } from '../testing/undeletable.ts';
import { makeUnreadable } from '../testing/unreadable.ts';
import { cleanUpSync } from './clean-up.ts';

it('cleanUpSync warns instead of throwing, so that later exit handlers still run', () => {
  const warnings = captureWarnings();
  const dir = mkdtempSync(join(tmpdir(), 'raftdeck-clean-up-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  makeUnreadable(join(dir, 'folder'));
  const file = join(dir, 'folder', 'file');
  cleanUpSync(file);
  expect(warnings()).toContain(`cannot clean up ${file}`);
});
