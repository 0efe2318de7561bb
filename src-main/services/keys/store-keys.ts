import { isUtf8 } from 'node:buffer';
import { randomBytes } from 'node:crypto';
import { keyOf, nameOf, prefixEnd } from '#base/bytes.ts';
import type { CallParsed } from '#contract/calls.ts';
import type { UnreadableKeys } from '#contract/clusters/summary.ts';
import type { KeyLevel } from '#contract/keys/level.ts';
import type { KeyMetadata } from '#contract/keys/metadata.ts';
import type { KeyDetail } from '#contract/keys/rows.ts';
import { storesMessage } from '#messages/stores.ts';
import { KeyValue } from '#proto/etcd/kv.ts';
import {
  LeaseTimeToLiveResponse,
  type RangeRequest,
  type RangeResponse,
  ResponseHeader,
  type ResponseOp,
} from '#proto/etcd/rpc.ts';
import { isTree, type KeyStore } from '#remote/stores/key-store.ts';
import { failure } from '../shared/errors.ts';
import { KeyIndex, positionOf } from './key-index.ts';
import { isBefore } from './key-seek.ts';
import { toRow } from './keys.ts';
import { NO_END } from './range-cursor.ts';
import type { KeyReader } from './stale-reads.ts';
import { NODE_SEPARATOR, StoreLevels } from './store-levels.ts';

/** Values are read in chunks of this many keys, until a page has PAGE_BYTES. */
export const READ_KEYS = 256;
const PAGE_BYTES = 4 * 1024 * 1024;
const MAX_NAMED = 3;
const NEVER_ABORTED = new AbortController().signal;

/**
 * Serves the reads of the key tree, search, export and comparison from a store without revisions. Names come from the
 * index and values from the store. The `revision` of a request or response is only the index's tick, and that of every
 * key is 0.
 */
export class StoreKeys {
  readonly #open: () => Promise<KeyStore>;
  readonly #index: KeyIndex;
  readonly #levels: StoreLevels;
  readonly #onChange: () => void;
  /** Lets a comparison detect whether both of its sides are this store. */
  readonly #id = randomBytes(8).readBigUInt64BE();
  #unreadable: string[] = [];

  /** `onChange` is called when `unreadable` may have changed. */
  constructor(open: () => Promise<KeyStore>, nowMs: () => number, onChange: () => void) {
    this.#open = open;
    this.#onChange = onChange;
    this.#index = new KeyIndex(open, nowMs, (prefix, found) => {
      const others = this.#unreadable.filter((name) => !name.startsWith(prefix));
      this.#setUnreadable([...others, ...found]);
    });
    this.#levels = new StoreLevels(
      (since) => this.#index.nextTick(since),
      (readable, found) => {
        const others = this.#unreadable.filter((name) => !readable.includes(name));
        this.#setUnreadable([...others, ...found]);
      },
    );
  }

  /** The keys and subtrees that the latest reads had no permission for. */
  get unreadable(): UnreadableKeys | undefined {
    const { length: count } = this.#unreadable;
    const sample = this.#unreadable.slice(0, MAX_NAMED).map((name) => keyOf(name).toString());
    return count === 0 ? undefined : { count, sample };
  }

  /** Returns whether any key below a prefix is known to be unreadable. */
  hidesKeys(prefix: Uint8Array): boolean {
    const wanted = nameOf(prefix);
    return this.#unreadable.some((name) => name.startsWith(wanted) || wanted.startsWith(name));
  }

  /** All the keys and subtrees that `unreadable` counts. */
  get unreadableKeys(): Buffer[] {
    return this.#unreadable.map(keyOf);
  }

  /** Returns the first of these keys that exists or may not be read. Unlike a listing, a read reveals a denial. */
  async findPresent(keys: Buffer[]): Promise<Buffer | undefined> {
    const entries = await (await this.#open()).read(keys, { signal: NEVER_ABORTED });
    return keys.find((_, i) => entries[i] !== 'missing');
  }

  /** With `marksTransient`, ephemeral nodes and locked keys get a lease, so that a copy or an import leaves them out. */
  reader(marksTransient = false): KeyReader {
    const range: KeyReader['range'] = (request, options) =>
      this.#range(request, marksTransient, options?.signal ?? NEVER_ABORTED);
    return {
      range,
      txn: async ({ success = [] }, options) => {
        const responses: ResponseOp[] = [];
        for (const { request } of success) {
          if (request?.$case !== 'requestRange') throw new Error('a store can only be read');
          const value = await range(request.value, options);
          responses.push({ response: { $case: 'responseRange', value } });
        }
        return { header: undefined, succeeded: true, responses };
      },
      mayBe: async () => false,
      leaseTimeToLive: async () => ({ ...LeaseTimeToLiveResponse.create(), TTL: -1 }),
    };
  }

  /** Returns a page of one level, or null if that level can only be derived from all names below it. */
  async level(input: CallParsed<'keys.level'>, signal: AbortSignal): Promise<KeyLevel | null> {
    const store = await this.#open();
    const isOwnLevel = isTree(store) && nameOf(input.separator) === NODE_SEPARATOR;
    return isOwnLevel ? this.#levels.page(store, input, signal) : null;
  }

  /** Returns a key with the store's own metadata. Throws PermissionDenied. */
  async get(name: Uint8Array, signal: AbortSignal): Promise<KeyDetail | null> {
    const key = Buffer.from(name);
    const [entry = 'missing'] = await (await this.#open()).read([key], { signal, withAcl: true });
    if (entry === 'missing') return null;
    if (entry === 'denied') {
      const message = storesMessage('keyDenied', { key: key.toString() });
      throw failure('PermissionDenied', message, storesMessage('keyDeniedHint'));
    }
    const row = toRow({ ...KeyValue.create(), key }, null);
    return { ...row, ...entry, valueBytes: entry.value.length, revision: 0 };
  }

  /** Forgets all listings. Call it after the address or the login has changed. */
  clear(): void {
    this.#index.clear();
    this.#levels.clear();
    this.#setUnreadable([]);
  }

  async #range(
    request: Partial<RangeRequest>,
    marksTransient: boolean,
    signal: AbortSignal,
  ): Promise<RangeResponse> {
    const { key = NO_END, rangeEnd, limit, keysOnly, countOnly } = request;
    const respond = (revision: number, kvs: KeyValue[], count: number, more = false) => {
      const header = { ...ResponseHeader.create(), clusterId: this.#id, revision };
      return { header, kvs, count, more };
    };
    if (!rangeEnd?.length) {
      // This is how a caller requests the current revision, so it must not be served an older listing afterwards.
      if (countOnly && !request.revision) this.#index.expire();
      const kvs = key.equals(NO_END) ? [] : await this.#read([key], marksTransient, signal);
      return respond(this.#index.nextTick(), countOnly ? [] : kvs, kvs.length);
    }
    const isBrowsing = keysOnly || countOnly;
    const since = request.revision || (isBrowsing ? 0 : this.#index.nextTick());
    const { names, tick } = await this.#index.listing(coveringPrefix(key, rangeEnd), since, signal);
    let at = positionOf(names, nameOf(key));
    const end = rangeEnd.equals(NO_END) ? names.length : positionOf(names, nameOf(rangeEnd));
    const count = Math.max(0, end - at);
    const wanted = countOnly ? 0 : limit || count;
    const kvs: KeyValue[] = [];
    let bytes = 0;
    while (at < end && kvs.length < wanted && bytes < PAGE_BYTES) {
      const until = Math.min(end, at + Math.min(READ_KEYS, wanted - kvs.length));
      const keys = names.slice(at, until).map(keyOf);
      const rows = keysOnly
        ? keys.map((key) => ({ ...KeyValue.create(), key }))
        : await this.#read(keys, marksTransient, signal);
      for (const row of rows) bytes += row.value.length;
      kvs.push(...rows);
      at = until;
    }
    return respond(tick, kvs, count, !countOnly && at < end);
  }

  /** Omits the keys that were deleted since they were listed, and those that may not be read. */
  async #read(keys: Buffer[], marksTransient: boolean, signal: AbortSignal): Promise<KeyValue[]> {
    const entries = await (await this.#open()).read(keys, { signal });
    const denied = keys.filter((_, i) => entries[i] === 'denied').map(nameOf);
    if (denied.length > 0) this.#setUnreadable([...this.#unreadable, ...denied]);
    return entries.flatMap((entry, i) => {
      if (typeof entry === 'string') return [];
      const lease = marksTransient && isTransient(entry.metadata) ? 1n : 0n;
      return { ...KeyValue.create(), key: keys[i] as Buffer, value: entry.value, lease };
    });
  }

  #setUnreadable(names: string[]): void {
    if (names.length + this.#unreadable.length === 0) return;
    this.#unreadable = [...new Set(names)].sort();
    this.#onChange();
  }
}

function isTransient(metadata: KeyMetadata): boolean {
  if (metadata.store === 'zookeeper') return metadata.ephemeralOwner !== null;
  return metadata.store === 'consul' && metadata.session !== null;
}

/** Returns the longest prefix that all keys of a range share. It ends at a whole character, as stores take text. */
export function coveringPrefix(key: Buffer, end: Buffer): string {
  let length = key.length;
  const covers = (prefix: Buffer) => isText(prefix) && !isBefore(prefixEnd(prefix), end);
  while (length > 0 && !covers(key.subarray(0, length))) length -= 1;
  return nameOf(key.subarray(0, length));
}

function isText(bytes: Buffer): boolean {
  return isUtf8(bytes) && !bytes.includes(0);
}
