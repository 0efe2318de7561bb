import { errorMessage, isDiskFull, systemErrorCode } from '#base/errors.ts';
import { clustersMessage } from '#messages/clusters.ts';
import { keysMessage } from '#messages/keys.ts';
import { ownerHint } from '#supervisor/owner-hint.ts';
import { failure } from '../../shared/errors.ts';

/** Names the folder in the error of a full or read-only disk, which would otherwise be reported as a bug. */
export function explainWriteError(path: string, error: unknown): unknown {
  const isDenied = ['EACCES', 'EPERM', 'EROFS'].includes(systemErrorCode(error) ?? '');
  if (!isDenied && !isDiskFull(error)) return error;
  const message = clustersMessage('cannotWrite', { path, cause: errorMessage(error) });
  return failure('DataDir', message, ownerHint(path, error) ?? keysMessage('unwritableHint'));
}
