/** What the app and its snapshot server, a child process, exchange. */
import { crc32c } from './crc32c.ts';

/** The first argument that makes the node serve a snapshot. */
export const SNAPSHOT_MODE = '--serve-snapshot';
/** The child inherits the open database under this descriptor. */
export const DATABASE_FD = 4;
/** With this second argument, the file may be in use, and the child copies what it reads to COPY_FD. */
export const COPY_FLAG = '--copy';
export const COPY_FD = 5;
/** With this second argument, the file is still being downloaded, and the app sends a DownloadState after each write. */
export const DOWNLOAD_FLAG = '--download';
/** With this third argument, the child reports samples of the download. */
export const SAMPLE_FLAG = '--sample';
/** With this second argument, the child verifies the database instead of serving it. */
export const CHECK_FLAG = '--check';
/** With this second argument, the child examines the database of a member instead of serving it. */
export const MEMBER_FLAG = '--member';
/** With this second argument, the child compares the database with the one under OLDER_FD instead of serving it. */
export const COMPARE_FLAG = '--compare';
export const OLDER_FD = 5;
/** The address under which the app knows the server. It is never resolved, because the app dials the socket. */
export const SNAPSHOT_ENDPOINT = 'http://snapshot.invalid:2379';

export type DownloadState = 'grown' | 'complete';

/** A version that stands for several. The sum of the samples below a prefix estimates its size. */
export interface SizeSample {
  /** In Latin-1. */
  key: string;
  bytes: number;
}

export interface SnapshotContents {
  databaseBytes: number;
  revision: number;
  compactRevision: number;
  keys: number;
  versions: number;
  leases: number;
  etcdVersion: string | null;
  members: string[];
  likelyClusterId: string;
  hasChecksum: boolean;
  missingBytes: number;
  /** The number of unreadable pages and rows. */
  skipped: number;
}

export interface StoredMember {
  /** Empty if the member has never started. */
  name: string;
  peerUrls: string[];
  isLearner: boolean;
}

/** Describes a database in which every page is readable. */
export interface CheckedSnapshot {
  revision: number;
  keys: number;
  /** The number of keys without a lease. */
  permanentKeys: number;
  etcdVersion: string | null;
  members: StoredMember[];
  /** NOSPACE or CORRUPT. */
  alarms: string[];
  likelyClusterId: string;
}

/** Also has what tells the databases of one cluster apart. */
export interface CheckedDatabase {
  snapshot: CheckedSnapshot;
  /** The index of the last applied entry of the Raft log. */
  appliedIndex: number;
  /** By ID, in hex. */
  memberNames: Record<string, string>;
  learnerIds: string[];
  /** A revision that was not compacted has no row. */
  lacksRevisions: boolean;
  /** The `fingerprintPut` of the most recently written keys, newest first. */
  fingerprints: number[];
}

/**
 * - unloadable: a page in use is lost, so etcd crashes while it opens the file.
 * - malformed: a row or the order of rows is invalid, which etcd may not notice.
 */
export type DatabaseDamage = 'unloadable' | 'malformed';

/** Returns a checksum by which a key in a database can be matched with the write in a WAL. */
export function fingerprintPut(key: Uint8Array, value: Uint8Array): number {
  return crc32c(value, crc32c(key));
}

/**
 * How a snapshot relates to an older one.
 * - contains: it still has the older one's revision, with identical data.
 * - continues: that revision was compacted, but surviving keys link the two, and nothing contradicts it.
 * - diverged: no sequence of writes leads from the older one to it.
 * - unknown: compaction has left too little to compare.
 */
export type Lineage = 'contains' | 'continues' | 'diverged' | 'unknown';

/** busy: a running member changed the file too often. */
export type SnapshotFailure = 'notBolt' | 'notEtcd' | 'truncated' | 'damaged' | 'busy' | 'other';

export type SnapshotReport =
  | { kind: 'progress'; fraction: number }
  | { kind: 'samples'; samples: SizeSample[] }
  | { kind: 'ready'; socketPath: string; contents: SnapshotContents }
  /** May come before or after 'ready'. */
  | { kind: 'checksum'; matches: boolean }
  | { kind: 'checked'; snapshot: CheckedSnapshot }
  | { kind: 'examined'; database: CheckedDatabase | DatabaseDamage }
  | { kind: 'compared'; lineage: Lineage }
  | { kind: 'failed'; reason: SnapshotFailure; details: string };
