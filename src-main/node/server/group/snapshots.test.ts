// @module-tag integration
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { type Clock, systemClock } from '#base/clock.ts';
import { silentLogger } from '#base/logger.ts';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { Message, MessageType } from '#proto/raftdeck/raft.ts';
import { Cluster } from '../../raft/testing/cluster.ts';
import { LmdbStateStore, MAX_VIEWS } from '../../storage/lmdb-store.ts';
import { RaftEvents } from '../inspect/raft-events.ts';
import { systemDisk } from '../start/system-io.ts';
import { type SnapshotSender, Snapshots } from './snapshots.ts';

let dir: string;
let store: LmdbStateStore;
beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), 'raftdeck-snapshots-'));
  store = await LmdbStateStore.open(dir);
});
afterEach(async () => {
  await store.close();
  rmSync(dir, { recursive: true, force: true });
});

interface Setup {
  snapshots: Snapshots;
  stepped: Message[];
  events: RaftEvents;
  /** Simulates Raft requesting a snapshot for another member. */
  ask(sender: SnapshotSender): void;
}

/** `pendingSnapshot` is the index of the snapshot that Raft reports as accepted. */
function setup(pendingSnapshot?: number, clock: Clock = systemClock): Setup {
  const cluster = new Cluster({ voters: 1 });
  cluster.elect(1);
  const raft = cluster.raft(1);
  const stepped: Message[] = [];
  const events = new RaftEvents(() => 0);
  const snapshots = new Snapshots({
    dir,
    disk: systemDisk,
    clock,
    store,
    state: raft,
    raft: { pendingSnapshot, snapshotMeta: (index) => raft.snapshotMeta(index) },
    step: (messages) => stepped.push(...messages),
    logger: silentLogger,
    events,
  });
  const message = Message.fromPartial({ type: MessageType.SNAPSHOT, from: 1n, to: 2n });
  return { snapshots, stepped, events, ask: (sender) => snapshots.send(message, sender) };
}

async function openViews(count: number): Promise<void> {
  const views = await Promise.all(Array.from({ length: count }, () => store.openView()));
  for (const view of views) view.end();
}

test('releases the state view when sending a snapshot fails', async () => {
  const { stepped, ask } = setup();
  const senders: SnapshotSender[] = [
    () => Promise.reject(new Error('refused')),
    async (_to, _header, chunks) => {
      for await (const chunk of chunks) throw new Error(`lost after ${chunk.length} bytes`);
    },
  ];
  for (const sender of senders) {
    for (let times = 1; times <= MAX_VIEWS; times++) {
      ask(sender);
      await expect.poll(() => stepped.length).toBe(1);
      expect(stepped.pop()).toMatchObject({ reject: true });
    }
    await expect.poll(() => openViews(MAX_VIEWS).then(() => 'all', String)).toBe('all');
  }
});

test('reports a failed send to Raft while clients hold every view, and succeeds on retry', async () => {
  const { stepped, ask } = setup();
  const sent: bigint[] = [];
  const send: SnapshotSender = async (to, _header, chunks) => {
    for await (const chunk of chunks) expect(chunk.length).toBeGreaterThan(0);
    sent.push(to);
  };
  const views = await Promise.all(Array.from({ length: MAX_VIEWS }, () => store.openView()));
  ask(send);
  const failed = { type: MessageType.SNAPSHOT_STATUS, from: 2n, reject: true };
  expect(stepped.splice(0)).toMatchObject([failed]);
  for (const view of views) view.end();
  // Retries, as Raft does on its next heartbeat.
  await expect
    .poll(() => {
      ask(send);
      return sent;
    })
    .toEqual([2n]);
  expect(stepped.at(-1)).toMatchObject({ ...failed, reject: false });
});

test('the new state is not readable before its replacement has been announced', async () => {
  const clock = new FakeClock();
  const { snapshots, stepped } = setup(9, clock);
  const source = await LmdbStateStore.open(join(dir, 'source'));
  const key = Buffer.from('k');
  source.put('meta', key, Buffer.from('new'));
  store.put('meta', key, Buffer.from('old'));
  // Writes enough data that closing and removing the old file is slow.
  for (let i = 0; i < 2_000; i++) store.put('meta', Buffer.from(`fill${i}`), Buffer.alloc(1_000));
  await Promise.all([source.flush(), store.flush()]);
  const meta = { index: 9, term: 2, confState: undefined };
  const message = Message.fromPartial({ type: MessageType.SNAPSHOT, from: 2n, snapshot: meta });
  const received = snapshots.receive(2n, { group: 0, message }, source.exportSnapshot());
  await expect.poll(() => stepped.length).toBe(1);
  let isReplaced = false;
  let isOver = false;
  const seen = new Set<string>();
  const check = () => {
    seen.add(`${store.get('meta', key)}, ${isReplaced ? 'known' : 'not known'}`);
    if (!isOver) setImmediate(check);
  };
  check();
  await snapshots.install(meta, () => {
    isReplaced = true;
    // A long installation must not fail the transfer.
    clock.advance(600_000);
  });
  isOver = true;
  await received;
  check();
  expect([...seen]).toEqual(['old, not known', 'new, known']);
  await source.close();
});
