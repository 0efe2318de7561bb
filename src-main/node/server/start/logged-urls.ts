import { InternalRequest } from '#proto/raftdeck/internal.ts';
import { EntryType } from '#proto/raftdeck/raft.ts';
import type { RaftRestore } from '../../raft/types.ts';

/** A change of a member's peer URLs that is in the log at `index`. */
export interface LoggedUrls {
  index: number;
  memberId: bigint;
  peerUrls: string[];
}

/**
 * Returns the changes of peer URLs that the state on disk lacks, newest first. Each may or may not have been in effect
 * before a kill, because the commit index is not synced.
 */
export function loggedUrls(entries: RaftRestore['entries'], appliedIndex: number): LoggedUrls[] {
  const changes: LoggedUrls[] = [];
  for (const { index, type, data } of entries) {
    if (index <= appliedIndex || type !== EntryType.NORMAL || data.length === 0) continue;
    const { request } = InternalRequest.decode(data);
    if (request?.$case === 'memberUpdate') changes.unshift({ index, ...request.value });
  }
  return changes;
}
