import { describe, expect, it } from 'vitest';
import { type Message, MessageType } from '../../proto/raftdeck/raft.ts';
import { Cluster, type ClusterOptions } from './testing/cluster.ts';
import { MAX_HELD_ENTRIES } from './thrift.ts';

/** Returns a settled cluster that member 1 leads, and the messages that it delivers from now on. */
function setUp({ config, ...options }: ClusterOptions = {}) {
  const cluster = new Cluster({ ...options, config: { thrifty: true, ...config } });
  const leader = cluster.elect(1).up;
  const sendWithheld = () => {
    cluster.node(1).act((raft) => raft.sendWithheld());
    cluster.settle();
  };
  sendWithheld();
  const sent: Message[] = [];
  cluster.filter = (message) => sent.push(message) < 0;
  /** Starts a read, and returns the messages that it causes. */
  const read = (id: number) => {
    sent.length = 0;
    cluster.node(id).read();
    cluster.settle();
    return sent.map(({ type, to }) => [type, Number(to)]);
  };
  const behind = (field: 'commit' | 'lastIndex') =>
    cluster.nodes.slice(1).map(({ up }) => leader[field] - up[field]);
  return { cluster, leader, sent, sendWithheld, read, behind };
}

describe('entries', () => {
  it.each([
    [3, [0, 2]],
    [4, [0, 0, 2]],
    [5, [0, 0, 2, 2]],
  ])('commit through one quorum of %i voters, and reach the others later', (voters, lag) => {
    const { cluster, leader, sendWithheld, behind } = setUp({ voters });
    cluster.proposeAndSettle(1, 2);
    expect(leader.commit).toBe(leader.lastIndex);
    expect(behind('lastIndex')).toEqual(lag);
    expect(leader.heldSince).toBeDefined();
    sendWithheld();
    expect(behind('commit')).toEqual(lag.map(() => 0));
    expect(leader.heldSince).toBeUndefined();
  });

  it('go to the follower that proposed them, in four messages', () => {
    const { cluster, sent, behind } = setUp();
    expect(cluster.propose(3)).toBe('forwarded');
    cluster.settle();
    expect(behind('commit')).toEqual([1, 0]);
    expect(sent.map(({ to }) => to)).toEqual([1n, 3n, 1n, 3n]);
  });

  it('are not withheld from a follower with watchers', () => {
    const { cluster, behind } = setUp({ config: { isWatched: () => true } });
    cluster.proposeAndSettle(1);
    expect(behind('commit')).toEqual([0, 0]);
  });

  it('are not withheld once a forwarded read has reported watchers', () => {
    let isWatched = false;
    const { cluster, leader, read, behind } = setUp({ config: { isWatched: () => isWatched } });
    const follower = cluster.node(3).up;
    expect([leader.isUnwatchedFollower, follower.isUnwatchedFollower]).toEqual([false, true]);
    isWatched = true;
    read(3);
    expect(follower.isUnwatchedFollower).toBe(false);
    cluster.proposeAndSettle(1);
    expect(behind('commit')[1]).toBe(0);
  });

  it('are withheld only up to a limit', () => {
    const { cluster, behind } = setUp();
    cluster.proposeAndSettle(1, MAX_HELD_ENTRIES);
    expect(behind('lastIndex')[1]).toBe(0);
  });

  it('wait only once for a follower that hangs', () => {
    const { cluster, leader, sendWithheld } = setUp();
    cluster.isolate(2);
    cluster.proposeAndSettle(1);
    expect(leader.commit).toBe(leader.lastIndex - 1);
    sendWithheld();
    cluster.proposeAndSettle(1, 2);
    expect(leader.commit).toBe(leader.lastIndex);
  });
});

describe('reads', () => {
  const { HEARTBEAT, HEARTBEAT_RESPONSE, READ_INDEX, READ_INDEX_RESPONSE } = MessageType;

  it('on the leader are confirmed by the follower that responded first last time', () => {
    const { read } = setUp();
    expect(read(1)).toHaveLength(4);
    expect(read(1)).toEqual([
      [HEARTBEAT, 2],
      [HEARTBEAT_RESPONSE, 1],
    ]);
  });

  it('move to another follower with the next heartbeat if that one hangs', () => {
    const { cluster, read } = setUp();
    read(1);
    cluster.isolate(2);
    read(1);
    for (let i = 0; i < 2; i++) cluster.node(1).act((raft) => raft.tick());
    cluster.settle();
    expect(read(1)).toContainEqual([HEARTBEAT, 3]);
  });

  it.each([3, 5])('of %i voters need no periodic heartbeat if that one hangs', (voters) => {
    const { cluster, leader, read } = setUp({ voters });
    read(1);
    read(1);
    expect(leader.heldRound).toBeUndefined();
    cluster.isolate(2);
    read(1);
    expect(leader.heldRound).toBeDefined();
    cluster.node(1).act((raft) => raft.sendHeldRound());
    cluster.settle();
    // This round is confirmed too, so it went to a quorum without member 2.
    expect(read(1)).toHaveLength(voters - 1);
    expect(leader.heldRound).toBeUndefined();
  });

  it('on one of two followers need no heartbeats', () => {
    expect(setUp().read(3)).toEqual([
      [READ_INDEX, 1],
      [READ_INDEX_RESPONSE, 3],
    ]);
  });

  it.each([
    ['one of four followers', { voters: 5 }, 5],
    ['a learner', { learners: 1 }, 4],
  ])('on %s need heartbeats', (_who, options, id) => {
    expect(setUp(options).read(id)).toContainEqual([HEARTBEAT, 2]);
  });

  it.each([0, 7])('from a follower that reports term %i need heartbeats', (logTerm) => {
    const { cluster, sent } = setUp();
    cluster.node(3).read();
    for (const { message } of cluster.packets) message.logTerm = logTerm;
    cluster.settle();
    expect(sent.map(({ type }) => type)).toContain(HEARTBEAT);
  });

  it('on a follower release the entries that it waits for', () => {
    const { cluster, read, behind } = setUp();
    cluster.proposeAndSettle(1);
    read(3);
    expect(behind('commit')[1]).toBe(0);
  });
});
