/*
 * Reads a database once and lists its versions.
 *
 * A running member may write to the file. bbolt never overwrites a page of the newest transaction, so a batch of pages
 * is consistent if the meta page is the same before and after it. Otherwise the batch is discarded, and the scan
 * continues after the last accepted revision in the new tree. Rows never change, so the result is the state of the last
 * transaction, unless a compaction removed rows meanwhile; then the scan starts again.
 */
import { fstatSync, writeSync } from 'node:fs';
import { setImmediate as nextTick } from 'node:timers/promises';
import { CodedError } from '#base/errors.ts';
import { firstIndex } from '#base/first-index.ts';
import type { SnapshotFailure } from '#base/snapshot-reports.ts';
import { etcdRevision } from '../bolt/etcd-rows.ts';
import type { Meta } from '../bolt/format.ts';
import { type Bucket, type Page, PageReader, readMeta, rowOf } from '../bolt/pages.ts';
import { KEY_BUCKET, readSmallBuckets, type SmallBuckets } from './small-buckets.ts';
import { mainRevision, Versions } from './versions.ts';

const BATCH_BYTES = 2 * 1024 * 1024;
/** The limit on consecutive discarded batches. */
const MAX_RETRIES = 500;
/** The limit on scans that overlap a compaction. */
const MAX_SCANS = 20;

export interface ScanOptions {
  fd: number;
  /** If set, the pages are copied to this file, and the positions of the versions refer to the copy. */
  copyFd?: number | undefined;
  onProgress?: (fraction: number) => void;
}

export interface Scanned extends SmallBuckets {
  versions: Versions;
  meta: Meta;
  /** The size of the pages that are not free. */
  usedBytes: number;
}

/** Throws CodedError<SnapshotFailure>. */
export async function scanDatabase(options: ScanOptions): Promise<Scanned> {
  for (let scans = 0; scans < MAX_SCANS; scans++) {
    const scanned = await new Scan(options).run();
    if (scanned !== null) return scanned;
  }
  throw scanFailure('busy');
}

/** Returns the newest revision, and the one up to which the history is compacted. */
export function getRevisions(scanned: Scanned): { revision: number; compactRevision: number } {
  const { count, mod } = scanned.versions;
  const compactRevision = Math.max(scanned.scheduledCompaction, scanned.finishedCompaction);
  const revision = Math.max(count === 0 ? 1 : mod.get(count - 1), compactRevision);
  return { revision, compactRevision };
}

export function scanFailure(reason: SnapshotFailure): CodedError<SnapshotFailure> {
  return new CodedError(reason, reason);
}

/** The part of a scan that a discarded batch resets. */
interface Progress {
  count: number;
  gaps: number;
  usedBytes: number;
}

class Scan {
  readonly #options: ScanOptions;
  readonly #versions = new Versions();
  readonly #copy: PageCopy | undefined;
  /** For each unreadable page or row of the key bucket, the number of versions before it. */
  readonly #gaps: number[] = [];
  #usedBytes = 0;
  #compactRevision = 0;

  constructor(options: ScanOptions) {
    this.#options = options;
    this.#copy = options.copyFd === undefined ? undefined : new PageCopy(options.copyFd);
  }

  /** Returns null if a compaction ran meanwhile. */
  async run(): Promise<Scanned | null> {
    let tree = this.#openTree();
    const first = { ...smallBucketsOf(tree), meta: tree.reader.meta };
    this.#compactRevision = first.scheduledCompaction;
    let small: Tree['small'];
    for (let retries = 0; small === undefined; await nextTick()) {
      const { reader } = tree;
      const accepted = this.#progress();
      const before = reader.readBytes;
      const isAtEnd = this.#readBatch(tree);
      this.#usedBytes += reader.readBytes - before;
      if (isAtEnd) {
        small = smallBucketsOf(tree);
        this.#usedBytes += small.usedBytes;
      }
      if (readMeta(this.#options.fd)?.transaction === reader.meta.transaction) {
        retries = 0;
        this.#options.onProgress?.(this.#usedBytes / (reader.meta.pages * reader.meta.pageBytes));
        continue;
      }
      if (++retries > MAX_RETRIES) throw scanFailure('busy');
      small = undefined;
      this.#rollBack(accepted);
      tree = this.#openTree();
    }
    const { meta } = tree.reader;
    const wasCompacting = first.finishedCompaction < small.scheduledCompaction;
    if (meta.transaction !== first.meta.transaction && wasCompacting) return null;
    if (!tree.buckets.has(KEY_BUCKET) && tree.skipped === 0) throw scanFailure('notEtcd');
    if (this.#gaps.length > 0) await this.#salvage(tree.reader);
    this.#copy?.flush();
    const wasDisordered = this.#versions.repairOrder();
    const skipped = small.skipped + tree.skipped + (this.#gaps.length || Number(wasDisordered));
    // The two meta pages and the root of the bucket directory.
    const usedBytes = Math.min(this.#usedBytes + 3 * meta.pageBytes, meta.pages * meta.pageBytes);
    return { ...small, skipped, versions: this.#versions, meta, usedBytes };
  }

  /** Opens the newest transaction, positioned after the versions that were already read. */
  #openTree(): Tree {
    const meta = readMeta(this.#options.fd);
    if (meta === undefined) throw scanFailure('notBolt');
    const reader = new PageReader(this.#options.fd, meta);
    const { buckets, skipped } = reader.buckets();
    const { count, mod, sub } = this.#versions;
    const from = count === 0 ? undefined : etcdRevision(mod.get(count - 1), sub.get(count - 1) + 1);
    // Page 0 is never a tree, so a missing bucket reads as one gap.
    const leaves = reader.leaves(buckets.get(KEY_BUCKET) ?? 0, from);
    return { reader, buckets, skipped, leaves, from };
  }

  /** Returns true at the end of the key bucket. */
  #readBatch(tree: Tree): boolean {
    const limit = tree.reader.readBytes + BATCH_BYTES;
    while (tree.reader.readBytes < limit) {
      const { done, value: page } = tree.leaves.next();
      if (done) return true;
      if (page === null) this.#gaps.push(this.#versions.count);
      else this.#addLeaf(page, tree.from);
      tree.from = undefined;
    }
    return false;
  }

  #addLeaf(page: Page, from: Buffer | undefined): void {
    const { bytes } = page;
    const shift = (this.#copy?.append(page) ?? page.position) - page.start;
    for (let i = 0; i < page.count; i++) {
      const row = rowOf(page, i);
      if (row !== null && from !== undefined && from.compare(bytes, row.keyAt, row.valueAt) > 0) {
        continue;
      }
      // `etcdutl snapshot restore --bump-revision` leaves an empty row at the revision that it marks as compacted.
      const isEmpty = row !== null && row.valueAt === row.end;
      if (isEmpty && mainRevision(bytes, row) <= this.#compactRevision) continue;
      if (row === null || !this.#versions.add(bytes, row, row.valueAt + shift)) {
        this.#gaps.push(this.#versions.count);
      }
    }
  }

  /**
   * Searches every page for the revisions in the gaps, because a leaf is still readable after the loss of the branch
   * above it. Other revisions are ignored: free pages hold rows that a compaction has removed.
   */
  async #salvage(reader: PageReader): Promise<void> {
    const versions = this.#versions;
    const isLost = lostRevisions(versions, this.#gaps);
    const { pageBytes, pages } = reader.meta;
    const pagesPerBatch = BATCH_BYTES / pageBytes;
    const last = Math.min(pages, Math.ceil(fstatSync(this.#options.fd).size / pageBytes));
    for (let id = 2; id < last; id++) {
      if (id % pagesPerBatch === 0) {
        this.#options.onProgress?.(id / last);
        await nextTick();
      }
      const page = reader.page(id);
      let shift: number | undefined;
      for (let i = 0; page?.isLeaf && i < page.count; i++) {
        const row = rowOf(page, i);
        if (row === null || !isLost(mainRevision(page.bytes, row))) continue;
        shift ??= (this.#copy?.append(page) ?? page.position) - page.start;
        versions.add(page.bytes, row, row.valueAt + shift);
      }
    }
  }

  #progress(): Progress {
    return { count: this.#versions.count, gaps: this.#gaps.length, usedBytes: this.#usedBytes };
  }

  #rollBack({ count, gaps, usedBytes }: Progress): void {
    this.#versions.count = count;
    this.#gaps.length = gaps;
    this.#usedBytes = usedBytes;
  }
}

interface Tree {
  reader: PageReader;
  buckets: Map<string, Bucket>;
  /** The unreadable parts of the bucket directory. */
  skipped: number;
  leaves: Generator<Page | null, undefined>;
  /** Rows before this key in the next leaf were already read. */
  from: Buffer | undefined;
  small?: SmallBuckets & { usedBytes: number };
}

/** Reads the other buckets once per transaction, because decoding many leases is slow. */
function smallBucketsOf(tree: Tree): NonNullable<Tree['small']> {
  const { reader, buckets } = tree;
  const before = reader.readBytes;
  tree.small ??= { ...readSmallBuckets(reader, buckets), usedBytes: reader.readBytes - before };
  return tree.small;
}

/** Returns a test for whether a main revision lies between the versions on both sides of a gap. */
function lostRevisions({ count, mod }: Versions, gaps: number[]): (main: number) => boolean {
  const spans = [...new Set(gaps)].map((at) => ({
    low: at === 0 ? 0 : mod.get(at - 1),
    high: at === count ? Number.POSITIVE_INFINITY : mod.get(at),
  }));
  return (main) => {
    const span = spans[firstIndex(0, spans.length, (i) => (spans[i]?.high ?? 0) >= main)];
    return span !== undefined && span.low <= main;
  };
}

/** Appends pages to a file through a buffer. */
class PageCopy {
  readonly #fd: number;
  readonly #buffer = Buffer.allocUnsafeSlow(BATCH_BYTES);
  #buffered = 0;
  #written = 0;

  constructor(fd: number) {
    this.#fd = fd;
  }

  /** Returns the offset at which it was appended. */
  append({ bytes, start, end }: Page): number {
    if (this.#buffered + end - start > BATCH_BYTES) this.flush();
    const position = this.#written + this.#buffered;
    if (end - start > BATCH_BYTES) this.#write(bytes.subarray(start, end));
    else this.#buffered += bytes.copy(this.#buffer, this.#buffered, start, end);
    return position;
  }

  flush(): void {
    this.#write(this.#buffer.subarray(0, this.#buffered));
    this.#buffered = 0;
  }

  #write(bytes: Buffer): void {
    for (let at = 0; at < bytes.length;) {
      at += writeSync(this.#fd, bytes, at, bytes.length - at, this.#written + at);
    }
    this.#written += bytes.length;
  }
}
