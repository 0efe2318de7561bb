import { idToHex } from '#base/bytes.ts';
import type { Backend } from '../api/backend.ts';
import { maxOpenFiles } from './process-metrics.ts';

/**
 * Returns the body of /debug/vars, with etcd's names. It omits `cmdline`, because the route needs no login and
 * --database-url may hold a password.
 */
export function debugVars(backend: Backend): Record<string, unknown> {
  const { heapUsed, heapTotal, rss } = process.memoryUsage();
  return {
    file_descriptor_limit: maxOpenFiles() ?? 0,
    memstats: { Alloc: heapUsed, HeapAlloc: heapUsed, HeapSys: heapTotal, Sys: rss },
    'raft.status': raftStatus(backend),
  };
}

function raftStatus(backend: Backend): Record<string, unknown> | null {
  const status = backend.raftStatus?.();
  if (status === undefined) return null;
  const { id, term, vote, commit, leader, role, applied } = status;
  const progress = status.progress.map(({ id, match, next, state }) => [
    idToHex(id),
    { match, next, state: stateName(state) },
  ]);
  return {
    id: idToHex(id),
    term,
    vote: idToHex(vote),
    commit,
    lead: idToHex(leader),
    raftState: stateName(role),
    applied,
    progress: Object.fromEntries(progress),
  };
}

/** Returns "StateLeader" for "leader". */
function stateName(state: string): string {
  return `State${state.charAt(0).toUpperCase()}${state.slice(1)}`;
}
