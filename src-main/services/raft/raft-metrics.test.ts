import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { Access } from '#remote/access.ts';
import { MetricsSource } from '../shared/metrics-source.ts';
import { RaftMetrics } from './raft-metrics.ts';

const PEER = 'etcd_network_peer_round_trip_time_seconds';
const WAL = 'etcd_disk_wal_fsync_duration_seconds';
const text = (syncs: number, seconds: number, trips: number, tripSeconds: number) =>
  [
    'etcd_server_id{server_id="a1"} 1',
    `${WAL}_sum ${seconds}\n${WAL}_count ${syncs}`,
    `${PEER}_sum{To="b"} ${tripSeconds}\n${PEER}_count{To="b"} ${trips}`,
    'etcd_server_leader_changes_seen_total 2',
  ].join('\n');

let server: Server;
let url = '';
let answer: string | null = null;
let nowMs = 0;
beforeEach(async () => {
  server = createServer((_, response) => {
    response.statusCode = answer === null ? 404 : 200;
    response.end(answer ?? '');
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterEach(() => {
  server.close();
  server.closeAllConnections();
});

const member = () => ({ memberId: 'a1', clientUrl: url });
const newMetrics = () =>
  new RaftMetrics(new MetricsSource(new Access()), {
    nowMs: () => nowMs,
    setTimer: () => () => {},
  });

it('reports the means since the previous scrape', async () => {
  const metrics = newMetrics();
  const read = async (text: string | null) => {
    answer = text;
    nowMs += 5_000;
    await metrics.read(member());
    return metrics.of(member(), new Map([['b', 'n2']]));
  };
  const trip = (ms: number) => [{ name: 'n2', ms: expect.closeTo(ms) }];
  expect(await read(text(10, 0.1, 4, 0.008))).toMatchObject({
    walSyncMs: expect.closeTo(10),
    roundTrips: trip(2),
    leaderChanges: 2,
    pendingProposals: null,
  });
  expect(await read(text(20, 0.3, 8, 0.02))).toMatchObject({
    walSyncMs: expect.closeTo(20),
    roundTrips: trip(3),
  });
  // Without new samples, the last metrics remain. A read that comes too soon sends no request.
  expect(await read(text(20, 0.3, 8, 0.02))).toMatchObject({ walSyncMs: expect.closeTo(20) });
  answer = null;
  await metrics.read(member());
  expect(metrics.of(member(), new Map())).not.toBeNull();
  // The member restarted, which reset its counters.
  expect(await read(text(2, 0.01, 1, 0.001))).toMatchObject({
    walSyncMs: expect.closeTo(5),
    roundTrips: trip(1),
  });
  expect(await read(null)).toBeNull();
});

it('ignores the metrics of another member behind a gateway', async () => {
  const metrics = newMetrics();
  const read = async (id: string, changes: number) => {
    answer = `etcd_server_id{server_id="${id}"} 1\netcd_server_leader_changes_seen_total ${changes}`;
    nowMs += 5_000;
    await metrics.read(member());
    return metrics.of(member(), new Map())?.leaderChanges;
  };
  expect(await read('a1', 2)).toBe(2);
  expect(await read('b2', 9)).toBe(2);
  expect(await read('a1', 3)).toBe(3);
  nowMs += 60_000;
  expect(await read('b2', 9)).toBeUndefined();
});

it('reports a member as disconnected instead of with a round trip of 0', async () => {
  const metrics = newMetrics();
  const read = async (trips: number, active?: number, names = new Map([['b', 'n2']])) => {
    const peers = `etcd_network_active_peers{Local="a1",Remote="b"} ${active}`;
    answer = `${text(1, 1, trips, 0.008)}\n${active === undefined ? '' : peers}`;
    nowMs += 5_000;
    await metrics.read(member());
    const { roundTrips, disconnected } = metrics.of(member(), names) ?? {};
    return [roundTrips?.length, disconnected];
  };
  expect(await read(4, 1)).toEqual([1, []]);
  // The connection is lost before the next probe fails.
  expect(await read(4, 0)).toEqual([0, ['n2']]);
  expect(await read(5)).toEqual([0, ['n2']]);
  // The connection is back, but the last probe still failed.
  expect(await read(6, 1)).toEqual([0, []]);
  // The member was removed.
  expect(await read(6, 0, new Map())).toEqual([0, []]);
});
