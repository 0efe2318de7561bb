import { featuresMessage } from '#messages/features.ts';
import type { Member } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import type { NodeDefinition } from '#supervisor/definition.ts';
import { clientUrl } from '#supervisor/layout.ts';
import { failure } from '../shared/errors.ts';
import type { MemberChanger } from './member-change.ts';

export interface LocalMembership {
  etcd: EtcdConnection;
  changer: MemberChanger;
  nodes: readonly NodeDefinition[];
}

/**
 * Updates the peer URLs of a local cluster's nodes, and waits until the running nodes have applied them. Throws
 * FailedPrecondition and etcd's errors.
 */
export async function readdress(
  { etcd, changer, nodes }: LocalMembership,
  urlsOf: (node: NodeDefinition) => string[],
  running: readonly NodeDefinition[] = nodes,
): Promise<void> {
  const members = await changer.members();
  const found = nodes.flatMap((node) => {
    const port = `:${node.peerPort}`;
    const isThis = ({ peerURLs }: Member) => peerURLs.some((url) => url.endsWith(port));
    // The only member of a cluster may have moved to another port without a membership update.
    const member =
      members.find(isThis) ?? (members.length === nodes.length ? only(members) : undefined);
    return member === undefined ? [] : [{ member, urls: urlsOf(node) }];
  });
  // Foreign members could not follow the change, and etcd may treat an updated learner as a voter.
  if (found.length < members.length || members.some(({ isLearner }) => isLearner)) {
    throw failure(
      'FailedPrecondition',
      featuresMessage('learnerOrForeign'),
      featuresMessage('promoteOrRemove'),
    );
  }
  for (const { member, urls } of found) {
    if (isSame(member.peerURLs, urls)) continue;
    await changer.run({
      make: (limits) => etcd.memberUpdate(member.ID, urls, limits).then(() => true),
      doneBy: (now) =>
        now.some(({ ID, peerURLs }) => ID === member.ID && isSame(peerURLs, urls)) || undefined,
    });
  }
  for (const node of running) {
    await changer.run({
      make: (limits) => etcd.memberListAt(clientUrl(node), limits),
      doneBy: () => undefined,
    });
  }
}

function only<T>(list: readonly T[]): T | undefined {
  return list.length === 1 ? list[0] : undefined;
}

export function isSame(a: readonly string[], b: readonly string[]): boolean {
  return [...a].sort().join() === [...b].sort().join();
}
