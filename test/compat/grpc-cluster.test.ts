import { type ServiceError, status } from '@grpc/grpc-js';
import { expect } from 'vitest';
import { closedEndpoint } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import type {
  Member,
  MemberAddResponse,
  MemberListResponse,
  MemberPromoteResponse,
  MemberRemoveResponse,
  MemberUpdateResponse,
  MoveLeaderResponse,
} from '#proto/etcd/rpc.ts';
import type { TestMember } from '../support/cluster.ts';
import { compatSuite } from './support/compat.ts';
import { call, failure, type GrpcClients, withClients } from './support/grpc.ts';

/** For members that are never started. */
const nowhere = async () => `http://${await closedEndpoint()}`;
const ABSENT = await nowhere();
const OTHER = await nowhere();
const UNKNOWN = 0xabcn;
const CHANGE_TIMEOUT_MS = 8_000;
const MAX_TRIES = 3;

/**
 * Retries a membership change that times out. etcd drops a change that arrives before the previous one is applied, and
 * never responds to the call.
 */
async function change<Response>(start: Parameters<typeof call<Response>>[0]): Promise<Response> {
  for (let tries = 1; ; tries++) {
    try {
      return await call(start, CHANGE_TIMEOUT_MS);
    } catch (error) {
      const { code } = error as ServiceError;
      if (code !== status.DEADLINE_EXCEEDED || tries === MAX_TRIES) throw error;
    }
  }
}

const add = (c: GrpcClients, peerURLs: string[], isLearner = true): Promise<MemberAddResponse> =>
  change((...rest) => c.cluster.memberAdd({ peerURLs, isLearner }, ...rest));
const remove = (c: GrpcClients, ID: bigint): Promise<MemberRemoveResponse> =>
  change((...rest) => c.cluster.memberRemove({ ID }, ...rest));
const update = (c: GrpcClients, ID: bigint, peerURLs: string[]): Promise<MemberUpdateResponse> =>
  change((...rest) => c.cluster.memberUpdate({ ID, peerURLs }, ...rest));
const promote = (c: GrpcClients, ID: bigint): Promise<MemberPromoteResponse> =>
  change((...rest) => c.cluster.memberPromote({ ID }, ...rest));
const list = (c: GrpcClients): Promise<MemberListResponse> =>
  call((...rest) => c.cluster.memberList({ linearizable: true }, ...rest));
const moveLeader = (c: GrpcClients, targetID: bigint): Promise<MoveLeaderResponse> =>
  call((...rest) => c.maintenance.moveLeader({ targetID }, ...rest));

/** Keeps the fields that are the same in every cluster, which excludes the first member's URLs. */
function shape(members: Member[]): unknown {
  return members
    .map(({ name, peerURLs, clientURLs, isLearner }) => ({
      name: name === '' ? '' : '<self>',
      peerURLs: name === '' ? peerURLs : peerURLs.length,
      clientURLs: clientURLs.length,
      isLearner,
    }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

async function ownId(c: GrpcClients): Promise<bigint> {
  const { header } = await list(c);
  return header?.memberId ?? 0n;
}

/** Adds a learner at its own address, runs the case, and removes the learner. */
async function withLearner<T>(
  target: TestMember,
  run: (clients: GrpcClients, learner: bigint, url: string) => Promise<T>,
): Promise<T> {
  return withClients(target, async (c) => {
    const url = await nowhere();
    const { member } = await add(c, [url]);
    const learner = member?.ID ?? 0n;
    try {
      return await run(c, learner, url);
    } finally {
      await remove(c, learner).catch(() => undefined);
    }
  });
}

compatSuite('Cluster', [], (it) => {
  it('memberAdd returns the learner and all members, and memberRemove returns the remaining ones', (target) =>
    withClients(target, async (c) => {
      const added = await add(c, [OTHER, ABSENT]);
      expect(added.member?.isLearner).toBe(true);
      const listed = await list(c);
      const removed = await remove(c, added.member?.ID ?? 0n);
      return [
        added.header?.revision,
        shape([added.member as Member]),
        shape(added.members),
        shape(listed.members),
        removed.header?.revision,
        shape(removed.members),
      ];
    }));

  it('re-adding the URLs of a removed member creates a member with a new ID', (target) =>
    withClients(target, async (c) => {
      const first = (await add(c, [ABSENT])).member?.ID ?? 0n;
      await remove(c, first);
      // etcd derives IDs from the current second, so a re-add within that second would get the removed ID.
      const again = () => add(c, [ABSENT]).catch(() => undefined);
      const second = (await until('a new id', again)).member?.ID ?? 0n;
      expect(second).not.toBe(first);
      const gone = await failure(remove(c, first));
      await remove(c, second);
      return gone;
    }));

  it('memberAdd rejects invalid URLs', (target) =>
    withClients(target, async (c) => {
      const wrong = [[], ['127.0.0.1:1'], ['http://127.0.0.1'], ['http://127.0.0.1:1/x'], ['x']];
      const responses = [];
      for (const urls of wrong) responses.push(await failure(add(c, urls)));
      expect(responses[0]).toEqual({
        code: 3,
        message: 'etcdserver: given member URLs are invalid',
      });
      return responses;
    }));

  it('memberAdd rejects URLs in use and a second learner', (target) =>
    withLearner(target, async (c, _learner, url) => {
      const own = (await list(c)).members.find(({ name }) => name !== '')?.peerURLs ?? [];
      return [
        await failure(add(c, own)),
        await failure(add(c, [url, OTHER])),
        await failure(add(c, [OTHER])),
      ];
    }));

  it('memberPromote rejects a learner that never started, a voter and an unknown member', (target) =>
    withLearner(target, async (c, learner) => [
      await failure(promote(c, learner)),
      await failure(promote(c, await ownId(c))),
      await failure(promote(c, UNKNOWN)),
    ]));

  it('memberRemove rejects an unknown member and the last voter', (target) =>
    withLearner(target, async (c) => [
      await failure(remove(c, UNKNOWN)),
      await failure(remove(c, 0n)),
      await failure(remove(c, await ownId(c))),
    ]));

  it('memberUpdate changes the URLs, and rejects an unknown member and URLs in use', (target) =>
    withLearner(target, async (c, learner) => {
      const own = (await list(c)).members.find(({ name }) => name !== '')?.peerURLs ?? [];
      const response = await update(c, learner, [OTHER]);
      return [
        response.header?.revision,
        // etcd 3.4 loses the learner flag here.
        response.members.find(({ ID }) => ID === learner)?.peerURLs,
        await failure(update(c, learner, own)),
        await failure(update(c, UNKNOWN, [await nowhere()])),
      ];
    }));

  it('moveLeader accepts the current leader, and rejects a learner and an unknown member', (target) =>
    withLearner(target, async (c, learner) => {
      const response = await moveLeader(c, await ownId(c)).then(
        ({ header }) => header?.revision !== undefined,
        () => 'refused',
      );
      return [
        response,
        await failure(moveLeader(c, learner)),
        await failure(moveLeader(c, UNKNOWN)),
      ];
    }));
});
