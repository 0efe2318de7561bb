import { linkSync, readdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { holdGuard } from '../fs/process-guard.ts';

/** Leaves in `dir` the guard of a killed process: a socket on which nothing listens. */
export function leaveKilledGuard(dir: string, name = 'alive'): void {
  const guard = holdGuard(dir, name);
  const socket = readdirSync(dir).find((one) => one.startsWith(`${name}.`)) ?? '';
  linkSync(join(dir, socket), join(dir, 'kept'));
  guard.dispose();
  renameSync(join(dir, 'kept'), join(dir, socket));
}
