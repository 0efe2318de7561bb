import { expect, test } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { Member } from '#proto/etcd/rpc.ts';
import { MembershipChange } from '#proto/raftdeck/internal.ts';
import { ConfChangeSingle_Type as Change, type ConfChange } from '#proto/raftdeck/raft.ts';
import type { StateMachine } from '../../apply/types.ts';
import type { NodeErrorCode } from '../../errors.ts';
import { Proposals } from '../group/proposals.ts';
import { PeerCalls } from '../peers/peer-calls.ts';
import { MemberChanges } from './member-changes.ts';

const ELECTION_MS = 1_000;
const URLS = ['http://127.0.0.1:2390'];

/** Member changes whose proposals the test applies or drops. */
function setup(before: Member[]) {
  const clock = new FakeClock();
  const proposals = new Proposals(1n, 0);
  const members = [Member.fromPartial({ ID: 1n, peerURLs: ['http://127.0.0.1:2380'] }), ...before];
  const proposed: ConfChange[] = [];
  const memberChanges = new MemberChanges({
    memberId: 1n,
    clusterToken: 'c',
    strict: false,
    maxLearners: 1,
    startMs: 0,
    clock,
    state: { members: () => members } as unknown as StateMachine,
    proposals,
    calls: new PeerCalls(clock, () => {}),
    requestTimeoutMs: 7_000,
    electionTimeoutMs: ELECTION_MS,
    logger: silentLogger,
    leader: () => 1n,
    isLeader: () => true,
    raftStatus: () => ({ role: 'leader', lastIndex: 0, progress: [] }),
    connectedForMs: () => 0,
    proposeConfChange: (change) => {
      proposed.push(change);
      return 'ok';
    },
    propose: () => Promise.reject(new Error('not asked for')),
  });
  const wanted = () => MembershipChange.decode(proposed.at(-1)?.context ?? Buffer.alloc(0));
  const turn = () => new Promise((resolve) => setImmediate(resolve));
  return {
    memberChanges,
    members,
    proposed,
    turn,
    /** Advances by one election timeout without a result. */
    async again() {
      clock.advance(ELECTION_MS);
      await turn();
    },
    /** Settles the proposal as if its log entry had been applied. */
    settle(code?: NodeErrorCode) {
      const { id } = wanted();
      if (code === undefined) proposals.settle(id, { ok: true, response: {}, revision: 1 });
      else proposals.settle(id, { ok: false, code, revision: 1 });
    },
    comesTrue() {
      const { member } = wanted();
      const { type, nodeId } = proposed.at(-1)?.changes[0] ?? {};
      const at = members.findIndex(({ ID }) => ID === nodeId);
      if (at >= 0) members.splice(at, 1);
      if (type !== Change.REMOVE && member !== undefined) members.push(member);
    },
  };
}

test('a lost change is proposed again with the same ID', async () => {
  const { memberChanges, proposed, again, settle } = setup([]);
  const added = memberChanges.add(URLS, false);
  await again();
  expect(proposed).toHaveLength(2);
  expect(proposed[0]).toEqual(proposed[1]);
  settle();
  expect((await added).peerURLs).toEqual(URLS);
});

const learner = Member.fromPartial({ ID: 7n, peerURLs: URLS, isLearner: true });
const changes: [
  string,
  Member[],
  (memberChanges: MemberChanges) => Promise<unknown>,
  NodeErrorCode,
][] = [
  ['add', [], (memberChanges) => memberChanges.add(URLS, true), 'MemberExist'],
  ['remove', [learner], (memberChanges) => memberChanges.remove(7n), 'MemberNotFound'],
  ['promote', [learner], (memberChanges) => memberChanges.promote(7n), 'MemberNotLearner'],
];

test.each(changes)(
  '%s succeeds if its retry is rejected because the change has already taken effect',
  async (...args) => {
    const [, before, start, code] = args;
    const { memberChanges, again, comesTrue, settle } = setup(before);
    const done = start(memberChanges);
    await again();
    comesTrue();
    settle(code);
    await done;
  },
);

test.each(changes)('%s fails if another request made the same change first', async (...args) => {
  const [, before, start, code] = args;
  const { memberChanges, comesTrue, settle, turn } = setup(before);
  const done = start(memberChanges);
  await turn();
  comesTrue();
  settle(code);
  await expect(done).rejects.toMatchObject({ code });
});

test('a retried change fails if it is rejected and has not taken effect', async () => {
  for (const code of ['MemberExist', 'TooManyLearners'] as const) {
    const { memberChanges, again, settle } = setup([]);
    const done = memberChanges.add(URLS, true);
    await again();
    settle(code);
    await expect(done).rejects.toMatchObject({ code });
  }
});
