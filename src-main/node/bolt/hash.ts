import { crc32c } from '#base/crc32c.ts';
import { nodeError } from '../errors.ts';
import { Pacer } from '../mvcc/pacer.ts';
import type { Schedule } from '../mvcc/schedule.ts';
import { isNewestAt, searchVersions } from '../mvcc/versions.ts';
import {
  type AppliedMeta,
  decodeApplied,
  decodeCompaction,
  META_APPLIED,
  META_COMPACTION,
} from '../storage/schema/meta.ts';
import {
  isDelete,
  revisionKey,
  revisionMain,
  revisionSub,
  revisionUserKey,
} from '../storage/schema/revisions.ts';
import type { Row, StateView } from '../storage/types.ts';
import { etcdKeyRow } from './etcd-rows.ts';
import { CONSISTENT_INDEX, etcdBuckets, META_BUCKET } from './etcd-schema.ts';

const EVERYTHING = { key: Buffer.alloc(0), end: Buffer.of(0) };
/** etcd seeds the hash with the bucket name. */
const KEY_BUCKET = Buffer.from('key');

export interface KvHash {
  hash: number;
  /** The last revision that the hash covers. */
  hashRevision: number;
  /** 0 if nothing has been compacted. */
  compactRevision: number;
  /** Current revision of the view. */
  revision: number;
}

/**
 * Hashes the history up to `revision` (0 for the current one), as etcd's HashByRev does. The hash is equal on all
 * members with the same history and compact revision, regardless of compaction progress or file layout.
 *
 * It covers every change after the compact revision, and the earlier versions that are still current at `revision`. If
 * no key exists at `revision`, it covers the versions that survive compaction instead. Throws FutureRev, or Compacted
 * below the compact revision.
 */
export async function hashKv(
  view: StateView,
  revision: number,
  schedule: Schedule,
  signal?: AbortSignal,
): Promise<KvHash> {
  const { scheduled = 0 } = compactionOf(view) ?? {};
  return new HistoryHasher(view, revision, scheduled, new Pacer(schedule, signal)).run();
}

/**
 * Returns the hash that `hashKv` had for the compact revision before that compaction, or undefined if the compaction has
 * begun to remove rows.
 */
export async function hashBeforeCompaction(
  view: StateView,
  schedule: Schedule,
): Promise<KvHash | undefined> {
  const { scheduled = 0, running = 0, finished = 0 } = compactionOf(view) ?? {};
  const previous = Math.max(running, finished, 0);
  if (previous >= scheduled) return undefined;
  return new HistoryHasher(view, scheduled, previous, new Pacer(schedule)).run();
}

function compactionOf(view: StateView): ReturnType<typeof decodeCompaction> | undefined {
  const row = view.get('meta', META_COMPACTION);
  return row === undefined ? undefined : decodeCompaction(row);
}

/** Hashes the entire logical state except the applied index (etcd's Hash). */
export async function hashState(
  view: StateView,
  schedule: Schedule,
  signal?: AbortSignal,
): Promise<{ hash: number; revision: number }> {
  let hash = 0;
  for (const { name, rows } of etcdBuckets(view, schedule, signal)) {
    hash = crc32c(Buffer.from(name), hash);
    for await (const { key, value } of rows) {
      if (name === META_BUCKET && key.equals(Buffer.from(CONSISTENT_INDEX))) continue;
      hash = crc32c(value, crc32c(key, hash));
    }
  }
  return { hash, revision: appliedOf(view).revision };
}

function appliedOf(view: StateView): AppliedMeta {
  const row = view.get('meta', META_APPLIED);
  return row === undefined ? { index: 0, term: 0, revision: 1, keyCount: 0 } : decodeApplied(row);
}

class HistoryHasher {
  readonly #view: StateView;
  readonly #pacer: Pacer;
  readonly #applied: AppliedMeta;
  readonly #compactRevision: number;
  readonly #revision: number;
  #hash = crc32c(KEY_BUCKET);
  /** True if no key exists at the revision. Computed on first use. */
  #isEmpty: boolean | undefined;

  constructor(view: StateView, revision: number, compactRevision: number, pacer: Pacer) {
    this.#view = view;
    this.#pacer = pacer;
    this.#applied = appliedOf(view);
    this.#compactRevision = compactRevision;
    const isAsked = revision > 0;
    if (isAsked && revision < this.#compactRevision) throw nodeError('Compacted');
    if (isAsked && revision > this.#applied.revision) throw nodeError('FutureRev');
    this.#revision = revision === 0 ? this.#applied.revision : revision;
  }

  async run(): Promise<KvHash> {
    // etcd treats a negative revision as earlier than all others.
    const end = Math.max(this.#revision, 0) + 1;
    for (const row of this.#view.range('revisions', { lt: revisionKey(end, 0) })) {
      if (revisionMain(row.key) > this.#compactRevision || (await this.#counts(row))) {
        const { key, value } = etcdKeyRow(row);
        this.#hash = crc32c(value, crc32c(key, this.#hash));
      }
      if (this.#pacer.spend(row.value.length)) await this.#pacer.nextSlice();
    }
    return {
      hash: this.#hash,
      hashRevision: this.#revision,
      compactRevision: this.#compactRevision,
      revision: this.#applied.revision,
    };
  }

  /** Returns true if a row at or below the compact revision belongs in the hash. */
  async #counts({ key, value }: Row): Promise<boolean> {
    if (isDelete(value)) return false;
    const version = {
      key: revisionUserKey(value),
      main: revisionMain(key),
      sub: revisionSub(key),
    };
    if (isNewestAt(this.#view, version, this.#revision)) return true;
    if (!isNewestAt(this.#view, version, this.#compactRevision)) return false;
    this.#isEmpty ??= await this.#hasNoKey();
    return this.#isEmpty;
  }

  async #hasNoKey(): Promise<boolean> {
    if (this.#revision === this.#applied.revision) return this.#applied.keyCount === 0;
    for (const found of searchVersions(this.#view, EVERYTHING, this.#revision)) {
      if (found !== undefined) return false;
      if (this.#pacer.spend(0)) await this.#pacer.nextSlice();
    }
    return true;
  }
}
