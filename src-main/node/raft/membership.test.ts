import { describe, expect, it } from 'vitest';
import { EntryType, MessageType, ConfChangeSingle_Type as Type } from '#proto/raftdeck/raft.ts';
import { Cluster } from './testing/cluster.ts';

const add = (id: number) => ({ type: Type.ADD_VOTER, nodeId: BigInt(id) });
const learn = (id: number) => ({ type: Type.ADD_LEARNER, nodeId: BigInt(id) });
const remove = (id: number) => ({ type: Type.REMOVE, nodeId: BigInt(id) });

describe('membership changes', () => {
  it('grow one member to three through a learner, each joining by a snapshot', () => {
    const cluster = new Cluster({ voters: 1, spares: 2 });
    cluster.elect(1);
    expect(cluster.changeMembers(1, { changes: [learn(2)] })).toBe('ok');
    cluster.settle();
    cluster.run(() => cluster.node(2).app.applied === cluster.node(1).app.applied, 10);
    expect(cluster.raft(2).confState).toMatchObject({ voters: [1n], learners: [2n] });
    cluster.changeMembers(1, { changes: [add(2)] });
    cluster.settle();
    cluster.changeMembers(1, { changes: [add(3)] });
    cluster.settle();
    cluster.run(() => cluster.node(3).app.applied === cluster.node(1).app.applied, 10);
    expect(cluster.nodes.map((node) => node.installs)).toEqual([0, 1, 1]);
    for (const node of cluster.nodes) expect(node.up.confState.voters).toEqual([1n, 2n, 3n]);
    // The new voters count toward the quorum, so the original member cannot commit alone.
    cluster.isolate(1);
    cluster.propose(1);
    cluster.settle();
    expect(cluster.raft(1).commit).toBeLessThan(cluster.raft(1).status().lastIndex);
  });

  it('replace all voters through a joint configuration, which is left automatically', () => {
    const cluster = new Cluster({ voters: 3, spares: 3 });
    cluster.elect(1);
    const changes = [add(4), add(5), add(6), remove(1), remove(2), remove(3)];
    expect(cluster.changeMembers(1, { changes })).toBe('ok');
    cluster.run(() => {
      const { votersOutgoing } = cluster.raft(4).confState;
      return votersOutgoing.length === 0 && (cluster.leader?.id ?? 0n) > 3n;
    });
    // One entry enters the joint configuration, and one leaves it.
    const { entries } = cluster.node(1).mirror;
    expect(entries.filter((entry) => entry.type === EntryType.CONF_CHANGE)).toHaveLength(2);
    const leader = cluster.leader;
    expect(leader?.up.confState.voters).toEqual([4n, 5n, 6n]);
    cluster.proposeAndSettle(leader?.id ?? 0n);
    const { commit, lastIndex } = leader?.up.status() ?? {};
    expect(commit).toBe(lastIndex);
  });

  it('need both majorities while joint', () => {
    const cluster = new Cluster({ voters: 3, spares: 2 });
    cluster.elect(1);
    cluster.changeMembers(1, { changes: [add(4), add(5)], explicitJoint: true });
    cluster.run(() => cluster.node(5).app.applied === cluster.node(1).app.applied, 20);
    expect(cluster.raft(1).confState).toMatchObject({ votersOutgoing: [1n, 2n, 3n] });
    const { commit } = cluster.raft(1);
    // The leader reaches three of five members, but only one of the three old voters.
    cluster.cut(1, 2);
    cluster.cut(1, 3);
    cluster.propose(1);
    cluster.settle();
    expect(cluster.raft(1).commit).toBe(commit);
    cluster.heal();
    cluster.run(() => cluster.raft(1).commit === commit + 1, 10);
    expect(cluster.changeMembers(1, { changes: [remove(2)] })).toBe('confChangePending');
    expect(cluster.changeMembers(1, {})).toBe('ok');
    cluster.settle();
    expect(cluster.raft(5).confState).toMatchObject({ votersOutgoing: [], autoLeave: false });
  });

  it('are rejected while another change is pending', () => {
    const cluster = new Cluster({ voters: 3, spares: 2 });
    cluster.elect(1);
    expect(cluster.changeMembers(1, { changes: [learn(4)] })).toBe('ok');
    expect(cluster.changeMembers(1, { changes: [learn(5)] })).toBe('confChangePending');
    cluster.settle();
    expect(cluster.changeMembers(1, { changes: [learn(5)] })).toBe('ok');
  });

  it('are rejected by a new leader until it has applied its log', () => {
    const cluster = new Cluster({ logs: [[1], [1], [1]] });
    const change = () => cluster.changeMembers(1, { changes: [remove(3)] });
    cluster.filter = (message) => message.type === MessageType.APPEND;
    const leader = cluster.elect(1);
    expect(leader.up.commit).toBe(0);
    expect(change()).toBe('confChangePending');
    cluster.heal();
    // Replicates the log without applying it, which `settle` would do.
    for (let round = 0; round < 20 && leader.up.commit === 0; round++) {
      leader.act((raft) => raft.tick());
      while (cluster.packets.length > 0) cluster.deliver(0);
      for (const node of cluster.nodes) node.sync();
    }
    expect([leader.up.commit, leader.app.applied]).toEqual([2, 0]);
    expect(change()).toBe('confChangePending');
    leader.apply();
    expect(change()).toBe('ok');
  });

  it('are rejected by leader and follower if invalid, and forwarded by a follower if valid', () => {
    const cluster = new Cluster({ voters: 1, learners: 1 });
    cluster.elect(1);
    expect(cluster.changeMembers(1, { changes: [remove(1)] })).toBe('invalidConfChange');
    expect(cluster.changeMembers(1, {})).toBe('invalidConfChange');
    expect(cluster.changeMembers(2, { changes: [remove(1)] })).toBe('invalidConfChange');
    expect(cluster.raft(1).status()).toMatchObject({ lastIndex: 1, role: 'leader' });
    expect(cluster.changeMembers(2, { changes: [add(2)] })).toBe('forwarded');
    cluster.settle();
    expect(cluster.raft(2).confState.voters).toEqual([1n, 2n]);
  });

  it('make a removed leader step down after the commit, for a successor that is up to date', () => {
    const cluster = new Cluster();
    cluster.elect(1);
    cluster.proposeAndSettle(1, 3);
    expect(cluster.changeMembers(1, { changes: [remove(1)] })).toBe('ok');
    expect(cluster.raft(1).isLeader).toBe(true);
    cluster.settle();
    // No tick was needed, because the leader notified its successor.
    expect(cluster.raft(1).isLeader).toBe(false);
    expect([2n, 3n]).toContain(cluster.leader?.id);
    // The removed member does not campaign.
    const { term } = cluster.raft(1);
    for (let i = 0; i < 60; i++) cluster.node(1).act((raft) => raft.tick());
    expect(cluster.raft(1)).toMatchObject({ role: 'follower', term });
  });

  it('let the remaining voter commit alone after the other is removed', () => {
    const cluster = new Cluster({ voters: 2 });
    cluster.elect(1);
    cluster.changeMembers(1, { changes: [remove(2)] });
    cluster.settle();
    cluster.isolate(1);
    cluster.proposeAndSettle(1);
    expect(cluster.node(1).app.applied).toBe(3);
  });

  it('complete even if only the removed leader knows that they are committed', () => {
    // Found by seed 14 with three members and two spares: node 1 knows that it was removed, while node 2 has the
    // longest log and does not know.
    const cluster = new Cluster();
    cluster.elect(1);
    cluster.cut(1, 2);
    cluster.changeMembers(1, { changes: [remove(1)] });
    cluster.filter = (message) => message.commit >= 2 || message.type === 9;
    cluster.settle();
    expect(cluster.raft(1).confState.voters).toEqual([2n, 3n]);
    expect(cluster.raft(3).confState.voters).toEqual([1n, 2n, 3n]);
    cluster.heal();
    cluster.run(() => cluster.leader?.up.confState.voters.length === 2);
    cluster.run(() => cluster.node(2).app.applied === cluster.node(3).app.applied);
  });
});
