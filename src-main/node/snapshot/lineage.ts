/*
 * Decides from their contents whether one snapshot continues another. The cluster ID is derived from flags, and the
 * revision of a wiped or restored cluster can overtake the old one, so neither is evidence.
 */
import { firstIndex } from '#base/first-index.ts';
import type { Lineage } from '#base/snapshot-reports.ts';
import { scanIntact } from './check.ts';
import { NO_ROW, SnapshotStore } from './store.ts';

const NO_END = Buffer.alloc(0);

/** Throws CodedError<SnapshotFailure> if either file is damaged. */
export async function lineageOf(olderFd: number, newerFd: number): Promise<Lineage> {
  const before = await scanIntact(olderFd);
  const after = await scanIntact(newerFd);
  const older = new SnapshotStore(before, olderFd);
  const newer = new SnapshotStore(after, newerFd);
  const { revision } = older;
  if (newer.revision < revision) return 'diverged';
  const sharedRevision = newestSharedWrite(older, newer);
  if (sharedRevision === null) return 'diverged';
  if (newer.compactRevision <= revision) {
    const hasAllKeys = newer.count(newer.all, revision) === older.count(older.all, revision);
    return hasAllKeys && haveSameHistory(older, newer) ? 'contains' : 'diverged';
  }
  // Each revision takes a Raft entry, and a restore resets the index. A cluster on a database has no members or entries.
  const entries = after.appliedIndex - before.appliedIndex;
  if (after.members.size > 0 && entries < newer.revision - revision) return 'diverged';
  return coversAllKeys(older, sharedRevision) ? 'continues' : 'unknown';
}

/**
 * Checks every key of `newer` that was created by the revision of `older`. Returns the revision of the newest write that
 * both record, 0 if there is none, or null if they disagree.
 */
function newestSharedWrite(older: SnapshotStore, newer: SnapshotStore): number | null {
  const { revision } = older;
  const { create, mod, version } = newer.versions;
  const earliest = Math.max(revision, newer.compactRevision);
  let shared = 0;
  for (let rank = 0, { high } = newer.all; rank < high; rank++) {
    const row = newer.rowAt(rank, earliest);
    if (row === NO_ROW || create.get(row) > revision) continue;
    const ranks = older.ranks(newer.versions.key(row), NO_END);
    const oldRow = ranks.low === ranks.high ? NO_ROW : older.rowAt(ranks.low, revision);
    if (oldRow === NO_ROW || older.versions.create.get(oldRow) !== create.get(row)) return null;
    if (mod.get(row) <= revision) {
      if (!bytesOf(older, oldRow).equals(bytesOf(newer, row))) return null;
      shared = Math.max(shared, mod.get(row));
    } else {
      const puts = version.get(row) - older.versions.version.get(oldRow);
      if (puts < 1 || puts > mod.get(row) - revision) return null;
      shared = Math.max(shared, create.get(row));
    }
  }
  return shared;
}

/** Compares the revisions that both snapshots retain. */
function haveSameHistory(older: SnapshotStore, newer: SnapshotStore): boolean {
  const rowAfter = ({ versions }: SnapshotStore, revision: number): number =>
    firstIndex(0, versions.count, (row) => versions.mod.get(row) > revision);
  const compacted = Math.max(older.compactRevision, newer.compactRevision);
  const oldStart = rowAfter(older, compacted);
  const newStart = rowAfter(newer, compacted);
  const count = older.versions.count - oldStart;
  if (rowAfter(newer, older.revision) - newStart !== count) return false;
  for (let i = 0; i < count; i++) {
    if (!bytesOf(older, oldStart + i).equals(bytesOf(newer, newStart + i))) return false;
  }
  return true;
}

/**
 * Returns whether every key was created in the shared history. Early keys alone prove nothing, because a setup script
 * writes them identically after a wipe. Keys with a lease are expected to disappear, and do not count.
 */
function coversAllKeys(older: SnapshotStore, sharedRevision: number): boolean {
  const { versions, revision, all } = older;
  if (sharedRevision === 0) return older.count(all, revision) === 0;
  for (let rank = 0; rank < all.high; rank++) {
    const row = older.rowAt(rank, revision);
    if (row === NO_ROW || versions.lease(row) !== 0n) continue;
    if (versions.create.get(row) > sharedRevision) return false;
  }
  return true;
}

function bytesOf(store: SnapshotStore, row: number): Buffer {
  const bytes = Buffer.allocUnsafe(store.versions.length.get(row));
  store.read(row, bytes, 0);
  return bytes;
}
