import { idToHex } from '#base/bytes.ts';
import type { MemberRow } from '#contract/members/members.ts';
import type { NodeView } from '#contract/overview/overview.ts';
import type { Member } from '#proto/etcd/rpc.ts';
import type { NodeDefinition } from '#supervisor/definition.ts';
import { peerUrl } from '#supervisor/layout.ts';
import { uniqueNames } from '../overview/member-list.ts';

/** Joins the member list with each member's status and, in a local cluster, its definition. Sorts the rows by name. */
export function memberRows(
  members: readonly Member[],
  nodes: readonly NodeView[],
  definitions: readonly NodeDefinition[],
): MemberRow[] {
  const names = uniqueNames(members);
  return members
    .map((member, i): MemberRow => {
      const id = idToHex(member.ID);
      const definition = definitions.find((node) => member.peerURLs.includes(peerUrl(node)));
      const seen = nodes.find(
        (node) =>
          node.memberId === id || (definition !== undefined && node.name === definition.name),
      );
      const isUp = seen?.reach === 'answers' || seen?.reach === 'refuses';
      return {
        id,
        name: member.name === '' ? (definition?.name ?? '') : (names[i] ?? ''),
        role: member.isLearner && isUp ? 'learner' : (seen?.role ?? 'unknown'),
        isLearner: member.isLearner,
        isUp,
        isUnseen: seen?.reach === 'unseen',
        isWorking: member.name === '' ? false : (seen?.isWorking ?? null),
        cutFrom: seen?.cutFrom ?? [],
        peerUrls: member.peerURLs,
        clientUrls: member.clientURLs,
        version: seen?.version ?? null,
        dbSizeBytes: seen?.dbSizeBytes ?? null,
        error: seen?.error ?? null,
        node: definition?.name ?? null,
      };
    })
    .sort((a, b) => a.name.localeCompare(b.name));
}
