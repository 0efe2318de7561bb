/** Parses a member's /debug/vars. The leader's has the progress of all members, even of those that are not routable. */
import { z } from 'zod';
import { detectDeployment } from '#common/diagnosis/deployments.ts';
import { UPGRADES } from '#remote/etcd-facts.ts';
import type { MemberFlags, Replication } from '../rules/observations.ts';

const debugVars = z.object({
  cmdline: z.array(z.string()).optional(),
  'raft.status': z
    .object({
      id: z.string().optional(),
      commit: z.number(),
      progress: z.record(z.string(), z.object({ match: z.number() })),
    })
    .nullish(),
});

const REMOVED_FLAGS = Object.values(UPGRADES).flatMap(({ removedFlags }) =>
  Object.keys(removedFlags),
);
const NO_RETENTION = /^0[a-z]?$/;
/** Go accepts these values for a flag that is on. */
const TRUE = /^(?:1|t|true)$/i;

export interface DebugVars {
  /** null unless the member is the leader. */
  replication: Omit<Replication, 'atMs'> | null;
  /** null if the server omits its command line, as Raftdeck's node does. */
  flags: MemberFlags | null;
}

/** Throws if the text is not etcd's, or if a load balancer has sent the request to another member than `memberId`. */
export function parseDebugVars(text: string, memberId: string | null = null): DebugVars {
  const { cmdline, 'raft.status': status } = debugVars.parse(JSON.parse(text));
  if (memberId !== null && status?.id !== undefined && status.id !== memberId) {
    throw new Error(`member ${status.id} responded instead of ${memberId}`);
  }
  const matches = Object.entries(status?.progress ?? {}).map(([id, { match }]) => [id, match]);
  const replication =
    status && matches.length > 0
      ? { commitIndex: status.commit, matchIndexes: Object.fromEntries(matches) }
      : null;
  return { replication, flags: cmdline === undefined ? null : parseFlags(cmdline) };
}

function parseFlags(cmdline: readonly string[]): MemberFlags {
  const given = new Map<string, string>();
  for (const [i, word] of cmdline.entries()) {
    const [, name, value] = /^--?([\w-]+)(?:=(.*))?$/s.exec(word) ?? [];
    if (name === undefined) continue;
    // A switch never takes the next word as its value.
    given.set(name, value ?? (name === 'force-new-cluster' ? 'true' : (cmdline[i + 1] ?? '')));
  }
  const isEtcd = /etcd[^/\\]*$/.test(cmdline[0] ?? '');
  const removedFlags = REMOVED_FLAGS.filter((flag) => {
    const [name = '', value] = flag.split('=');
    return value === undefined ? given.has(name) : given.get(name) === value;
  });
  // With a configuration file, etcd still parses the other flags, but ignores them.
  if (given.get('config-file')) given.clear();
  const urlsOf = (name: string) => given.get(name)?.match(/[^,\s]+/g) ?? [];
  return {
    isConfigured: given.has('advertise-client-urls'),
    isForced: TRUE.test(given.get('force-new-cluster') ?? ''),
    hasAutoCompaction: !NO_RETENTION.test(given.get('auto-compaction-retention') || '0'),
    advertisedPeerUrls: urlsOf('initial-advertise-peer-urls'),
    listenPeerUrls: urlsOf('listen-peer-urls'),
    ...(given.get('peer-client-cert-file') && { hasPeerClientCertificate: true }),
    ...(isEtcd && { removedFlags }),
    deployment: detectDeployment([cmdline.join(' ')]),
  };
}
