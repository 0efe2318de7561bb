import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { pidNamespace } from '#base/fs/process-stat.ts';
import { tempDir } from '#supervisor/testing/fixtures.ts';
import { sweepAbandoned } from './sweep.ts';

it('deletes a folder only if its owner is known to have exited', async () => {
  const parent = await tempDir();
  const exited = { pid: spawnSync(process.execPath, ['-v']).pid, pidNamespace: pidNamespace() };
  const records = {
    'raftdeck-run-abandoned': exited,
    'raftdeck-run-in-a-container': { ...exited, pidNamespace: 'pid:[1]' },
    'raftdeck-run-running': { ...exited, pid: process.pid },
    'raftdeck-run-starting': null,
    unrelated: exited,
  };
  for (const [name, record] of Object.entries(records)) {
    mkdirSync(join(parent, name));
    if (record) writeFileSync(join(parent, name, 'cluster.json'), JSON.stringify(record));
  }
  await sweepAbandoned(parent);
  expect(readdirSync(parent).sort()).toEqual(Object.keys(records).slice(1));
});

it('on Windows deletes a folder only if the pid in its name has exited', async () => {
  const parent = await tempDir();
  const { pid } = spawnSync(process.execPath, ['-v']);
  const kept = ['raftdeck-run-12345678-abcd-4abc', `raftdeck-run-${process.pid}-0123abcd-abcd`];
  for (const name of [...kept, `raftdeck-run-${pid}-0123abcd-abcd`]) mkdirSync(join(parent, name));
  const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('win32');
  onTestFinished(() => platform.mockRestore());
  await sweepAbandoned(parent);
  expect(readdirSync(parent).sort()).toEqual(kept.sort());
});
