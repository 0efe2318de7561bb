/** Reads what identifies the history of a key range, so that a resumed watch can detect a wipe or a restore. */
import { createHash } from 'node:crypto';
import type { CallParsed } from '#contract/calls.ts';
import type { SnapshotOrigin } from '#contract/storage/storage.ts';
import type { HistoryEvidence, KeyVersion, RangeState } from '#contract/watch/watch.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import {
  KVService,
  RangeRequest,
  RangeRequest_SortOrder,
  RangeRequest_SortTarget,
} from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import { toRange } from '../keys/keys.ts';
import { MemberClient } from '../members/member-client.ts';
import type { ClusterMonitor } from '../overview/cluster-monitor.ts';
import { readOrigin, readStartTimes } from '../storage/snapshot-origin.ts';

/** To find the newest key, the server loads every value of the range. */
const MAX_SORTED_KEYS = 10_000;
const LEADER_TIMEOUT_MS = 2_000;

export async function readEvidence(
  { etcd, monitor }: { etcd: EtcdConnection; monitor: ClusterMonitor },
  input: CallParsed<'watch.evidence'>,
): Promise<HistoryEvidence> {
  const [state, origin] = await Promise.all([
    readState(etcd, input).catch(nullIfCompacted),
    // Some users and proxies cannot read a member's status. The keys are evidence without it.
    leaderOrigin(etcd, monitor, toRange(input).key).catch(() => undefined),
  ]);
  return { state, origin };
}

/** The hash is short, because it is saved to a file and the value may be a secret. */
export function valueHash(value: Uint8Array): string {
  return createHash('sha256').update(value).digest('hex').slice(0, 8);
}

async function readState(
  etcd: EtcdConnection,
  input: CallParsed<'watch.evidence'>,
): Promise<RangeState> {
  const { revision, witness: key } = input;
  const range = { ...toRange(input), revision };
  const named = key === undefined ? null : await etcd.range({ key: Buffer.from(key), revision });
  const witness = versionOf(named?.kvs[0]);
  // kine cannot sort, and not all of its versions count at an old revision.
  if (etcd.isKine) return { count: null, newest: null, witness };
  const { count } = await etcd.range({ ...range, countOnly: true });
  if (count === 0 || count > MAX_SORTED_KEYS) return { count, newest: null, witness };
  const { kvs } = await etcd.range({
    ...range,
    sortTarget: RangeRequest_SortTarget.MOD,
    sortOrder: RangeRequest_SortOrder.DESCEND,
    limit: 1,
  });
  return { count, newest: versionOf(kvs[0]), witness };
}

function versionOf(row: KeyValue | undefined): KeyVersion | null {
  if (row === undefined) return null;
  return { key: row.key, modRevision: row.modRevision, valueHash: valueHash(row.value) };
}

function nullIfCompacted(error: unknown): null {
  if (error instanceof RemoteError && error.code === 'Compacted') return null;
  throw error;
}

async function leaderOrigin(
  etcd: EtcdConnection,
  monitor: ClusterMonitor,
  key: Buffer,
): Promise<SnapshotOrigin | undefined> {
  const { nodes } = await monitor.until(
    ({ leader, cluster }) => leader !== null || cluster.health !== 'starting',
    LEADER_TIMEOUT_MS,
  );
  const leader = nodes.find(({ role }) => role === 'leader');
  if (leader === undefined) return undefined;
  const member = new MemberClient(etcd, leader);
  try {
    // A deposed leader would report an old term, but it cannot serve a linearizable read.
    const request = RangeRequest.create({ key, countOnly: true });
    const [startTimes] = await Promise.all([
      readStartTimes(nodes, monitor.metrics),
      member.read(KVService.range, request, { timeoutMs: LEADER_TIMEOUT_MS }),
    ]);
    return await readOrigin(member, startTimes);
  } finally {
    member.dispose();
  }
}
