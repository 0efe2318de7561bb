/**
 * Changes membership without the app. etcd rejects a change until its voters have been connected for five seconds, and
 * may lose one just after an election, so these functions retry as the app does.
 */
import { systemClock } from '#base/clock.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { MemberChanger } from '../members/member-change.ts';

export async function addMember(
  etcd: EtcdConnection,
  peerUrl: string,
  kind: 'voter' | 'learner',
): Promise<void> {
  const request = { peerURLs: [peerUrl], isLearner: kind === 'learner' };
  await new MemberChanger(etcd, systemClock).run({
    make: (limits) => etcd.memberAdd(request, limits).then(() => true as const),
    doneBy: (members) => members.some(({ peerURLs }) => peerURLs.includes(peerUrl)) || undefined,
  });
}

export async function removeMember(etcd: EtcdConnection, id: bigint): Promise<void> {
  await new MemberChanger(etcd, systemClock).run({
    make: (limits) => etcd.memberRemove(id, limits).then(() => true as const),
    doneBy: (members) => !members.some(({ ID }) => ID === id) || undefined,
  });
}
