/**
 * Finds the prefixes of Kubernetes stores with a bounded number of requests. It samples the first keys of each folder,
 * and reads the value of a key whose name looks like an object's.
 */

import { compareBytes, type KeyRange, prefixEnd, successor } from '#base/bytes.ts';
import { hasCode } from '#base/errors.ts';
import { MANY_KEYS } from '#common/overview/few-keys.ts';
import type { RangeRequest, RangeResponse } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { recognize, summarize } from '../kubernetes-codec/recognize.ts';
import { knownOrThrow } from '../users/access.ts';
import { within } from '../users/permitted-ranges.ts';
import { BUILT_IN_KINDS, type ObjectPath, possiblePrefixes } from './object-keys.ts';
import { below, intersect, type UserAccess } from './readable-ranges.ts';

const DEFAULT_STORE = below('/registry/');
/** Every store has this small folder, so it identifies a large default store without a count of all its keys. */
const DEFAULT_NAMESPACES = below('/registry/namespaces/');
/** The API server puts a slash before every prefix. */
const ANY_STORE = below('/');
const PAGE_KEYS = 50;
const MAX_PAGES = 64;
const MAX_VALUES = 32;
/** etcd counts the rest of the range for every page. The search stops once it has caused this much counting. */
const MAX_COUNTED_KEYS = 3_000_000;
/** After this many pages without a store, the rest of a top-level folder is skipped. */
const MAX_PAGES_PER_FOLDER = 4;
/** In a range with many keys, a page ends at the next of these, so that etcd does not count a large folder for each page. */
const SECTION_ENDS = [...'dgjmpsv'].map((letter) => Buffer.from(`/${letter}`));

/** Sends one request of the search, and may delay it. */
export type Pacer = (send: () => Promise<RangeResponse>) => Promise<RangeResponse>;

type Read = (request: Partial<RangeRequest>) => Promise<RangeResponse>;

interface SearchOptions {
  pace?: Pacer;
  isLarge?: boolean;
  /** The search ends once it has found this many stores. */
  limit?: number;
  /** Starts from the user's role, so that a repeated search does not repeat a denied request. */
  wasDenied?: boolean;
  onDenied?(): void;
}

/** Returns the prefixes in order. A restricted user's search covers the ranges that the user may read. */
export async function findPrefixes(
  etcd: EtcdConnection,
  access: UserAccess,
  signal: AbortSignal,
  options: SearchOptions = {},
): Promise<string[]> {
  const { pace = (send) => send(), isLarge = false, limit = Infinity, wasDenied } = options;
  const read: Read = (request) =>
    pace(() => etcd.range({ ...request, serializable: true }, { signal, requireLeader: false }));
  const search = new Search(read, isLarge, limit);
  // The default prefix comes first, so that other folders cannot use up the limits.
  const searchAll = async (ranges: readonly KeyRange[]): Promise<void> => {
    for (const first of isLarge ? [DEFAULT_NAMESPACES, DEFAULT_STORE] : [DEFAULT_STORE]) {
      for (const range of ranges.flatMap((one) => intersect(one, first))) await search.walk(range);
    }
    for (const range of ranges) await search.walk(range);
  };
  const known = wasDenied ? knownOrThrow(await access.current()) : null;
  if (known?.kind === 'unknownName') return [];
  try {
    await searchAll(known ? within(ANY_STORE, known.keys.readSpans) : [ANY_STORE]);
  } catch (error) {
    if (!hasCode(error, 'PermissionDenied')) throw error;
    options.onDenied?.();
    const principal = knownOrThrow(await access.fresh());
    if (principal?.kind === 'restricted')
      await searchAll(within(ANY_STORE, principal.keys.readSpans));
  }
  return search.prefixes.sort();
}

class Search {
  readonly prefixes: string[] = [];
  readonly #read: Read;
  readonly #limit: number;
  /** Folders of which one value has been read. */
  readonly #checked = new Set<string>();
  #pages = 0;
  #countedKeys = 0;
  #isLarge: boolean;

  constructor(read: Read, isLarge: boolean, limit: number) {
    this.#read = read;
    this.#limit = limit;
    this.#isLarge = isLarge;
  }

  async walk({ key, end }: KeyRange): Promise<void> {
    const misses = new Map<string, number>();
    let from = key;
    while (compareBytes(from, end) < 0 && !this.#hasEnough) {
      if (this.#pages >= MAX_PAGES || this.#countedKeys >= MAX_COUNTED_KEYS) return;
      const known = this.#storeOf(from);
      if (known !== undefined) {
        from = prefixEnd(Buffer.from(known));
        continue;
      }
      const rangeEnd = this.#isLarge ? this.#sectionEnd(from, end) : end;
      const page = await this.#read({ key: from, rangeEnd, limit: PAGE_KEYS, keysOnly: true });
      this.#isLarge ||= page.count > MANY_KEYS;
      if (page.more || rangeEnd === end) this.#pages++;
      this.#countedKeys += page.count;
      for (const row of page.kvs) if (!this.#hasEnough) await this.#check(row.key);
      const last = page.kvs.at(-1)?.key;
      if (last === undefined || !page.more) {
        from = rangeEnd;
        continue;
      }
      if (this.#storeOf(last) !== undefined) {
        from = last;
        continue;
      }
      const top = folderOf(last, 1)?.toString('latin1') ?? '';
      misses.set(top, (misses.get(top) ?? 0) + 1);
      const isGivenUp = (misses.get(top) ?? 0) >= MAX_PAGES_PER_FOLDER;
      const skipped = (isGivenUp ? null : folderOf(last, 2)) ?? folderOf(last, 1);
      // Keys directly below the root have no folder, so all that share the first character are skipped.
      const first = isGivenUp ? prefixEnd(last.subarray(0, 2)) : successor(last);
      from = skipped === null ? first : prefixEnd(skipped);
    }
  }

  get #hasEnough(): boolean {
    return this.prefixes.length >= this.#limit;
  }

  /** A section also ends before a store that has been found. */
  #sectionEnd(from: Buffer, end: Buffer): Buffer {
    const ends = [end, ...SECTION_ENDS, ...this.prefixes.map((prefix) => Buffer.from(prefix))];
    return ends.sort(compareBytes).find((one) => compareBytes(from, one) < 0) ?? end;
  }

  #storeOf(key: Buffer): string | undefined {
    const name = key.toString();
    return this.prefixes.find((prefix) => name.startsWith(prefix));
  }

  async #check(key: Buffer): Promise<void> {
    if (this.#storeOf(key) !== undefined || this.#checked.size >= MAX_VALUES) return;
    const candidates = possiblePrefixes(key.toString());
    const [first] = candidates;
    const folder = `${first?.prefix}${first?.path.resource}`;
    if (first === undefined || this.#checked.has(folder)) return;
    this.#checked.add(folder);
    const value = (await this.#read({ key })).kvs[0]?.value;
    if (value === undefined) return;
    // With an encrypted value, `/kubernetes.io/secrets/a/b` could also be a custom resource below `/`.
    const isBuiltIn = ({ path }: { path: ObjectPath }) => BUILT_IN_KINDS.has(path.resource);
    const ordered = [...candidates.filter(isBuiltIn), ...candidates];
    const found = ordered.find(({ path }) => isStoredAt(path, value));
    if (found !== undefined) this.prefixes.push(found.prefix);
  }
}

/** A manifest that another application keeps in etcd has no UID, or is not where the API server would put it. */
function isStoredAt({ resource, namespace, name }: ObjectPath, value: Uint8Array): boolean {
  if (recognize(value) === 'encrypted') return true;
  const object = summarize(value);
  if (!object?.uid || object.name !== name || (object.namespace ?? '') !== namespace) return false;
  const kind = BUILT_IN_KINDS.get(resource);
  if (kind !== undefined) return kind === object.kind;
  return object.apiVersion.split('/')[0] === resource.split('/')[0];
}

/** Returns the folder at a depth below the root, with its slash, or null if the key is not that deep. */
function folderOf(key: Buffer, depth: number): Buffer | null {
  let slash = 0;
  for (let level = 0; level < depth && slash !== -1; level++) slash = key.indexOf('/', slash + 1);
  return slash === -1 ? null : key.subarray(0, slash + 1);
}

/**
 * Like findPrefixes, for a connection test: a search that fails or takes too long finds nothing. It ends at the first
 * store, so that a timeout in the remaining folders cannot discard that result.
 */
export async function isKubernetesStore(
  etcd: EtcdConnection,
  access: UserAccess,
  timeoutMs: number,
): Promise<boolean> {
  const signal = AbortSignal.timeout(timeoutMs);
  const prefixes = await findPrefixes(etcd, access, signal, { limit: 1 }).catch(() => []);
  return prefixes.length > 0;
}
