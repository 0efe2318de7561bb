/** Parses a member's /debug/vars. The leader's has the progress of all members, even of those that are not routable. */
import { z } from 'zod';
import type { Replication } from '../rules/observations.ts';

const debugVars = z.object({
  cmdline: z.array(z.string()).optional(),
  'raft.status': z
    .object({
      commit: z.number(),
      progress: z.record(z.string(), z.object({ match: z.number() })),
    })
    .nullish(),
});

const RETENTION = /(?:^| )--?auto-compaction-retention[= ](?!0[a-z]?(?: |$))/;

export interface DebugVars {
  /** null unless the member is the leader. */
  replication: Omit<Replication, 'atMs'> | null;
  /** False also if a variable or a configuration file sets it. */
  hasAutoCompaction: boolean;
}

/** Throws if the text is not etcd's. */
export function parseDebugVars(text: string): DebugVars {
  const { cmdline = [], 'raft.status': status } = debugVars.parse(JSON.parse(text));
  const matches = Object.entries(status?.progress ?? {}).map(([id, { match }]) => [id, match]);
  const replication =
    status && matches.length > 0
      ? { commitIndex: status.commit, matchIndexes: Object.fromEntries(matches) }
      : null;
  return { replication, hasAutoCompaction: RETENTION.test(cmdline.join(' ')) };
}
