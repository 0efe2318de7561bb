import { describe, expect, it } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import { MessageType } from '#proto/raftdeck/raft.ts';
import {
  ForwardedReads,
  localRead,
  MAX_FORWARDED_READS,
  MAX_PENDING_READS,
  ReadRounds,
} from './readindex.ts';
import { Cluster } from './testing/cluster.ts';

describe('ReadIndex', () => {
  it('returns the commit index after one round of heartbeats, without a log entry', () => {
    const cluster = new Cluster();
    cluster.elect(1);
    cluster.proposeAndSettle(1, 3);
    const { lastIndex } = cluster.raft(1).status();
    let heartbeats = 0;
    cluster.filter = (message) => {
      if (message.type === MessageType.HEARTBEAT) heartbeats++;
      return false;
    };
    // Reads in the same tick share one heartbeat round.
    const leader = cluster.node(1);
    for (let context = 1; context <= 3; context++) expect(leader.up.readIndex(context)).toBe(true);
    for (let context = 1; context <= 3; context++) leader.reads.set(context, 0);
    leader.drain();
    expect(leader.confirmedReads).toEqual([]);
    cluster.settle();
    expect(leader.confirmedReads).toEqual([1, 2, 3].map((context) => ({ context, index: 4 })));
    expect(heartbeats).toBe(2);
    expect(cluster.raft(1).status().lastIndex).toBe(lastIndex);
  });

  it('waits until the leader has committed an entry of its own term', () => {
    const cluster = new Cluster();
    cluster.elect(1);
    cluster.proposeAndSettle(1);
    cluster.filter = (message) => message.type === MessageType.APPEND_RESPONSE;
    cluster.crash(1);
    cluster.run(() => cluster.leader !== undefined);
    const leader = cluster.leader;
    if (leader === undefined) throw new Error('no leader');
    // The followers may know of a later commit than this leader does.
    expect(leader.read()).toBe(true);
    for (let i = 0; i < 5; i++) {
      cluster.tickAll();
      cluster.settle();
    }
    expect(leader.up.isLeader).toBe(true);
    expect(leader.confirmedReads).toEqual([]);
    cluster.heal();
    cluster.run(() => leader.confirmedReads.length === 1);
    expect(leader.confirmedReads[0]?.index).toBe(leader.up.status().lastIndex);
  });

  it('is never confirmed by a leader that does not know it was deposed', () => {
    const cluster = new Cluster({ config: { checkQuorum: false } });
    cluster.elect(1);
    cluster.isolate(1);
    cluster.run(() => cluster.nodes.some((node) => node.up.isLeader && node.id !== 1n));
    cluster.node(1).read();
    for (let i = 0; i < 20; i++) {
      cluster.tickAll();
      cluster.settle();
    }
    expect(cluster.node(1).confirmedReads).toEqual([]);
    cluster.heal();
    cluster.run(() => !cluster.raft(1).isLeader);
    // The read cannot be confirmed, so it is rejected.
    expect(cluster.node(1)).toMatchObject({ refusedReads: 1, confirmedReads: [] });
  });

  it('survives lost heartbeats: a later round confirms earlier ones', () => {
    const cluster = new Cluster();
    cluster.elect(1);
    const leader = cluster.node(1);
    leader.read();
    cluster.packets = [];
    leader.read();
    cluster.settle();
    expect(leader.confirmedReads.map((read) => read.context)).toEqual([1, 2]);
    leader.read();
    cluster.packets = [];
    cluster.run(() => leader.confirmedReads.length === 3, 5);
  });

  it('is served to a follower and a learner through the leader', () => {
    const cluster = new Cluster({ learners: 1 });
    cluster.elect(1);
    cluster.proposeAndSettle(1, 2);
    for (const id of [2, 4]) {
      expect(cluster.node(id).read()).toBe(true);
      cluster.settle();
      expect(cluster.node(id).confirmedReads).toEqual([{ context: 1, index: 3 }]);
    }
  });

  it('does not count learners towards the quorum', () => {
    const cluster = new Cluster({ voters: 3, learners: 2 });
    cluster.elect(1);
    cluster.cut(1, 2);
    cluster.cut(1, 3);
    cluster.node(1).read();
    cluster.settle();
    expect(cluster.node(1).confirmedReads).toEqual([]);
  });

  it('is rejected without a leader, and settled once during a leadership transfer', () => {
    const cluster = new Cluster();
    expect(cluster.node(1).read()).toBe(false);
    cluster.elect(1);
    cluster.node(2).read();
    cluster.node(1).act((raft) => raft.transferLeader(3n));
    cluster.settle();
    expect(cluster.node(2).refusedReads + cluster.node(2).confirmedReads.length).toBe(1);
  });

  it('is rejected on a follower after an election timeout if its request is lost', () => {
    const cluster = new Cluster();
    cluster.elect(1);
    cluster.filter = (message) => message.type === MessageType.READ_INDEX;
    cluster.node(2).read();
    cluster.run(() => cluster.node(2).refusedReads === 1, 10);
  });

  it('is confirmed immediately by a sole voter that has committed in its term', () => {
    const cluster = new Cluster({ voters: 1 });
    const node = cluster.node(1);
    node.act((raft) => raft.campaign());
    node.read();
    expect(node.confirmedReads).toEqual([]);
    node.sync();
    expect(node.confirmedReads).toEqual([{ context: 1, index: 1 }]);
    node.read();
    expect(node.confirmedReads).toHaveLength(2);
  });

  it('ignores a response to a request from before a restart', () => {
    const cluster = new Cluster();
    cluster.elect(1);
    cluster.node(2).read();
    cluster.filter = (message) => message.type === MessageType.READ_INDEX_RESPONSE;
    cluster.settle();
    cluster.filter = () => false;
    // The response is in flight while the follower restarts and sends a new request with the same context.
    cluster.node(2).read();
    const [question] = cluster.packets.map((packet) => packet.message);
    cluster.crash(2);
    cluster.node(2).start();
    cluster.run(() => cluster.raft(2).leader === 1n);
    const raft = cluster.raft(2);
    expect(raft.readIndex(2)).toBe(true);
    raft.ready();
    raft.step({
      ...cluster.packets[0]?.message,
      ...(question ?? {}),
      type: MessageType.READ_INDEX_RESPONSE,
      from: 1n,
      to: 2n,
      index: 1,
    } as never);
    expect(raft.hasReady()).toBe(false);
  });
});

describe('pending reads', () => {
  it('are limited in number on the leader', () => {
    const reads = new ReadRounds();
    for (let i = 0; i < MAX_PENDING_READS; i++) expect(reads.add(localRead(i))).toBe(true);
    expect(reads.add(localRead(0))).toBe(false);
    reads.start(7);
    expect(reads.add(localRead(0))).toBe(false);
    expect(reads.confirm(reads.newest)[0]?.reads).toHaveLength(MAX_PENDING_READS);
    expect(reads.add(localRead(0))).toBe(true);
    expect(reads.reset()).toEqual([localRead(0)]);
  });

  it('are limited in number and time out on a follower', () => {
    const reads = new ForwardedReads(seededRandom(3));
    const wires = Array.from({ length: MAX_FORWARDED_READS }, (_, i) => reads.add(i, 5) ?? 0);
    expect(reads.add(0, 5)).toBeUndefined();
    expect(wires.every(Number.isSafeInteger)).toBe(true);
    expect(reads.take(wires[3] ?? 0)).toBe(3);
    expect(reads.take(wires[3] ?? 0)).toBeUndefined();
    for (let i = 0; i < 4; i++) expect(reads.tick()).toEqual([]);
    expect(reads.tick()).toHaveLength(MAX_FORWARDED_READS - 1);
  });
});
