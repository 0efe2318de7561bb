import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { AssertionError } from '#base/assert.ts';
import { silentLogger } from '#base/logger.ts';
import { seededRandom } from '#base/prng.ts';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { PutRequest } from '#proto/etcd/rpc.ts';
import { Message, MessageType } from '#proto/raftdeck/raft.ts';
import { createStateMachine } from '../../apply/state-machine.ts';
import { MemoryStore } from '../../apply/testing/memory-store.ts';
import { RaftNode } from '../../raft/index.ts';
import type { Role } from '../../raft/types.ts';
import { createWal } from '../../wal/wal.ts';
import { emptyConfState } from '../start/bootstrap.ts';
import { type DriverOptions, RaftDriver } from './driver.ts';
import { Proposals } from './proposals.ts';

const schedule = (run: () => void) => setImmediate(run);

interface Driven {
  raft: RaftNode;
  driver: RaftDriver;
  proposals: Proposals;
  fatal: unknown[];
}

/** Runs `use` with a driver of member 1, among `members`. */
async function withDriver(
  members: bigint[],
  options: Partial<DriverOptions>,
  use: (driven: Driven) => Promise<void>,
): Promise<void> {
  const dir = await mkdtemp(join(tmpdir(), 'raftdeck-driver-'));
  const wal = await createWal(dir, { clusterId: 1n, memberId: 1n });
  try {
    const store = new MemoryStore();
    const raft = new RaftNode(
      {
        id: 1n,
        electionTicks: 10,
        heartbeatTicks: 1,
        preVote: true,
        checkQuorum: true,
        maxBytesPerAppend: 1e6,
        maxInflightAppends: 10,
        maxUncommittedBytes: 1e6,
        random: seededRandom(1),
      },
      {
        hardState: { term: 0, vote: 0n, commit: 0 },
        confState: emptyConfState(members),
        snapshot: { index: 0, term: 0 },
        entries: [],
        applied: 0,
      },
    );
    const fatal: unknown[] = [];
    const proposals = new Proposals(1n, 0);
    const driver = new RaftDriver({
      group: 0,
      raft,
      wal,
      store,
      state: createStateMachine(store, { schedule }),
      proposals,
      clock: new FakeClock(),
      schedule,
      logger: silentLogger,
      tickMs: 100,
      electionTimeoutMs: 1000,
      send: () => {},
      sendSnapshot: () => {},
      isConnected: () => true,
      installSnapshot: () => Promise.reject(new Error('not asked for')),
      onInstalled: () => {},
      onLeadership: () => {},
      onApplied: () => {},
      onFatal: (error) => fatal.push(error),
      ...options,
    });
    await use({ raft, driver, proposals, fatal });
    await driver.stop();
  } finally {
    await wal.close();
    await rm(dir, { recursive: true, force: true });
  }
}

test('a violated invariant is reported as fatal, instead of being thrown to the transport', async () => {
  let leads = () => {};
  const leading = new Promise<void>((resolve) => {
    leads = resolve;
  });
  const onLeadership = (_leader: bigint, role: Role) => {
    if (role === 'leader') leads();
  };
  await withDriver([1n], { onLeadership }, async ({ raft, driver, fatal }) => {
    raft.campaign();
    driver.wake();
    await leading;
    const message = { type: MessageType.HEARTBEAT, from: 2n, to: 1n, term: raft.term };
    expect(() => driver.step([Message.fromPartial(message)])).not.toThrow();
    expect(fatal).toHaveLength(1);
    expect(fatal[0]).toBeInstanceOf(AssertionError);
  });
});

test('a proposal waits for the first connection to the leader, but not for a broken one', async () => {
  const proposed: Message[] = [];
  let isConnected = false;
  const options: Partial<DriverOptions> = {
    isConnected: () => isConnected,
    send: (messages) =>
      void proposed.push(...messages.filter(({ type }) => type === MessageType.PROPOSE)),
  };
  await withDriver([1n, 2n], options, async ({ raft, driver, proposals }) => {
    const heartbeat = { type: MessageType.HEARTBEAT, from: 2n, to: 1n, term: 1 };
    driver.step([Message.fromPartial(heartbeat)]);
    expect(raft.leader).toBe(2n);
    const body = { $case: 'clusterVersion', value: { version: '3.5.0' } } as const;
    const response = proposals.add(body, 5_000, raft.leader, undefined);
    response.catch(() => {});
    const turn = async () => {
      driver.wake();
      await new Promise((resolve) => setImmediate(resolve));
    };
    await turn();
    expect([proposed.length, proposals.hasOutbox]).toEqual([0, true]);
    isConnected = true;
    await turn();
    await turn();
    expect(proposed.map(({ to, entries }) => [to, entries.length])).toEqual([[2n, 1]]);
    expect(proposals.hasOutbox).toBe(false);
    isConnected = false;
    proposals.add(body, 5_000, raft.leader, undefined).catch(() => {});
    await turn();
    expect([proposed.length, proposals.hasOutbox]).toEqual([2, false]);
  });
});

test('large proposals of one tick are forwarded in several messages, each once', async () => {
  const sizes: number[] = [];
  const send = (messages: Message[]) => {
    for (const { type, entries } of messages) {
      if (type === MessageType.PROPOSE) sizes.push(entries.length);
    }
  };
  await withDriver([1n, 2n], { send }, async ({ driver, proposals }) => {
    driver.step([Message.fromPartial({ type: MessageType.HEARTBEAT, from: 2n, to: 1n, term: 1 })]);
    const value = PutRequest.fromPartial({ value: Buffer.alloc(400_000) });
    for (let i = 0; i < 5; i++) {
      proposals.add({ $case: 'put', value }, 5_000, 2n, undefined).catch(() => {});
    }
    while (proposals.hasOutbox) {
      driver.wake();
      await new Promise((resolve) => setImmediate(resolve));
    }
  });
  expect(sizes).toEqual([2, 2, 1]);
});

test('counts a batch of entries that takes more than 100 ms to apply', async () => {
  const fake = new FakeClock();
  let [busyMs, applyMs] = [0, 100];
  const clock = { nowMs: () => fake.nowMs() + busyMs, setTimer: fake.setTimer.bind(fake) };
  const store = new MemoryStore();
  const state = createStateMachine(store, { schedule });
  const endBatch = state.endBatch.bind(state);
  state.endBatch = () => {
    busyMs += applyMs;
    endBatch();
  };
  await withDriver([1n], { clock, store, state }, async ({ raft, driver, proposals }) => {
    raft.campaign();
    const apply = () => {
      const body = { $case: 'clusterVersion', value: { version: '3.7.0' } } as const;
      const applied = proposals.add(body, 60_000, raft.leader, undefined);
      driver.wake();
      return applied;
    };
    await apply();
    expect(driver.slowApplies).toBe(0);
    applyMs = 101;
    await apply();
    expect(driver.slowApplies).toBe(1);
  });
});
