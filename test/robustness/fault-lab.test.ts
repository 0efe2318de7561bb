import { status as grpcStatus } from '@grpc/grpc-js';
import { afterEach, expect, test } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { DiskError, EventKind, ProgressState, Role } from '#proto/raftdeck/inspect.ts';
import { runNode, TestCluster } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';

const ALL = [0, 1, 2];
const LAB = ['--experimental-fault-lab'];

let cluster: TestCluster;
let ids: bigint[] = [];

afterEach(() => cluster?.dispose());

async function start(flags: string[]): Promise<{ leader: number; others: [number, number] }> {
  cluster = await TestCluster.start({ count: 3, fastElections: true, flags });
  const leader = await leaderOf();
  ids = await Promise.all(ALL.map(async (i) => (await inspect(i)).memberId));
  return { leader, others: ALL.filter((i) => i !== leader) as [number, number] };
}

/** Returns the leader's index. This file identifies members by index. */
const leaderOf = async (among = ALL) =>
  cluster.members.indexOf(await cluster.leader(among.map((i) => cluster.at(i))));
const inspect = (i: number, after = 0) =>
  until('the member can be inspected', () =>
    cluster
      .at(i)
      .client.inspect(after)
      .catch(() => undefined),
  );

/** Cuts both ends of every link of the member. */
async function isolate(member: number, durationMs = 0): Promise<void> {
  const cut = (peer: bigint) => ({ peer, cutOutgoing: true, cutIncoming: true });
  const others = ALL.filter((i) => i !== member);
  await cluster
    .at(member)
    .client.setFaults({ links: others.map((i) => cut(ids[i] as bigint)), durationMs });
  for (const i of others) {
    await cluster.at(i).client.setFaults({ links: [cut(ids[member] as bigint)], durationMs });
  }
}

test(
  'Inspect reports progress, peer latency and events on a leader, and the leader on a follower',
  inFull,
  async () => {
    const { leader, others } = await start([]);
    await cluster.at(leader).client.put('k', 'v');
    const seen = await until('both followers have caught up', async () => {
      const view = await inspect(leader);
      // The recentActive flags are reset once per election timeout, and then set again.
      const isActive = view.progress.every(({ recentActive }) => recentActive);
      const isThere = view.progress.every(({ match }) => match === view.lastIndex);
      return isActive && isThere ? view : undefined;
    });
    expect(seen).toMatchObject({ role: Role.LEADER, leader: ids[leader], vote: ids[leader] });
    expect([...(seen.confState?.voters ?? [])].sort()).toEqual([...ids].sort());
    expect(seen.progress).toHaveLength(2);
    for (const { state, recentActive, next } of seen.progress) {
      expect([state, recentActive, next]).toEqual([
        ProgressState.REPLICATE,
        true,
        seen.lastIndex + 1,
      ]);
    }
    const measured = await until('heartbeats are acknowledged', async () => {
      const { peers } = await inspect(leader);
      return peers.every(({ roundTripUs }) => roundTripUs > 0) ? peers : undefined;
    });
    expect(measured.every(({ connected }) => connected)).toBe(true);
    expect(seen.log?.walBytes).toBeGreaterThan(0);
    expect(seen.faultLab).toBe(false);
    const kinds = seen.events.map(({ kind }) => kind);
    expect(kinds[0]).toBe(EventKind.STARTED);
    expect(kinds).toEqual(expect.arrayContaining([EventKind.ROLE, EventKind.LEADER_KNOWN]));
    const known = await inspect(leader, seen.events.at(-1)?.number ?? 0);
    expect(known).toMatchObject({ events: [], eventsLost: false });

    const follower = await inspect(others[0]);
    expect(follower).toMatchObject({ role: Role.FOLLOWER, leader: ids[leader], progress: [] });
    const { electionDeadlineMs = 0, electionElapsedMs = 0 } = follower.timing ?? {};
    expect(follower.timing?.electionTimeoutMs).toBe(500);
    expect(electionDeadlineMs).toBeGreaterThanOrEqual(500);
    expect(electionElapsedMs).toBeLessThanOrEqual(electionDeadlineMs);
  },
);

test(
  'an isolated leader is replaced, and becomes a follower when the link faults expire',
  inFull,
  async () => {
    const { leader, others } = await start(LAB);
    await isolate(leader, 8_000);
    const next = await leaderOf(others);
    await cluster.at(next).client.put('k', 'of the majority');
    const refused = cluster.at(leader).client.get('k', false, 15_000);
    await expect(refused).rejects.toMatchObject({ code: grpcStatus.UNAVAILABLE });
    await until('the leader steps down', async () => (await inspect(leader)).role !== Role.LEADER);
    const back = await until('the old leader follows', async () => {
      const view = await inspect(leader);
      return view.leader === (await inspect(next)).leader && view.leader !== 0n ? view : undefined;
    });
    const kinds = back.events.map(({ kind }) => kind);
    expect(kinds.filter((kind) => kind === EventKind.FAULTS)).toHaveLength(2);
    expect(kinds).toContain(EventKind.LEADER_LOST);
    const { kvs } = await cluster.at(leader).client.get('k');
    expect(kvs[0]?.value.toString()).toBe('of the majority');
  },
);

test(
  'a slow disk delays writes, and a broken or full disk makes the member exit',
  inFull,
  async () => {
    const { leader, others } = await start(LAB);
    for (const i of ALL) await cluster.at(i).client.setFaults({ disk: { syncDelayMs: 200 } });
    const startedAtMs = performance.now();
    await cluster.at(leader).client.put('k', 'late');
    expect(performance.now() - startedAtMs).toBeGreaterThan(190);
    for (const i of ALL) await cluster.at(i).client.setFaults({});
    const [broken, full] = others;
    await cluster.at(broken).client.setFaults({ disk: { error: DiskError.BROKEN } });
    await cluster.at(leader).client.put('k', 'without it');
    const { code, stderr } = await cluster.at(broken).process.exit;
    expect(code).toBe(1);
    expect(stderr).toMatch(/EIO: i\/o error, fdatasync \(injected fault\)/);
    cluster.at(broken).run();
    await until('the restarted member catches up', async () => {
      const there = cluster.at(broken).client.get('k', true);
      const { kvs } = await there.catch(() => ({ kvs: [] }));
      return kvs[0]?.value.toString() === 'without it';
    });
    await cluster.at(full).client.setFaults({ disk: { error: DiskError.FULL } });
    await cluster.at(leader).client.put('k', 'again');
    expect((await cluster.at(full).process.exit).stderr).toMatch(/ENOSPC: no space left on device/);
  },
);

test(
  'fault injection requires --experimental-fault-lab and loopback client URLs',
  inFull,
  async () => {
    await start([]);
    const denied = cluster.at(0).client.setFaults({});
    await expect(denied).rejects.toMatchObject({ code: grpcStatus.UNIMPLEMENTED });
    const open = [
      '--listen-client-urls',
      'http://0.0.0.0:1',
      '--advertise-client-urls',
      'http://x:1',
    ];
    const { code, stderr } = await runNode([...LAB, ...open]).exit;
    expect(code).toBe(2);
    expect(stderr).toMatch(/--experimental-fault-lab requires client URLs on 127.0.0.1/);
  },
);

test('invalid faults are rejected without changing the active faults', inFull, async () => {
  await start(LAB);
  const lasting = { peer: ids[1] as bigint, delayMs: 3 };
  await cluster.at(0).client.setFaults({ links: [lasting] });
  const refused = cluster.at(0).client.setFaults({ links: [{ peer: 1n, delayMs: 1e6 }] });
  await expect(refused).rejects.toMatchObject({
    code: grpcStatus.INVALID_ARGUMENT,
    details: 'raftdeck: faults: at most 60000 ms of delay',
  });
  expect((await inspect(0)).events.filter(({ kind }) => kind === EventKind.FAULTS)).toHaveLength(1);
});
