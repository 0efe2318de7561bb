/** Formats the members of a cluster, for `raftdeck status` and `raftdeck members list`. */
import { entriesBehind } from '#common/overview/lag.ts';
import { formatSize } from '#common/sizes.ts';
import type { ClusterOverview, NodeView } from '#contract/overview/overview.ts';
import { table } from '../output/table.ts';

const HEADINGS = ['NAME', 'ID', 'ROLE', 'ADDRESS', 'VERSION', 'SIZE', 'BEHIND'];

/** An unknown field is null. */
export function memberJson(node: NodeView, overview: ClusterOverview) {
  // A member that is cut off reports its own last commit, so only the leader's shows how far behind it is.
  const leader = overview.nodes.find(({ role }) => role === 'leader');
  const isComparable = (leader?.commitIndex ?? null) !== null;
  return {
    name: node.name,
    id: node.memberId,
    role: roleOf(node),
    address: node.clientUrl || null,
    version: node.version,
    dbSizeBytes: node.dbSizeBytes,
    entriesBehind: isComparable ? entriesBehind(node, overview) : null,
    error: node.error,
  };
}

/** A learner supports no login, and nothing else that needs one. */
export function isRefusingLearner({ error }: NodeView): boolean {
  return /is a learner/.test(error ?? '');
}

/** A member without a leader rejects a login, and then reports no status. */
export function lacksLeader({ role, error }: NodeView): boolean {
  return role === 'candidate' || /no leader/i.test(error ?? '');
}

function roleOf(node: NodeView): NodeView['role'] {
  const { role, isLearner } = node;
  if (isRefusingLearner(node)) return 'learner';
  // A member that rejects the login for lack of a leader is running.
  if (role === 'down' && lacksLeader(node)) return 'unknown';
  // The member list shows a learner even if its status is unknown.
  return role === 'unknown' && isLearner ? 'learner' : role;
}

/** The addresses have no scheme, so that a row fits into 80 columns. */
export function memberTable(overview: ClusterOverview): string {
  const rows = overview.nodes.map((node) => {
    const member = memberJson(node, overview);
    const address = member.address?.replace(/^https?:\/\//, '');
    const size = member.dbSizeBytes === null ? null : formatSize(member.dbSizeBytes);
    const { name, id, role, version } = member;
    const cells = [name, id, role, address, version, size, member.entriesBehind];
    return cells.map((cell) => String(cell ?? '-'));
  });
  return table([HEADINGS, ...rows]);
}
