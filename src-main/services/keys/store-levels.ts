/** Lists one level of ZooKeeper's tree, with one request for the names and one for each node of the page. */

import { keyOf, nameOf } from '#base/bytes.ts';
import type { CallParsed } from '#contract/calls.ts';
import type { KeyLevel, KeyLevelEntry } from '#contract/keys/level.ts';
import { KeyValue } from '#proto/etcd/kv.ts';
import type { ChildCount, TreeStore } from '#remote/stores/key-store.ts';
import { positionOf } from './key-index.ts';
import { toRow } from './keys.ts';

export const NODE_SEPARATOR = '/';
/** The number of levels whose names are kept for their later pages. */
const MAX_LEVELS = 16;

interface Level {
  /** The tick at which the names were requested. */
  tick: number;
  /** Each node as a key and as a folder, in byte order. Only a node's stat shows whether that folder exists. */
  candidates: string[];
}

/** Reports the nodes that turned out to be readable and unreadable. */
type OnRead = (readable: string[], unreadable: string[]) => void;

export class StoreLevels {
  readonly #nextTick: (since: number) => number;
  readonly #onRead: OnRead;
  /** By prefix, oldest first. */
  readonly #levels = new Map<string, Level>();

  constructor(nextTick: (since: number) => number, onRead: OnRead) {
    this.#nextTick = nextTick;
    this.#onRead = onRead;
  }

  async page(
    store: TreeStore,
    input: CallParsed<'keys.level'>,
    signal: AbortSignal,
  ): Promise<KeyLevel> {
    const { limit, revision: since = 0 } = input;
    const prefix = nameOf(input.prefix);
    const { tick, candidates } = await this.#level(store, prefix, since, signal);
    const revision = since || tick;
    if (prefix === '') {
      const isPastRoot = nameOf(input.from ?? input.prefix).charAt(0) > NODE_SEPARATOR;
      return { entries: isPastRoot ? [] : rootEntries(candidates), revision, next: null };
    }
    const entries: KeyLevelEntry[] = [];
    const counts = new Map<string, ChildCount | undefined>();
    let at = startOf(candidates, nameOf(input.from ?? input.prefix));
    for (; at < candidates.length && entries.length < limit; at++) {
      const name = candidates[at] as string;
      if (!counts.has(nodeOf(name))) {
        const ahead = candidates.slice(at, at + 2 * (limit - entries.length)).map(nodeOf);
        const nodes = [...new Set(ahead)].filter((node) => !counts.has(node));
        const found = await store.childCounts(nodes.map(keyOf), signal);
        for (const [i, node] of nodes.entries()) counts.set(node, found[i]);
      }
      entries.push(...entriesOf(name, counts.get(nodeOf(name))));
    }
    const denied = [...counts.keys()].filter((node) => counts.get(node) === 'denied');
    this.#onRead([], denied);
    const next = candidates[at];
    return { entries, revision, next: next === undefined ? null : keyOf(next) };
  }

  clear(): void {
    this.#levels.clear();
  }

  /** Returns names that were requested at or after the tick `since`. 0 requests them again. */
  async #level(
    store: TreeStore,
    prefix: string,
    since: number,
    signal: AbortSignal,
  ): Promise<Level> {
    const known = this.#levels.get(prefix);
    if (known !== undefined && since > 0 && known.tick >= since) return known;
    const tick = this.#nextTick(since);
    const { keys, unreadable } = await store.level(keyOf(prefix), signal);
    const parent = prefix.slice(0, prefix.lastIndexOf(NODE_SEPARATOR) + 1);
    this.#onRead([nodeOf(parent)], unreadable.map(nameOf));
    const candidates = keys
      .map(nameOf)
      .flatMap((name) => (name === NODE_SEPARATOR ? [name] : [name, name + NODE_SEPARATOR]));
    const level = { tick, candidates: candidates.sort() };
    this.#levels.delete(prefix);
    this.#levels.set(prefix, level);
    for (const old of [...this.#levels.keys()].slice(0, -MAX_LEVELS)) this.#levels.delete(old);
    return level;
  }
}

/** Every key is in the folder "/", which is therefore the only entry of the empty prefix. */
function rootEntries(candidates: string[]): KeyLevelEntry[] {
  const root = keyOf(NODE_SEPARATOR);
  const children = candidates.filter(isFolder).length;
  return candidates.length === 0 ? [] : [{ kind: 'folder', prefix: root, first: root, children }];
}

function entriesOf(name: string, count: ChildCount | undefined): KeyLevelEntry[] {
  const key = keyOf(name);
  if (count === 'missing') return [];
  if (!isFolder(name)) return [{ kind: 'key', row: toRow({ ...KeyValue.create(), key }, null) }];
  const children = typeof count === 'number' ? count : 0;
  return children === 0 ? [] : [{ kind: 'folder', prefix: key, first: key, children }];
}

/** Returns the position of the first candidate that is not before `from`, or of the folder that contains `from`. */
function startOf(candidates: string[], from: string): number {
  const at = positionOf(candidates, from);
  const before = candidates[at - 1] ?? '';
  return isFolder(before) && from.startsWith(before) ? at - 1 : at;
}

/** The root is a key if it has data. */
function isFolder(name: string): boolean {
  return name.length > 1 && name.endsWith(NODE_SEPARATOR);
}

function nodeOf(name: string): string {
  return isFolder(name) ? name.slice(0, -1) : name;
}
