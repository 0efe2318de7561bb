/** Explains a permission error that follows from running Raftdeck as root, or as another user, in one's own data folder. */
import { existsSync, type Stats, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { systemErrorCode } from '#base/errors.ts';
import type { Text } from '#base/message.ts';
import { orElse } from '#base/or-else.ts';
import { posixWord } from '#common/shell/posix.ts';
import { supervisorMessage } from '#messages/supervisor.ts';
import { MARKER_FILE } from './layout.ts';

/** Returns undefined unless `error` denies access to another user's file in a data folder that this user owns. */
export function ownerHint(path: string, error: unknown): Text | undefined {
  const uid = process.getuid?.();
  if (uid === undefined || systemErrorCode(error) !== 'EACCES') return undefined;
  let foreign: { path: string; uid: number } | undefined;
  for (let dir = resolve(path); dir !== dirname(dir); dir = dirname(dir)) {
    const owner: number = statOrUndefined(dir)?.uid ?? uid;
    if (owner !== uid) foreign = { path: dir, uid: owner };
    if (!existsSync(join(dir, MARKER_FILE))) continue;
    if (foreign === undefined || owner !== uid) return undefined;
    return supervisorMessage('otherOwnerHint', {
      path: foreign.path,
      owner: foreign.uid === 0 ? 'root' : `uid ${foreign.uid}`,
      command: `chown -R ${uid} ${posixWord(`${dir}/`)}`,
    });
  }
  return undefined;
}

function statOrUndefined(path: string): Stats | undefined {
  return orElse(() => statSync(path), undefined);
}
