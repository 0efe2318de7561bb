// Verifies every page in use. A snapshot's checksum proves only the transfer, because etcd hashes what it sends.
import { compareBytes } from '#base/bytes.ts';
import { CodedError, errorMessage } from '#base/errors.ts';
import type { CheckedSnapshot, SnapshotFailure, SnapshotReport } from '#base/snapshot-reports.ts';
import {
  type Bucket,
  branchOf,
  type Page,
  PageReader,
  type RowSpan,
  rowOf,
} from '../bolt/pages.ts';
import { getRevisions, type Scanned, scanDatabase, scanFailure } from './scan.ts';
import { likelyClusterId } from './small-buckets.ts';
import type { Versions } from './versions.ts';

const REASONS: readonly string[] = ['notBolt', 'notEtcd', 'truncated', 'damaged', 'busy'];

export function describeFailure(error: unknown): SnapshotReport {
  const isKnown = error instanceof CodedError && REASONS.includes(error.code);
  const reason = isKnown ? (error.code as SnapshotFailure) : 'other';
  return { kind: 'failed', reason, details: errorMessage(error) };
}

/** Throws CodedError<SnapshotFailure> if any page or row is unreadable. */
export async function scanIntact(fd: number): Promise<Scanned> {
  const scanned = await scanDatabase({ fd });
  if (scanned.skipped > 0) throw scanFailure('damaged');
  return scanned;
}

/** Throws CodedError<SnapshotFailure>. */
export function checkScanned(scanned: Scanned, fd: number): CheckedSnapshot {
  const { meta, etcdVersion, members, alarms } = scanned;
  const reader = new PageReader(fd, meta);
  const roots = [meta.rootPage, ...reader.buckets().buckets.values()];
  if (!roots.every((root) => isOrdered(reader, root))) throw scanFailure('damaged');
  const { revision } = getRevisions(scanned);
  const counts = countKeys(scanned.versions);
  return {
    revision,
    ...counts,
    etcdVersion,
    members: [...members.values()],
    alarms: [...alarms],
    likelyClusterId: likelyClusterId(scanned),
  };
}

/** Counts the keys whose newest version is not a deletion. */
function countKeys(versions: Versions): Pick<CheckedSnapshot, 'keys' | 'permanentKeys'> {
  const isCounted = new Uint8Array(versions.keys.count);
  const counts = { keys: 0, permanentKeys: 0 };
  for (let row = versions.count - 1; row >= 0; row--) {
    const id = versions.keyId.get(row);
    if (isCounted[id]) continue;
    isCounted[id] = 1;
    if (!versions.isPut(row)) continue;
    counts.keys++;
    if (versions.lease(row) === 0n) counts.permanentKeys++;
  }
  return counts;
}

/**
 * Returns whether a subtree's keys ascend within [low, high). etcd searches by the keys of the branches, which a scan
 * never reads. The scan has already ruled out cycles.
 */
function isOrdered(reader: PageReader, root: Bucket, low?: Buffer, high?: Buffer): boolean {
  const page = typeof root === 'number' ? reader.page(root) : root;
  if (page === null) return false;
  // Only the root of a bucket may be empty.
  if (page.count === 0) return low === undefined;
  if (page.isLeaf) return isLeafOrdered(page, low, high);
  const children: { key: Buffer; child: number }[] = [];
  for (let i = 0; i < page.count; i++) {
    const { key, child } = branchOf(page, i);
    if (key === null) return false;
    // Reading a child overwrites the page.
    children.push({ key: Buffer.from(key), child });
  }
  return children.every(({ key, child }, i) => {
    const next = children[i + 1]?.key ?? high;
    if (low !== undefined && compareBytes(key, low) < 0) return false;
    if (next !== undefined && compareBytes(key, next) >= 0) return false;
    return isOrdered(reader, child, key, next);
  });
}

/** Compares the keys in place, because a copy of each would take most of the time of a check. */
function isLeafOrdered(page: Page, low: Buffer | undefined, high: Buffer | undefined): boolean {
  const { bytes } = page;
  let last = rowOf(page, 0);
  if (last === null) return false;
  if (low !== undefined && low.compare(bytes, last.keyAt, last.valueAt) > 0) return false;
  for (let i = 1; i < page.count; i++) {
    const row = rowOf(page, i);
    if (row === null || !isBefore(bytes, last, row)) return false;
    last = row;
  }
  return high === undefined || high.compare(bytes, last.keyAt, last.valueAt) > 0;
}

function isBefore(bytes: Buffer, first: RowSpan, second: RowSpan): boolean {
  let a = first.keyAt;
  let b = second.keyAt;
  for (; a < first.valueAt && b < second.valueAt; a++, b++) {
    if (bytes[a] !== bytes[b]) return (bytes[a] as number) < (bytes[b] as number);
  }
  return b < second.valueAt;
}
