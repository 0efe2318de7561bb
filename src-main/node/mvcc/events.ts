import { Event_EventType, type KeyValue } from '#proto/etcd/kv.ts';
import { currentMod, keyValueOf } from '../storage/schema/current.ts';
import {
  isDelete,
  previousMain,
  previousSub,
  revisionKey,
  revisionUserKey,
  versionOf,
} from '../storage/schema/revisions.ts';
import type { Change, KvState } from './kv-state.ts';
import { getAt } from './range.ts';
import type { WatchBatch, WatchEvent } from './types.ts';

/** A change as watchers receive it. Its events are built on first use and shared between watchers. */
export interface WatchedChange {
  readonly key: Buffer;
  readonly isDelete: boolean;
  /** Returns a batch with only this event. That is the usual case, and lets watchers share the batch too. */
  batch(prevKv: boolean): WatchBatch;
}

interface LoneEvent extends WatchBatch {
  events: readonly [WatchEvent];
}

const NOTHING: Buffer = Buffer.alloc(0);

/** As in etcd, a delete event carries only the key and its revision. */
function tombstone(key: Buffer, revision: number): KeyValue {
  return {
    key,
    createRevision: 0,
    modRevision: revision,
    version: 0,
    value: NOTHING,
    lease: 0n,
  };
}

abstract class LazyChange implements WatchedChange {
  #plain: LoneEvent | undefined;
  #withPrevious: LoneEvent | undefined;
  abstract readonly key: Buffer;
  abstract readonly isDelete: boolean;
  protected readonly revision: number;

  constructor(revision: number) {
    this.revision = revision;
  }

  /** The size of the previous value, if a watcher has needed it. */
  get previousBytes(): number {
    return this.#withPrevious?.events[0].prevKv?.value.length ?? 0;
  }

  batch(prevKv: boolean): LoneEvent {
    if (!prevKv) {
      this.#plain ??= this.#build(undefined);
      return this.#plain;
    }
    this.#withPrevious ??= this.#build(this.previous());
    return this.#withPrevious;
  }

  #build(prevKv: KeyValue | undefined): LoneEvent {
    const type = this.isDelete ? Event_EventType.DELETE : Event_EventType.PUT;
    return { revision: this.revision, events: [{ type, kv: this.keyValue(), prevKv }] };
  }

  protected abstract keyValue(): KeyValue;
  protected abstract previous(): KeyValue | undefined;
}

/** A change that was just applied. */
export class LiveChange extends LazyChange {
  readonly #kv: KvState;
  readonly #change: Change;

  constructor(kv: KvState, change: Change, revision: number) {
    super(revision);
    this.#kv = kv;
    this.#change = change;
  }

  get key(): Buffer {
    return this.#change.key;
  }

  get isDelete(): boolean {
    return this.#change.version === undefined;
  }

  protected keyValue(): KeyValue {
    const { key, version } = this.#change;
    return version === undefined ? tombstone(key, this.revision) : keyValueOf(key, version);
  }

  protected previous(): KeyValue | undefined {
    const { key, previous } = this.#change;
    if (previous === undefined) return undefined;
    // A nested transaction may change a key twice. The previous value is the one before the revision.
    if (currentMod(previous) === this.revision) return getAt(this.#kv, key, this.revision - 1);
    return keyValueOf(key, this.#kv.versionOf(previous));
  }
}

/** A change read back from the table of revisions. */
export class StoredChange extends LazyChange {
  readonly key: Buffer;
  readonly isDelete: boolean;
  readonly #kv: KvState;
  readonly #row: Buffer;

  constructor(kv: KvState, row: Buffer, revision: number) {
    super(revision);
    this.key = revisionUserKey(row);
    this.isDelete = isDelete(row);
    this.#kv = kv;
    this.#row = row;
  }

  protected keyValue(): KeyValue {
    if (this.isDelete) return tombstone(this.key, this.revision);
    return keyValueOf(this.key, versionOf(this.#row));
  }

  /**
   * etcd reads the key at the previous revision, which fails if that is compacted. The row may still exist here, but
   * the result must not depend on compaction progress.
   */
  protected previous(): KeyValue | undefined {
    const main = previousMain(this.#row);
    const before = this.revision - 1;
    if (main === 0 || before < this.#kv.compactRevision) return undefined;
    if (main > before) return getAt(this.#kv, this.key, before);
    const row = this.#kv.store.get('revisions', revisionKey(main, previousSub(this.#row)));
    return row && keyValueOf(this.key, versionOf(row));
  }
}
