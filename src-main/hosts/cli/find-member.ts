/** Finds the member that a command names. */
import type { ClusterOverview, NodeView } from '#contract/overview/overview.ts';
import { failure } from '#remote/failure.ts';
import type { Target } from './target/cluster.ts';

/** Probes every member, which needs no quorum. Throws the reason if none responds. */
export async function surveyMembers({ client, clusterId }: Target): Promise<ClusterOverview> {
  const overview = await client.call('diagnosis.run', { clusterId, depth: 'progress' });
  if (overview.nodes.some(({ reach }) => reach === 'answers')) return overview;
  // A request fails with the reason, such as a wrong password, or waits for a slow tunnel.
  await client.call('members.list', { clusterId });
  return client.call('diagnosis.run', { clusterId, depth: 'progress' });
}

/** Finds a member by its name, its ID in hex, or its peer URL. Throws NotFound, or InvalidArgument if that is ambiguous. */
export function findMember(nodes: readonly NodeView[], wanted: string): NodeView {
  const found = listedMember(nodes, wanted);
  if (found === undefined) throw noSuchMember(nodes, wanted);
  return found;
}

export function noSuchMember(nodes: readonly NodeView[], wanted: string): Error {
  const hint = membersHint(nodes);
  return failure('NotFound', `there is no member ${wanted}`, hint);
}

/** Like `findMember`, but returns undefined for a member that is not listed. */
export function listedMember(nodes: readonly NodeView[], wanted: string): NodeView | undefined {
  // etcdctl pads an ID with zeros in some of its formats.
  const id = wanted.toLowerCase().replace(/^0+(?=.)/, '');
  const [found, other] = nodes.filter(
    ({ name, memberId, peerUrl }) => name === wanted || memberId === id || peerUrl === wanted,
  );
  if (other === undefined) return found;
  throw failure('InvalidArgument', `${wanted} matches two members`, membersHint(nodes));
}

function membersHint(nodes: readonly NodeView[]): string {
  const labelOf = ({ name, memberId }: NodeView) =>
    memberId === null || memberId === name ? name : `${name} (ID ${memberId})`;
  return `the members are ${nodes.map(labelOf).join(', ')}`;
}
