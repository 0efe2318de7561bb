import { CodedError } from '#base/errors.ts';
import { Message, type Text } from '#base/message.ts';
import { clustersMessage } from '#messages/clusters.ts';
import { remoteMessage } from '#messages/remote.ts';

/** Hints that blame the quorum or the node. */
const RAFT_HINTS = (['noLeaderHint', 'serverTimeoutHint', 'timeoutHint'] as const).map((key) =>
  remoteMessage(key),
);

/**
 * Nodes on a database report an unreachable database with etcd's errors about leaders and quorums, so this rewords
 * those. The code, and any statement about the outcome of a write, stay unchanged.
 */
export function asDatabaseError(error: unknown): unknown {
  if (!(error instanceof CodedError)) return error;
  const { code, text, hintText } = error;
  if (code !== 'NoLeader' && code !== 'Timeout') return error;
  const isNoLeader = isSame(text, remoteMessage('noLeader'));
  const isRaftHint = RAFT_HINTS.some((hint) => isSame(hintText, hint));
  return new CodedError(code, isNoLeader ? clustersMessage('databaseUnreachable') : text, {
    hint: isRaftHint ? clustersMessage('databaseUnreachableHint') : hintText,
  });
}

function isSame(text: Text | undefined, { ref }: Message): boolean {
  return text instanceof Message && text.ref.id === ref.id;
}
