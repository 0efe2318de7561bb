/** Compares the logs that the members reported. */
import { termAt } from '#common/raft-log.ts';
import type { EntryActionName, LogEntryView, LogsView } from '#contract/raft/raft.ts';
import { EntryAction, type LogEntry, type LogTail } from '#proto/raftdeck/inspect.ts';

export interface ReportedLog {
  node: string;
  tail: Omit<LogTail, 'events'>;
  staleSinceMs: number | null;
}

const ACTIONS: Readonly<Record<EntryAction, EntryActionName>> = {
  [EntryAction.OTHER]: 'other',
  [EntryAction.START_TERM]: 'startTerm',
  [EntryAction.PUT]: 'put',
  [EntryAction.DELETE]: 'delete',
  [EntryAction.DELETE_RANGE]: 'deleteRange',
  [EntryAction.TRANSACTION]: 'transaction',
  [EntryAction.COMPACT_HISTORY]: 'compact',
  [EntryAction.GRANT_LEASE]: 'grantLease',
  [EntryAction.REVOKE_LEASE]: 'revokeLease',
  [EntryAction.CHECKPOINT_LEASES]: 'checkpointLeases',
  [EntryAction.CHANGE_ALARM]: 'changeAlarm',
  [EntryAction.PUBLISH_MEMBER]: 'publishMember',
  [EntryAction.SET_VERSION]: 'setVersion',
  [EntryAction.CHANGE_MEMBERS]: 'changeMembers',
  [EntryAction.CHANGE_ACCESS]: 'changeAccess',
  [EntryAction.LOG_IN]: 'logIn',
};

export function logsOf(reported: readonly ReportedLog[], leader: string | null): LogsView {
  const leading = reported.find(
    ({ node, staleSinceMs }) => node === leader && staleSinceMs === null,
  );
  const entries = new Map<string, LogEntry>();
  for (const { tail } of reported) {
    for (const entry of tail.entries) entries.set(`${entry.index} ${entry.term}`, entry);
  }
  return {
    nodes: reported.map(({ node, tail, staleSinceMs }) => ({
      node,
      terms: tail.terms,
      lastIndex: tail.lastIndex,
      commit: tail.commit,
      conflictIndex: leading === undefined ? null : conflictIndexOf(tail, leading.tail),
      staleSinceMs,
    })),
    entries: [...entries.values()].map(entryOf),
  };
}

/**
 * Returns the first uncommitted index at which a log differs from the leader's. A log that ends in the leader's term
 * or a later one has no conflict, even if it was read later and is longer.
 */
function conflictIndexOf(log: ReportedLog['tail'], leader: ReportedLog['tail']): number | null {
  const leaderTerm = termAt(leader, leader.lastIndex);
  const lastTerm = termAt(log, log.lastIndex);
  if (leaderTerm === null || lastTerm === null || lastTerm >= leaderTerm) return null;
  // Two logs can begin to differ only where one of them starts a term.
  const starts = [...log.terms, ...leader.terms].map(({ index }) => index);
  const conflicts = [log.commit + 1, ...starts].filter((index) => {
    const [own, leaders] = [termAt(log, index), termAt(leader, index)];
    return index > log.commit && own !== null && leaders !== null && own !== leaders;
  });
  return conflicts.length === 0 ? null : Math.min(...conflicts);
}

function entryOf({ index, term, action, key, isKeyCut }: LogEntry): LogEntryView {
  return {
    index,
    term,
    // A newer node may report an action that this release does not know.
    action: ACTIONS[action] ?? 'other',
    key: key.length === 0 ? null : new Uint8Array(key),
    isKeyCut,
  };
}
