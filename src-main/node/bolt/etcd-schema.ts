/* Presents the state as etcd's buckets, which README.md lists. */
import { compareBytes, idToHex } from '#base/bytes.ts';
import { compareVersions } from '#base/version.ts';
import { AlarmMember, type Member } from '#proto/etcd/rpc.ts';
import { compactedRows } from '../mvcc/compacted-rows.ts';
import { Pacer } from '../mvcc/pacer.ts';
import type { Schedule } from '../mvcc/schedule.ts';
import { decodeAccess, META_ACCESS, ROLE_BOUNDS, USER_BOUNDS } from '../storage/schema/access.ts';
import {
  decodeApplied,
  decodeCompaction,
  META_APPLIED,
  META_CLUSTER_VERSION,
  META_COMPACTION,
} from '../storage/schema/meta.ts';
import { decodeIdKey, U64_BYTES, writeU64 } from '../storage/schema/numbers.ts';
import {
  decodeAlarmKey,
  decodeLease,
  decodeMember,
  encodeLease,
} from '../storage/schema/small-tables.ts';
import type { RangeBounds, StateView } from '../storage/types.ts';
import { etcdKeyRow, etcdRevision } from './etcd-rows.ts';
import type { BoltBucket, BoltRow } from './writer.ts';

/** The file uses nothing from later versions, and etcd 3.5 and 3.6 exit if its cluster version is above their own. */
const MAX_FILE_VERSION = '3.5.0';

/** The row with the applied index. It can differ between members whose state is equal. */
export const CONSISTENT_INDEX = 'consistent_index';
export const META_BUCKET = 'meta';
export const AUTH_BUCKET = 'auth';
export const ROLES_BUCKET = 'authRoles';
export const USERS_BUCKET = 'authUsers';
export const AUTH_ENABLED = 'authEnabled';
export const AUTH_REVISION = 'authRevision';

const NOTHING: Buffer = Buffer.alloc(0);

/** Returns all buckets of etcd 3.4, in order. Each can be read once, while the view is open. */
export function etcdBuckets(
  view: StateView,
  schedule: Schedule,
  signal?: AbortSignal,
): BoltBucket[] {
  const pacer = new Pacer(schedule, signal);
  return [
    { name: 'alarm', rows: alarmRows(view) },
    { name: AUTH_BUCKET, rows: accessRows(view) },
    { name: ROLES_BUCKET, rows: rowsBehind(view, ROLE_BOUNDS) },
    { name: USERS_BUCKET, rows: rowsBehind(view, USER_BOUNDS) },
    { name: 'cluster', rows: clusterRows(view) },
    { name: 'key', rows: keyRows(view, pacer) },
    { name: 'lease', rows: leaseRows(view, pacer) },
    { name: 'members', rows: memberRows(view) },
    { name: 'members_removed', rows: removedRows(view) },
    { name: META_BUCKET, rows: metaRows(view) },
  ];
}

async function* keyRows(view: StateView, pacer: Pacer): AsyncGenerator<BoltRow, undefined> {
  for await (const row of compactedRows(view, pacer)) yield etcdKeyRow(row);
  return undefined;
}

async function* leaseRows(view: StateView, pacer: Pacer): AsyncGenerator<BoltRow, undefined> {
  for (const { key, value } of view.range('leases', {})) {
    // Our record uses the same field numbers as etcd's leasepb.Lease.
    yield { key, value: encodeLease(decodeLease(value)) };
    if (pacer.spend(value.length)) await pacer.nextSlice();
  }
  return undefined;
}

/** An alarm is stored as the key of its row. */
function alarmRows(view: StateView): BoltRow[] {
  const alarms = Array.from(view.range('alarms', {}), ({ key }) => decodeAlarmKey(key));
  return sorted(
    alarms.map((alarm) => ({
      key: Buffer.from(AlarmMember.encode(alarm).finish()),
      value: NOTHING,
    })),
  );
}

/** Returns no rows if authentication was never set up; etcd creates missing ones. */
function accessRows(view: StateView): BoltRow[] {
  const row = view.get('meta', META_ACCESS);
  if (row === undefined) return [];
  const { enabled, revision } = decodeAccess(row);
  const number = Buffer.alloc(U64_BYTES);
  writeU64(number, revision, 0);
  return [textRow(AUTH_ENABLED, Buffer.of(enabled ? 1 : 0)), textRow(AUTH_REVISION, number)];
}

/** Users and roles are stored in etcd's encoding, under a key prefix. */
function rowsBehind(view: StateView, bounds: RangeBounds & { gte: Uint8Array }): BoltRow[] {
  return Array.from(view.range('meta', bounds), ({ key, value }) => ({
    key: key.subarray(bounds.gte.length),
    value,
  }));
}

function clusterRows(view: StateView): BoltRow[] {
  const version = view.get('meta', META_CLUSTER_VERSION)?.toString();
  if (version === undefined) return [];
  const isNewer = compareVersions(version, MAX_FILE_VERSION) > 0;
  return [textRow('clusterVersion', isNewer ? MAX_FILE_VERSION : version)];
}

function memberRows(view: StateView): BoltRow[] {
  const members = Array.from(view.range('members', {}), ({ value }) => value)
    .filter((value) => value.length > 0)
    .map((value) => decodeMember(value));
  return sorted(members.map((member) => textRow(idToHex(member.ID), memberJson(member))));
}

function removedRows(view: StateView): BoltRow[] {
  const removed = Array.from(view.range('members', {}))
    .filter(({ value }) => value.length === 0)
    .map(({ key }) => decodeIdKey(key));
  return sorted(removed.map((id) => textRow(idToHex(id), 'removed')));
}

/** Encodes a member as etcd's JSON. The ID is spliced in as text, because it does not fit a JavaScript number. */
function memberJson({ ID, name, peerURLs, clientURLs, isLearner }: Member): string {
  const rest = JSON.stringify({
    peerURLs,
    ...(isLearner && { isLearner }),
    ...(name !== '' && { name }),
    ...(clientURLs.length > 0 && { clientURLs }),
  });
  return `{"id":${ID},${rest.slice(1)}`;
}

function metaRows(view: StateView): BoltRow[] {
  const rows: BoltRow[] = [];
  const applied = view.get('meta', META_APPLIED);
  if (applied !== undefined) {
    const index = Buffer.alloc(U64_BYTES);
    writeU64(index, decodeApplied(applied).index, 0);
    rows.push(textRow(CONSISTENT_INDEX, index));
  }
  const compaction = view.get('meta', META_COMPACTION);
  const scheduled = compaction === undefined ? 0 : decodeCompaction(compaction).scheduled;
  if (scheduled > 0) {
    // The output omits compacted rows, so its compaction is finished even if the local one is not.
    rows.push(textRow('finishedCompactRev', etcdRevision(scheduled, 0)));
    rows.push(textRow('scheduledCompactRev', etcdRevision(scheduled, 0)));
  }
  return rows;
}

function textRow(key: string, value: string | Buffer): BoltRow {
  return { key: Buffer.from(key), value: Buffer.from(value) };
}

function sorted(rows: BoltRow[]): BoltRow[] {
  return rows.sort((a, b) => compareBytes(a.key, b.key));
}
