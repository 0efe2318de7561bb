// @module-tag integration
import { expect, test } from 'vitest';
import { type Message, MessageType } from '#proto/raftdeck/raft.ts';
import { Cluster } from './testing/cluster.ts';

/** Creates a leader and two followers. `beats` runs the given ticks and returns those that sent heartbeats. */
function setup() {
  const cluster = new Cluster({
    config: { electionTicks: 20, heartbeatTicks: 2, idleHeartbeatTicks: 17 },
  });
  cluster.elect(1);
  const beats = (ticks: number): number[] => {
    const seen: number[] = [];
    for (let tick = 1; tick <= ticks; tick++) {
      cluster.node(1).act((raft) => raft.tick());
      const isBeat = cluster.packets.some(({ message }) => message.type === MessageType.HEARTBEAT);
      if (isBeat) seen.push(tick);
      cluster.settle();
    }
    return seen;
  };
  return { cluster, beats };
}

const usual = (ticks: number) => Array.from({ length: ticks / 2 }, (_, i) => 2 * (i + 1));

test('an idle leader sends few heartbeats, and checks its quorum with one of them', () => {
  const { cluster, beats } = setup();
  let responses = 0;
  cluster.filter = ({ type }) => {
    if (type === MessageType.HEARTBEAT_RESPONSE) responses++;
    return false;
  };
  expect(beats(4 * 17)).toEqual([17, 34, 51, 68]);
  expect(beats(4 * 17)).toEqual([17, 34, 51, 68]);
  expect(responses).toBe(4);
});

test('followers of an idle leader extend their timeouts by different amounts', () => {
  const { cluster, beats } = setup();
  beats(17);
  cluster.crash(1);
  const timeouts = [2, 3].map((id) => cluster.raft(id).ticksAhead);
  expect(timeouts).toEqual([30, 40]);
});

test('a busy leader uses the normal heartbeat interval', () => {
  const { cluster, beats } = setup();
  cluster.filter = ({ type }) => type === MessageType.APPEND;
  cluster.propose(1);
  cluster.settle();
  expect(beats(6)).toEqual(usual(6));
  cluster.filter = () => false;
  expect(beats(19)).toEqual([2, 19]);
});

test('lost heartbeats suspend the idle interval', () => {
  const { cluster, beats } = setup();
  cluster.filter = ({ type, from }) => type === MessageType.HEARTBEAT_RESPONSE && from === 3n;
  beats(5 * 17);
  cluster.filter = () => false;
  beats(17);
  expect(beats(12)).toHaveLength(6);
  beats(430);
  expect(beats(34)).toHaveLength(2);
});

test('reads in quick succession do not suspend the idle interval', () => {
  const { cluster, beats } = setup();
  const leader = cluster.node(1);
  // Member 3 responds to the first round only after member 2 has confirmed it and the second has started.
  const late: Message[] = [];
  cluster.filter = (message) => message.from === 3n && late.push(message) > 0;
  for (const context of [1, 2]) {
    leader.reads.set(context, 0);
    leader.act((raft) => raft.readIndex(context));
    cluster.settle();
  }
  cluster.filter = () => false;
  expect(late).toHaveLength(2);
  for (const message of late) leader.act((raft) => raft.step(message));
  expect(leader.confirmedReads).toHaveLength(2);
  expect(beats(34)).toHaveLength(2);
});

test('an unreachable member does not suspend the idle interval', () => {
  const { cluster, beats } = setup();
  cluster.crash(3);
  beats(40);
  expect(beats(34)).toHaveLength(2);
});

test('a late timer suspends the idle interval', () => {
  const { cluster, beats } = setup();
  cluster.node(1).act((raft) => raft.timerLate());
  expect(beats(6)).toEqual(usual(6));
  beats(400);
  expect(beats(34)).toHaveLength(2);
});

test('a rejoining member never deposes an idle leader', () => {
  const terms = new Set<number>();
  for (let apart = 40; apart < 110; apart++) {
    const { cluster } = setup();
    cluster.isolate(3);
    for (let tick = 0; tick < apart; tick++) {
      cluster.tickAll();
      cluster.settle();
    }
    cluster.heal();
    cluster.node(3).act((raft) => raft.campaign());
    cluster.settle();
    terms.add(cluster.raft(1).term);
    expect(cluster.raft(1).isLeader, `after ${apart} ticks`).toBe(true);
  }
  expect(terms.size).toBe(1);
});
