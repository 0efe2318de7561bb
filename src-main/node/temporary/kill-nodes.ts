/** Kills the supervised nodes of an owner that has died. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { killTree, startedWith } from '#base/fs/process-stat.ts';
import { removeSocketOfKilledNode } from '#base/node-control.ts';
import { GUARDED_VARIABLE } from '#base/temporary-node.ts';

export function killNodes(folder: string, pids: readonly number[]): void {
  // The environment is read as latin1.
  const variable = Buffer.from(`${GUARDED_VARIABLE}=${folder}`).toString('latin1');
  new Set([...pids, ...startedWith(variable)]).forEach(killTree);
  try {
    for (const entry of readdirSync(folder, { recursive: true, withFileTypes: true })) {
      if (entry.isDirectory()) removeSocketOfKilledNode(join(entry.parentPath, entry.name));
    }
  } catch {
    // The folder was never created, or has been deleted.
  }
}
