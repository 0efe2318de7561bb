import { spawnSync } from 'node:child_process';
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { ROOT, removeDir, tempDir } from './tools.ts';

test('an unsupported Node version is reported before anything else is loaded', () => {
  const dir = tempDir();
  onTestFinished(() => removeDir(dir));
  cpSync(join(ROOT, 'bin'), join(dir, 'bin'), { recursive: true });
  const engines = { node: '>=999.5' };
  writeFileSync(join(dir, 'package.json'), JSON.stringify({ type: 'module', engines }));
  const run = spawnSync(process.execPath, [join(dir, 'bin', 'raftdeck')], { encoding: 'utf8' });
  expect(run.status).toBe(1);
  expect(run.stderr).toContain(`this is Node ${process.versions.node}, and Raftdeck needs 999.5`);
});
