// Describes an opened snapshot. This file does not load zod, so the renderer may import its values.
import type { ContractError } from '../errors.ts';

export type ArchiveFormat = 'gz' | 'zip' | 'tar' | 'tar.gz';

/** A database that was copied from a data folder has no checksum. */
export type ChecksumState = 'checking' | 'verified' | 'mismatch' | 'absent';

/** The parts of a file that cannot be read. Keys may be missing, outdated, or shown although they were deleted. */
export interface SnapshotDamage {
  /** The number of bytes that are missing from the end of a truncated file; 0 if it has its full length. */
  missingBytes: number;
  /** The number of pages and rows that were skipped. */
  skipped: number;
}

/** The numbers of lines in the recording of a failed test. */
export interface ArtifactRequests {
  requests: number;
  /** The first lines of a very long recording are not read. */
  older: number;
  unreadable: number;
}

export interface SnapshotInfo {
  /** The absolute path of the file, or only its name if it was uploaded from a browser. */
  path: string;
  fileBytes: number;
  modifiedMs: number;
  /** Null if the file is not an archive. */
  archive: ArchiveFormat | null;
  /** The name of the snapshot inside a zip or tar file. */
  archiveEntry?: string | null;
  /** The other databases in the archive, and the packed files in it that could not be examined. */
  otherEntries?: string[];
  /** The size of the database, after unpacking. */
  databaseBytes: number;
  revision: number;
  /** History before this revision is not in the file. 0 if the store was never compacted. */
  compactRevision: number;
  keys: number;
  /** The number of retained versions, including deletions. */
  versions: number;
  leases: number;
  /** The cluster version, such as 3.5; null if the file does not record it. */
  etcdVersion: string | null;
  /** The names of the members of the cluster that wrote the file. */
  members: string[];
  /** The ID of that cluster, in hex, if it is etcd and still has its initial members. Otherwise it matches no cluster. */
  likelyClusterId: string;
  /** The storage id of the cluster whose backup record names the file, or the series that it belongs to. */
  backupOf?: string | undefined;
  /** The storage id of the cluster for which the user last opened the file. */
  openedFrom?: string | undefined;
  checksum: ChecksumState;
  /** Null if every page was readable. */
  damage: SnapshotDamage | null;
  /** Set if the file is in the kept folder of a failed test that recorded its requests. */
  keptRequests?: ArtifactRequests;
}

/** Returns true if the keys may differ from those that the cluster had, so that a comparison can be wrong. */
export function isUnreliable(snapshot: SnapshotInfo | undefined): boolean {
  return snapshot !== undefined && (snapshot.damage !== null || snapshot.checksum === 'mismatch');
}

/** A snapshot of the last run that could not be reopened. */
export interface LostSnapshot {
  path: string;
  reason: 'missing' | 'changed' | 'uploaded' | 'failed';
  /** Set if the reason is `failed`. */
  error?: ContractError;
}

export interface OpenProgress {
  phase: 'unpacking' | 'indexing';
  /** From 0 to 1, within the phase. */
  fraction: number;
}

/** The limit on the unpacked size of an archive, and on an upload. It is twice etcd's largest recommended quota. */
export const MAX_UNPACKED_GIB = 16;
export const UPLOAD_CHUNK_BYTES = 1024 * 1024;
