// @module-tag integration
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { findProgram, has } from '#test/support/programs/find.ts';
import { processInfo } from './process-info.ts';

const powershell = findProgram('powershell');

it.runIf(has('ps'))('reads process information from ps on macOS', async () => {
  const own = await processInfo(process.pid, 'darwin');
  expect(own).toMatchObject({ startTime: expect.stringMatching(/ \d{4}$/), paused: false });
  expect(await processInfo(process.pid, 'darwin')).toEqual(own);
});

it.runIf(powershell)('starts PowerShell once for concurrent queries', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'raftdeck-powershell-'));
  onTestFinished(() => rm(dir, { recursive: true }));
  const script = `#!/bin/sh\necho run >> '${dir}/runs'\nexec '${powershell}' "$@"\n`;
  await writeFile(join(dir, 'powershell.exe'), script, { mode: 0o755 });
  vi.stubEnv('PATH', `${dir}${delimiter}${process.env.PATH}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  const pids = [process.pid, process.ppid, process.pid];
  const found = await Promise.all(pids.map((pid) => processInfo(pid, 'win32')));
  expect(found[0]?.startTime).toMatch(/^\d{18}$/);
  expect(found[2]).toEqual(found[0]);
  expect(found[1]).not.toEqual(found[0]);
  expect(await readFile(join(dir, 'runs'), 'utf8')).toBe('run\n');
});
