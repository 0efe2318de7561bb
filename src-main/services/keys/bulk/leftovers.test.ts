import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { holdGuard } from '#base/fs/process-guard.ts';
import { silentLogger } from '#base/logger.ts';
import { leaveKilledGuard } from '#base/testing/killed-guard.ts';
import { ScratchFolder } from '../../shared/scratch-folder.ts';
import { newFolder } from '../../testing/bulk.ts';
import { ImportStaging } from './import-staging.ts';
import { sweepLeftovers } from './leftovers.ts';
import { STAGING_FOLDER } from './staging-folder.ts';

describe.each([
  'operations/prod',
  'operations/prod/command-line/operations/list',
  'addresses/0123/operations/list',
])('the sweep of %s', (list) => {
  /** Sweeps a folder whose pid does not exist here, and returns whether it is kept. `scope` replaces that in its name. */
  async function isKept(scope?: string, prepare?: (path: string) => void): Promise<boolean> {
    const dataDir = newFolder();
    const own = new ScratchFolder(join(dataDir, list, STAGING_FOLDER)).path;
    const exited = own.replace(`scratch-${process.pid}-`, 'scratch-999999999-');
    const path = scope === undefined ? exited : exited.replace(/.{9}$/, scope);
    mkdirSync(path, { recursive: true });
    prepare?.(path);
    await sweepLeftovers(dataDir, silentLogger);
    return existsSync(path);
  }

  it('keeps the import that a running process has staged', async () => {
    const dataDir = newFolder();
    const staging = new ImportStaging(join(dataDir, list));
    onTestFinished(() => staging.dispose());
    const id = staging.open({ format: 'jsonl' });
    await staging.add(id, Buffer.from('{'));
    await sweepLeftovers(dataDir, silentLogger);
    await expect(staging.add(id, Buffer.from('}'))).resolves.toBeUndefined();
  });

  it('judges a pid only if the name shows that it is valid here', async () => {
    expect([await isKept(), await isKept('.00000000'), await isKept('')]).toEqual([
      false,
      true,
      true,
    ]);
  });

  it.runIf(process.platform === 'linux')('follows the guard of another container', async () => {
    const hold = (path: string): void => onTestFinished(holdGuard(path).dispose);
    expect(await isKept('.00000000', hold)).toBe(true);
    expect(await isKept('.00000000', leaveKilledGuard)).toBe(false);
  });
});
