import type { Clock } from '#base/clock.ts';
import type { LastPausedMs } from '#base/lease-pause.ts';
import type { Random } from '#base/prng.ts';
import type { PeerMembers } from '#proto/raftdeck/internal.ts';
import type { Schedule } from './mvcc/schedule.ts';
import type {
  PeerEndpoint,
  PeerHandler,
  PeerIdentity,
  PeerNetwork,
  PeerNetworkOptions,
} from './peer/types.ts';
import type { StateStore } from './storage/types.ts';
import type { WalFiles } from './wal/files.ts';

/** The capacity of the file system that holds a folder. */
export interface DiskSpace {
  freeBytes: number;
  totalBytes: number;
}

/** The node's files. */
export interface NodeDisk {
  /** All files except the state store: the log, the data folder's marker and received snapshots. */
  readonly files: WalFiles;
  /** Overrides the default size of log segments. */
  readonly segmentBytes?: number;
  /** Checks that the node can use the folder. Throws DataDirUnusable or DataDirForeign. */
  claim(dir: string): void;
  /** Opens the state store in the folder, or creates an empty one. Throws DataDirInUse or StateCorrupt. */
  openStore(dir: string): Promise<StateStore>;
  /** Returns the capacity of the folder's file system. Without this method the disk is never considered full. */
  space?(dir: string): DiskSpace;
  /** Reads a file of any size in chunks. */
  readInPieces(path: string): AsyncIterable<Uint8Array>;
}

/** The network between members. */
export interface NodeNetwork {
  open(options: PeerNetworkOptions, handler: PeerHandler): PeerNetwork;
  /** Fetches the member list from a cluster that this node has not joined yet. Rejects if the peer does not respond. */
  askMembers(
    address: PeerEndpoint,
    versions: Pick<PeerIdentity, 'version' | 'apiVersion'>,
  ): Promise<PeerMembers>;
}

/**
 * The node's only access to time, randomness, disk and peers. The simulator passes its own implementation, so that a
 * seed determines a whole run.
 */
export interface NodeIo {
  readonly clock: Clock;
  readonly random: Random;
  /** The process start time in Unix milliseconds. It seeds unique ids. */
  readonly startMs: number;
  /** Wall-clock time in Unix milliseconds, for display only: it can jump. */
  readonly unixMs: () => number;
  /** Absent if lease expiry cannot be paused. */
  readonly lastPausedMs?: LastPausedMs | undefined;
  readonly schedule: Schedule;
  readonly disk: NodeDisk;
  readonly network: NodeNetwork;
}
