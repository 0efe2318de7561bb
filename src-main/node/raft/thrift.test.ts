import { describe, expect, it } from 'vitest';
import { type Message, MessageType } from '#proto/raftdeck/raft.ts';
import { Cluster, type ClusterOptions } from './testing/cluster.ts';

/** Returns a settled cluster that member 1 leads, and the messages that it delivers from now on. */
function setUp(options: ClusterOptions = {}) {
  const cluster = new Cluster({ ...options, config: { thrifty: true } });
  const leader = cluster.elect(1).up;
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
  return { cluster, leader, sent, read, behind };
}

describe('entries', () => {
  it.each([3, 5])('are committed on all of %i voters and a learner without a timer', (voters) => {
    const { cluster, behind } = setUp({ voters, learners: 1 });
    cluster.proposeAndSettle(1);
    expect(behind('lastIndex')).toEqual(Array(voters).fill(0));
    expect(behind('commit')).toEqual(Array(voters).fill(0));
  });

  it('get one response per follower', () => {
    const { cluster, sent } = setUp();
    cluster.proposeAndSettle(1);
    expect(
      sent
        .filter(({ to }) => to === 1n)
        .map(({ from }) => from)
        .sort(),
    ).toEqual([2n, 3n]);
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

  it('move to another follower at the next heartbeat if the preferred one hangs', () => {
    const { cluster, read } = setUp();
    read(1);
    cluster.isolate(2);
    read(1);
    for (let i = 0; i < 2; i++) cluster.node(1).act((raft) => raft.tick());
    cluster.settle();
    expect(read(1)).toContainEqual([HEARTBEAT, 3]);
  });

  it.each([3, 5])(
    'with %i voters need no periodic heartbeat if the preferred follower hangs',
    (voters) => {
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
    },
  );

  it('on one of two followers need no heartbeats', () => {
    expect(setUp().read(3)).toEqual([
      [READ_INDEX, 1],
      [READ_INDEX_RESPONSE, 3],
    ]);
  });

  it('on a follower get no response until a new leader has committed an entry of its term', () => {
    const cluster = new Cluster({ config: { thrifty: true } });
    const sent: MessageType[] = [];
    cluster.filter = ({ type }) => {
      sent.push(type);
      return type === MessageType.APPEND_RESPONSE;
    };
    cluster.elect(1);
    cluster.node(3).read();
    cluster.settle();
    expect(sent).toContain(READ_INDEX);
    expect(sent).not.toContain(READ_INDEX_RESPONSE);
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
});
