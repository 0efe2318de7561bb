import { join } from 'node:path';
import { assert } from '#base/assert.ts';
import type { HardState } from '#proto/raftdeck/raft.ts';
import { walError, writeFailed } from './errors.ts';
import { systemFiles, type WalFile, type WalFiles, writeAll } from './files.ts';
import { encodeRecord, encodeSegmentHeader, SEGMENT_HEADER_BYTES, segmentName } from './format.ts';
import { listSegments, type Recovered, recover, type Segment } from './recover.ts';
import type {
  WalBatch,
  WalMetadata,
  WalRecovery,
  WalSnapshotMark,
  WriteAheadLog,
} from './types.ts';

/** The size at which a new segment is started. */
export const SEGMENT_BYTES: number = 64 * 1024 * 1024;
/** Appends up to this size share one buffer. A larger one gets its own. */
const SCRATCH_BYTES = 256 * 1024;
/**
 * The zeros preallocated after a record that has used up the previous ones. A sync that does not grow the file takes
 * two thirds of the time, and rarely waits for other files on the disk.
 */
export const PREALLOCATE_BYTES: number = 1024 * 1024;
const ZEROS: Buffer = Buffer.alloc(PREALLOCATE_BYTES);

export interface WalOptions {
  files?: WalFiles;
  segmentBytes?: number;
  /** The preallocation size. PREALLOCATE_BYTES is the default and the maximum, and 0 disables it. */
  preallocateBytes?: number;
}

/** The state of a group that each segment repeats at its start, so that older segments can be removed. */
interface GroupHead {
  hardState: HardState | undefined;
  snapshot: WalSnapshotMark | undefined;
  /** The last entry index, for the segment's name. */
  lastIndex: number;
}

export async function walExists(dir: string, options: WalOptions = {}): Promise<boolean> {
  return (await listSegments(options.files ?? systemFiles, dir)).length > 0;
}

/**
 * Creates a log whose first record is `initial`, and resolves when it is durable. An existing log of the same member
 * without entries or a vote is left over from an interrupted first start, and is replaced. Any other log throws
 * WalExists.
 */
export async function createWal(
  dir: string,
  metadata: WalMetadata,
  initial: WalBatch[] = [],
  options: WalOptions = {},
): Promise<WriteAheadLog> {
  const files = options.files ?? systemFiles;
  await files.makeFolder(dir);
  await removeUnused(files, dir, metadata);
  const log = new SegmentedLog(dir, metadata, files, options);
  return await closeIfFails(log, log.begin(initial));
}

/**
 * Opens an existing log and truncates a torn tail. Throws WalCorrupt, WalForeign or WalMissing without changing
 * anything.
 */
export async function openWal(
  dir: string,
  options: WalOptions = {},
): Promise<{ wal: WriteAheadLog; recovery: WalRecovery }> {
  const files = options.files ?? systemFiles;
  const { recovery, segments, lastRecord, tailBytes, incompleteSegment } = await recover(
    files,
    dir,
  );
  for (const name of await files.list(dir)) {
    if (name.endsWith('.wal.tmp')) await files.remove(join(dir, name));
  }
  if (incompleteSegment !== undefined) await files.remove(incompleteSegment);
  const log = new SegmentedLog(dir, recovery.metadata, files, options);
  await closeIfFails(log, log.resume(segments, recovery, lastRecord, tailBytes));
  return { wal: log, recovery };
}

async function closeIfFails(log: SegmentedLog, begun: Promise<void>): Promise<SegmentedLog> {
  try {
    await begun;
    return log;
  } catch (error) {
    await log.close();
    throw error;
  }
}

async function removeUnused(files: WalFiles, dir: string, metadata: WalMetadata): Promise<void> {
  const found = await listSegments(files, dir);
  if (found.length === 0) return;
  const { recovery } = await recover(files, dir);
  const sameMember =
    recovery.metadata.clusterId === metadata.clusterId &&
    recovery.metadata.memberId === metadata.memberId;
  const unused = [...recovery.groups.values()].every(
    ({ hardState, entries, snapshot }) =>
      hardState.vote === 0n &&
      entries.length === 0 &&
      hardState.commit <= snapshot.index &&
      snapshot.index <= 1,
  );
  if (!sameMember || !unused) {
    throw walError('WalExists', `${dir} holds a write-ahead log already`, {
      hint: 'Use an empty data folder.',
    });
  }
  for (const { path } of found) await files.remove(path);
  await files.syncFolder(dir);
}

class SegmentedLog implements WriteAheadLog {
  readonly #dir: string;
  readonly #metadata: WalMetadata;
  readonly #files: WalFiles;
  readonly #segmentBytes: number;
  readonly #preallocateBytes: number;
  readonly #groups = new Map<number, GroupHead>();
  readonly #scratch: Buffer = Buffer.allocUnsafeSlow(SCRATCH_BYTES);
  /** Oldest first; the last one is open in `#file`. */
  #segments: Segment[] = [];
  #file: WalFile | undefined;
  /** The written length of the last segment, including preallocated zeros. Never below its `bytes`. */
  #written = 0;
  /** The file to name in an I/O error. */
  #target: string;
  #writing: Promise<void> | undefined;
  #releasing: Promise<void> = Promise.resolve();
  #failure: Error | undefined;
  #closed = false;

  constructor(dir: string, metadata: WalMetadata, files: WalFiles, options: WalOptions) {
    this.#dir = dir;
    this.#target = dir;
    this.#metadata = metadata;
    this.#files = files;
    this.#segmentBytes = options.segmentBytes ?? SEGMENT_BYTES;
    this.#preallocateBytes = options.preallocateBytes ?? PREALLOCATE_BYTES;
  }

  size(): { bytes: number; segments: number } {
    const bytes = this.#segments.reduce((sum, segment) => sum + segment.bytes, 0);
    return { bytes, segments: this.#segments.length };
  }

  begin(initial: WalBatch[]): Promise<void> {
    return this.#exclusive(() => this.#startSegment(1, initial));
  }

  /**
   * Reopens the last segment. Everything read from the log will be treated as durable, which is true for all records
   * but the last, because each append finished before the next began. The last one may be only in the page cache, and
   * after a failed sync the kernel considers its pages clean. It is therefore written and synced again.
   */
  async resume(
    segments: Segment[],
    recovery: WalRecovery,
    lastRecord: Recovered['lastRecord'],
    tailBytes: number,
  ): Promise<void> {
    for (const [group, { hardState, snapshot, entries }] of recovery.groups) {
      const lastIndex = entries.at(-1)?.index ?? snapshot.index;
      this.#groups.set(group, { hardState, snapshot, lastIndex });
    }
    this.#segments = segments;
    const { path, bytes } = this.#current();
    this.#target = path;
    await this.#exclusive(async () => {
      const file = await this.#files.open(path);
      this.#file = file;
      await writeAll(file, lastRecord.bytes, lastRecord.position);
      // Remove the tail completely, so that it cannot confuse a later recovery.
      if (tailBytes > 0) await file.truncate(bytes);
      this.#written = bytes;
      await file.datasync();
      await this.#files.syncFolder(this.#dir);
    });
  }

  append(batches: WalBatch[]): Promise<void> {
    return this.#exclusive(async () => {
      if (batches.every(isEmpty)) return;
      if (this.#current().bytes >= this.#segmentBytes) {
        await this.#startSegment(this.#current().sequence + 1, []);
      }
      const segment = this.#current();
      this.#target = segment.path;
      const record = encodeRecord(batches, segment.sequence, segment.bytes, this.#scratch);
      const file = this.#file as WalFile;
      await writeAll(file, record, segment.bytes);
      await this.#preallocate(file, segment.bytes + record.length);
      await file.datasync();
      segment.bytes += record.length;
      this.#note(segment, batches);
    });
  }

  /** May run concurrently with an append. If it fails, the files remain and the log keeps working. */
  releaseSegments(): Promise<void> {
    const result = this.#releasing.then(() => this.#release());
    this.#releasing = result.catch(() => {});
    return result;
  }

  async close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    await this.#writing?.catch(() => {});
    await this.#releasing;
    // Truncate the preallocated zeros, as the next start would.
    if (this.#failure === undefined) await this.#dropPreallocated().catch(() => {});
    await this.#file?.close();
  }

  /** Preallocates space after the record that ends at `end`. That record's sync makes it durable. */
  async #preallocate(file: WalFile, end: number): Promise<void> {
    if (end <= this.#written) return;
    this.#written = end;
    if (this.#preallocateBytes === 0) return;
    try {
      await writeAll(file, ZEROS.subarray(0, this.#preallocateBytes), end);
      this.#written = end + this.#preallocateBytes;
    } catch {
      // The disk may be nearly full. This record is already written, and the next one will fail.
    }
  }

  async #dropPreallocated(): Promise<void> {
    const segment = this.#segments.at(-1);
    if (segment === undefined) return;
    // Ignore `#written`: a full disk may have accepted part of the zeros.
    await this.#file?.truncate(segment.bytes);
    this.#written = segment.bytes;
  }

  async #release(): Promise<void> {
    // Remove the oldest first, one at a time, because recovery needs a contiguous sequence.
    while (!this.#closed && this.#segments.length > 1) {
      const [oldest] = this.#segments as [Segment];
      if (!this.#isReleasable(oldest)) return;
      try {
        await this.#files.remove(oldest.path);
        await this.#files.syncFolder(this.#dir);
      } catch (error) {
        throw writeFailed(oldest.path, error);
      }
      this.#segments.shift();
    }
  }

  #current(): Segment {
    const last = this.#segments.at(-1);
    assert(last !== undefined, 'a log without a segment');
    return last;
  }

  #isReleasable(segment: Segment): boolean {
    for (const [group, lastIndex] of segment.lastIndexes) {
      if (lastIndex > (this.#groups.get(group)?.snapshot?.index ?? 0)) return false;
    }
    return true;
  }

  /**
   * Creates a segment whose first record repeats the metadata, hard states and snapshot markers, followed by `initial`.
   * It is renamed only after its sync, so that recovery never finds a partial segment.
   */
  async #startSegment(sequence: number, initial: WalBatch[]): Promise<void> {
    // Recovery would treat zeros in the middle of the log as corruption.
    if (this.#segments.length > 0) {
      await this.#dropPreallocated();
      await this.#file?.datasync();
    }
    const lastIndex = this.#groups.get(0)?.lastIndex ?? 0;
    const path = join(this.#dir, segmentName(sequence, lastIndex));
    const temporary = `${path}.tmp`;
    this.#target = path;
    const heads = [...this.#groups].map(([group, { hardState, snapshot }]): WalBatch => {
      return { group, hardState, ...(snapshot === undefined ? {} : { snapshot }) };
    });
    const batches = [...heads, ...initial];
    const at = SEGMENT_HEADER_BYTES;
    const record = encodeRecord(batches, sequence, at, this.#scratch, this.#metadata);
    const file = await this.#files.create(temporary);
    try {
      const whole = Buffer.concat([encodeSegmentHeader(sequence), record]);
      await writeAll(file, whole, 0);
      await file.datasync();
      await this.#files.rename(temporary, path);
      await this.#files.syncFolder(this.#dir);
    } catch (error) {
      await file.close();
      throw error;
    }
    const old = this.#file;
    this.#file = file;
    this.#written = at + record.length;
    const segment: Segment = { path, sequence, bytes: at + record.length, lastIndexes: new Map() };
    this.#segments.push(segment);
    this.#note(segment, initial);
    await old?.close();
  }

  /** Records the state that later segments must repeat, and the indexes that this segment holds. */
  #note(segment: Segment, batches: readonly WalBatch[]): void {
    for (const { group = 0, hardState, snapshot, entries } of batches) {
      const head = this.#groups.getOrInsertComputed(group, () => ({
        hardState: undefined,
        snapshot: undefined,
        lastIndex: 0,
      }));
      if (hardState !== undefined) head.hardState = hardState;
      if (snapshot !== undefined && snapshot.index >= (head.snapshot?.index ?? 0)) {
        head.snapshot = snapshot;
      }
      const last = entries?.at(-1)?.index;
      if (last === undefined) continue;
      head.lastIndex = last;
      const before = segment.lastIndexes.get(group) ?? 0;
      segment.lastIndexes.set(group, Math.max(before, last));
    }
  }

  /** Runs one write at a time. After an I/O error it rejects all writes, because it is unknown what the kernel kept. */
  #exclusive(work: () => Promise<void>): Promise<void> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    if (this.#closed)
      return Promise.reject(walError('WalClosed', `the log ${this.#dir} is closed`));
    assert(this.#writing === undefined, 'two concurrent appends');
    const result = work().then(
      () => {
        this.#writing = undefined;
      },
      (error: unknown) => {
        this.#writing = undefined;
        this.#failure = writeFailed(this.#target, error);
        throw this.#failure;
      },
    );
    this.#writing = result;
    return result;
  }
}

function isEmpty(batch: WalBatch): boolean {
  return (
    batch.hardState === undefined &&
    batch.snapshot === undefined &&
    (batch.entries === undefined || batch.entries.length === 0)
  );
}
