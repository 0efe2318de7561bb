import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { pidNamespace } from '../../base/fs/process-stat.ts';
import { tempDir } from '../../supervisor/testing/fixtures.ts';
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
