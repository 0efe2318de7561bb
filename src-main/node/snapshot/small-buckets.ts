// Reads everything but the keys from etcd's buckets, which bolt/README.md lists.
import { createHash } from 'node:crypto';
import { idToHex } from '#base/bytes.ts';
import type { StoredMember } from '#base/snapshot-reports.ts';
import { Role, User } from '#proto/etcd/authpb.ts';
import { AlarmMember, AlarmType } from '#proto/etcd/rpc.ts';
import { LeaseRecord } from '#proto/raftdeck/internal.ts';
import type { Bucket, PageReader } from '../bolt/pages.ts';
import { readU64 } from '../storage/schema/numbers.ts';

export const KEY_BUCKET = 'key';

export interface SmallBuckets {
  leases: Map<bigint, LeaseRecord>;
  scheduledCompaction: number;
  finishedCompaction: number;
  appliedIndex: number;
  etcdVersion: string | null;
  /** By ID, in hex. */
  members: Map<string, StoredMember>;
  alarms: Set<string>;
  /** The number of unreadable pages and rows. */
  skipped: number;
}

export function readSmallBuckets(reader: PageReader, buckets: Map<string, Bucket>): SmallBuckets {
  const found: SmallBuckets = {
    leases: new Map(),
    scheduledCompaction: 0,
    finishedCompaction: 0,
    appliedIndex: 0,
    etcdVersion: null,
    members: new Map(),
    alarms: new Set(),
    skipped: 0,
  };
  for (const [name, bucket] of buckets) {
    if (name === KEY_BUCKET) continue;
    const skipped = reader.eachRow(bucket, ({ bytes }, { keyAt, valueAt, end }) => {
      try {
        takeRow(
          found,
          name,
          bytes.toString('latin1', keyAt, valueAt),
          bytes.subarray(valueAt, end),
        );
        return true;
      } catch {
        return false;
      }
    });
    found.skipped += skipped;
  }
  return found;
}

/** A snapshot does not store its cluster's ID, but etcd derives that from the IDs of the initial members. */
export function likelyClusterId({ members }: SmallBuckets): string {
  const ids = [...members.keys()].map((id) => id.padStart(16, '0')).sort();
  return idToHex(createHash('sha1').update(ids.join(''), 'hex').digest().readBigUInt64BE());
}

/** Throws if the row is malformed. */
function takeRow(found: SmallBuckets, bucket: string, key: string, value: Buffer): void {
  if (bucket === 'lease') {
    const lease = LeaseRecord.decode(value);
    found.leases.set(lease.id, lease);
  } else if (bucket === 'members') {
    const { name, peerURLs, isLearner } = JSON.parse(value.toString()) as Record<string, unknown>;
    found.members.set(key, {
      name: typeof name === 'string' ? name : '',
      peerUrls: Array.isArray(peerURLs) ? peerURLs.map(String) : [],
      isLearner: isLearner === true,
    });
  } else if (bucket === 'alarm') {
    const { alarm } = AlarmMember.decode(Buffer.from(key, 'latin1'));
    if (alarm === AlarmType.NOSPACE) found.alarms.add('NOSPACE');
    if (alarm === AlarmType.CORRUPT) found.alarms.add('CORRUPT');
  } else if (bucket === 'authUsers') {
    User.decode(value);
  } else if (bucket === 'authRoles') {
    Role.decode(value);
  } else if (bucket === 'cluster' && key === 'clusterVersion') {
    found.etcdVersion = /^\d+\.\d+/.exec(value.toString())?.[0] ?? null;
  } else if (bucket === 'meta') {
    if (key === 'scheduledCompactRev') found.scheduledCompaction = readU64(value, 0);
    if (key === 'finishedCompactRev') found.finishedCompaction = readU64(value, 0);
    if (key === 'consistent_index') found.appliedIndex = readU64(value, 0);
  }
}
