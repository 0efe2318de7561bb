import { prefixEnd, successor } from '#base/bytes.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import { RangeRequest } from '#proto/etcd/rpc.ts';
import type { StateMachine } from '../../apply/types.ts';
import type { KeySource } from '../../mvcc/key-source.ts';
import type { Steps } from '../../mvcc/pacer.ts';
import { rangeSteps } from '../../mvcc/range.ts';
import { sortSteps } from '../../mvcc/sort-steps.ts';
import { WorkMeter } from '../../mvcc/work-meter.ts';
import { V2Error } from './errors.ts';
import {
  aboutKey,
  aboutOf,
  afterPause,
  dirKey,
  fileKey,
  nodeOf,
  pathOf,
  ROOT_DIR,
  rangeUnder,
  type V2Node,
} from './layout.ts';

/**
 * The page size for listing files. After a subdirectory only one key is read, because another subdirectory may follow.
 */
const PAGE = 64;

export type KeyReader = Pick<StateMachine, 'range' | 'revision'>;

export function readKey(state: KeyReader, key: string): KeyValue | undefined {
  return state.range(RangeRequest.fromPartial({ key: Buffer.from(key) })).kvs[0];
}

/**
 * Returns the key that represents a directory: its own key or, if a v3 client created only its children, the first of
 * those.
 */
export function readDir(state: KeyReader, path: string): KeyValue | undefined {
  const { key, end } = rangeUnder(dirKey(path));
  return state.range(RangeRequest.fromPartial({ key, rangeEnd: end, limit: 1 })).kvs[0];
}

export const parentOf = (path: string): string => path.slice(0, path.lastIndexOf('/')) || ROOT_DIR;

/** Returns the error for a missing path. Like etcd, it names the first segment that is missing or is a file. */
export function absence(state: KeyReader, path: string): V2Error {
  const parts = path.split('/').slice(1);
  for (let length = 1; length <= parts.length; length++) {
    const part = `/${parts.slice(0, length).join('/')}`;
    if (readKey(state, fileKey(part)) !== undefined) {
      return new V2Error('NotADirectory', part, state.revision);
    }
    if (readDir(state, part) === undefined) return new V2Error('KeyNotFound', part, state.revision);
  }
  return new V2Error('KeyNotFound', path, state.revision);
}

export interface Listing {
  recursive: boolean;
  sorted: boolean;
  nowMs: number;
  /** The last time at which expiry was paused. */
  pausedAtMs: number;
}

/** Returns the node for a GET. `keys` are all keys below the path, if they have been read already. Throws V2Error. */
export function* nodeSteps(
  state: KeyReader,
  path: string,
  listing: Listing,
  keys?: readonly KeyValue[],
): Steps<V2Node> {
  const file = path === ROOT_DIR ? undefined : readKey(state, fileKey(path));
  if (file !== undefined) return new Lister(state, listing).node(path, file, false);
  const dir = keys === undefined ? readDir(state, path) : keys[0];
  if (dir === undefined && path !== ROOT_DIR) throw absence(state, path);
  return yield* new Lister(state, listing).directory(path, dir, keys);
}

/** Like `nodeSteps`, for a directory that is too large for one event-loop tick. */
export function* largeNodeSteps(view: KeySource, path: string, listing: Listing): Steps<V2Node> {
  const { key, end } = rangeUnder(dirKey(path));
  const { kvs } = yield* rangeSteps(view, RangeRequest.fromPartial({ key, rangeEnd: end }));
  const meter = new WorkMeter();
  const range = (request: RangeRequest) => meter.run(rangeSteps(view, request));
  return yield* nodeSteps({ range, revision: view.head }, path, listing, kvs);
}

/** Builds the tree below a directory from its keys, which arrive in byte order. */
class Lister {
  readonly #state: KeyReader;
  readonly #listing: Listing;
  readonly #dirs = new Map<string, V2Node>();

  constructor(state: KeyReader, listing: Listing) {
    this.#state = state;
    this.#listing = listing;
  }

  node(path: string, kv: KeyValue | undefined, dir: boolean): V2Node {
    const about = readKey(this.#state, aboutKey(dir ? dirKey(path) : fileKey(path)));
    const { nowMs, pausedAtMs } = this.#listing;
    return nodeOf(path, dir, kv, afterPause(aboutOf(about), pausedAtMs), nowMs);
  }

  *directory(
    path: string,
    kv: KeyValue | undefined,
    keys: Iterable<KeyValue> = this.#keys(path),
  ): Steps<V2Node> {
    const top = this.node(path, kv, true);
    this.#dirs.set(path, top);
    for (const child of keys) {
      this.#add(path, child);
      yield child.value.length;
    }
    if (!this.#listing.sorted) return top;
    for (const { nodes = [] } of this.#dirs.values()) yield* sortSteps(nodes, byKey);
    return top;
  }

  #add(top: string, kv: KeyValue): void {
    const key = kv.key.toString();
    const path = pathOf(key) as string;
    if (path === top) return;
    const below = path.slice(top === ROOT_DIR ? 0 : top.length);
    if (below.includes('/_')) return;
    const child = this.#listing.recursive
      ? path
      : path.slice(0, path.length - below.length) + /^\/[^/]*/.exec(below)?.[0];
    if (key.endsWith('/') || child !== path) this.#dir(child, kv);
    else this.#listIn(this.#dir(parentOf(child), kv), this.node(child, kv, false));
  }

  /** Returns a directory's node, creating it and its ancestors if needed. */
  #dir(path: string, kv: KeyValue): V2Node {
    const known = this.#dirs.get(path);
    if (known !== undefined) return known;
    const dir = this.node(path, kv, true);
    this.#listIn(this.#dir(parentOf(path), kv), dir);
    this.#dirs.set(path, dir);
    return dir;
  }

  #listIn(parent: V2Node, node: V2Node): void {
    parent.nodes ??= [];
    parent.nodes.push(node);
  }

  /** Yields all keys in a directory. Without `recursive`, it skips most keys of each subdirectory. */
  *#keys(path: string): Generator<KeyValue> {
    const { recursive } = this.#listing;
    const { key, end } = rangeUnder(dirKey(path));
    let limit = recursive ? 0 : 1;
    let from = key;
    for (;;) {
      const range = RangeRequest.fromPartial({ key: from, rangeEnd: end, limit });
      const { kvs, more } = this.#state.range(range);
      yield* kvs;
      const last = kvs.at(-1)?.key;
      if (!more || last === undefined) return;
      const slash = last.indexOf('/', key.length);
      from = slash < 0 ? successor(last) : prefixEnd(last.subarray(0, slash + 1));
      limit = slash < 0 ? PAGE : 1;
    }
  }
}

function byKey(a: V2Node, b: V2Node): number {
  return Buffer.compare(Buffer.from(a.key ?? ''), Buffer.from(b.key ?? ''));
}
