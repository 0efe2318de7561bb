/** Joins the nodes of the overview with the member list. */
import type { MemberRow, MemberTable } from '#contract/members/members.ts';
import type { NodeView } from '#contract/overview/overview.ts';

export interface Row {
  node: NodeView;
  /** Null while there is no member list, and for nodes on a database. */
  member: MemberRow | null;
}

/** Returns one row per node, followed by the members that the overview does not monitor. */
export function rowsOf(nodes: readonly NodeView[], table: MemberTable | null): Row[] {
  const members = table?.members ?? [];
  const rows = nodes.map((node): Row => {
    const byId = members.find(({ id }) => id === node.memberId);
    return { node, member: byId ?? members.find((member) => member.node === node.name) ?? null };
  });
  // A local node that is missing from the overview was removed after the list was read.
  const others = members.filter(
    (one) => one.node === null && !rows.some(({ member }) => member === one),
  );
  const isTaken = (name: string): boolean =>
    name === '' || nodes.some((node) => node.name === name);
  return [
    ...rows,
    ...others.map((member) => ({
      node: unmonitored(member, isTaken(member.name) ? member.id : member.name),
      member,
    })),
  ];
}

export function isUnstarted({ node, member }: Row): boolean {
  return node.process === null && node.reach !== 'answers' && member?.clientUrls.length === 0;
}

/** Returns a text that changes whenever the member list may have changed. */
export function membershipKey(nodes: readonly NodeView[]): string {
  return JSON.stringify(
    nodes.map(({ name, memberId, peerUrl, role, reach }) => [name, memberId, peerUrl, role, reach]),
  );
}

function unmonitored(member: MemberRow, name: string): NodeView {
  return {
    name,
    memberId: member.id,
    role: 'unknown',
    reach: 'unseen',
    isLearner: member.isLearner,
    isWorking: null,
    cutFrom: [],
    clientUrl: '',
    peerUrl: member.peerUrls[0] ?? null,
    term: null,
    commitIndex: null,
    appliedIndex: null,
    dbSizeBytes: null,
    dbSizeInUseBytes: null,
    quotaBytes: null,
    version: null,
    latencyMs: null,
    error: null,
    warnings: [],
    process: null,
  };
}
