/**
 * Sums retained versions by folder and by key, so that one scan serves every drill-down. When the tree exceeds its
 * memory budget, it drops the least significant entries. Their totals stay in their ancestors.
 */
import { crosses } from '#base/threshold.ts';
import {
  rankedValue,
  retainedBytes,
  type UsageEntry,
  type UsageLevel,
  type UsageOrder,
  type UsageOutline,
  type UsageTotals,
} from '#contract/storage/usage.ts';
import type { RetainedVersion, VersionCollector } from './retained-version.ts';
import { addVersion, emptyTotals, subtractTotals, type WriteWindow } from './usage-totals.ts';

const BUDGET_BYTES = 24 * 1024 * 1024;
/** The approximate memory of a node, without its name. */
const NODE_BYTES = 240;
/** A slice keeps its entire key in memory, so a name that omits more than this is copied. */
const MAX_SLICED_OFF_BYTES = 32;
/** Below this many folders, the rest of a key counts as its name. */
const MAX_DEPTH = 16;
/** The first levels are the outline of a store, so they keep even small entries if they have few and short names. */
const OUTLINE = { depth: 2, children: 50, nameBytes: 256 };
/** This many of the top folders list their own top entries, for the treemap. */
const NESTED = { folders: 12, entries: 16 };

interface Node {
  /** The bytes that the node adds to its parent's prefix, as Latin-1. */
  name: string;
  parent: Node | null;
  /** null for a key. */
  children: Map<string, Node> | null;
  totals: UsageTotals;
  isDeleted: boolean;
}

export class UsageTree implements VersionCollector {
  /** A dropped entry that appears again starts from zero, so it may lack this many bytes. */
  maxErrorBytes = 0;
  maxKeyBytes = 0;
  readonly #root: Node;
  readonly #window: WriteWindow;
  readonly #budgetBytes: number;
  #memoryBytes = 0;

  constructor(prefix: Uint8Array, window: WriteWindow, budgetBytes = BUDGET_BYTES) {
    this.#root = createNode(Buffer.from(prefix).toString('latin1'), null, true);
    this.#window = window;
    this.#budgetBytes = budgetBytes;
  }

  get totals(): UsageTotals {
    return this.#root.totals;
  }

  add(version: RetainedVersion): void {
    if (version.isCurrent) this.maxKeyBytes = Math.max(this.maxKeyBytes, version.bytes);
    const key = version.key.toString('latin1');
    let node = this.#root;
    let start = node.name.length;
    for (let depth = 0; ; depth++) {
      addVersion(node.totals, version, this.#window);
      node.isDeleted &&= version.isKeyDeleted;
      const { children } = node;
      if (children === null) break;
      const folderEnd = depth < MAX_DEPTH ? endOfFolder(key, start) : 0;
      const end = folderEnd || key.length;
      const name = key.slice(start, end);
      let child = children.get(name);
      if (child === undefined) {
        const isShort = key.length - name.length <= MAX_SLICED_OFF_BYTES;
        const own = isShort ? name : version.key.toString('latin1', start, end);
        child = createNode(own, node, folderEnd > 0);
        children.set(child.name, child);
        this.#memoryBytes += NODE_BYTES + child.name.length;
      }
      node = child;
      start = end;
    }
    if (crosses('storage: usage tree over its budget', this.#memoryBytes > this.#budgetBytes))
      this.#prune();
  }

  /** Ranks the entries below a prefix. A prefix that is not in the tree gives its closest ancestor. */
  level(prefix: Uint8Array, order: UsageOrder, limit: number): UsageLevel {
    const folder = skipLoneFolders(this.#find(Buffer.from(prefix).toString('latin1')));
    const topKeys = top(keysBelow(folder, []), order, limit).map(entryOf);
    return { ...outlineOf(folder, order, limit), topKeys };
  }

  /** Ranks the top level by size, without visiting every key. Unlike `level`, it lists a lone folder too. */
  outline(limit: number): UsageOutline {
    return outlineOf(this.#root, 'bytes', limit);
  }

  #find(prefix: string): Node {
    let node = this.#root;
    if (!prefix.startsWith(node.name)) return node;
    for (let start = node.name.length; ;) {
      const end = endOfFolder(prefix, start);
      const child = end === 0 ? undefined : node.children?.get(prefix.slice(start, end));
      if (child?.children == null) return node;
      node = child;
      start = end;
    }
  }

  /** Frees half of the budget. An entry's significance is its largest share of the total in any order. */
  #prune(): void {
    const whole = this.totals;
    const candidates: { node: Node; share: number }[] = [];
    const visit = (node: Node, depth: number, isOutline: boolean) => {
      const hasOutline =
        isOutline && depth < OUTLINE.depth && (node.children?.size ?? 0) <= OUTLINE.children;
      node.children?.forEach((child) => {
        visit(child, depth + 1, hasOutline && child.name.length <= OUTLINE.nameBytes);
      });
      if (isOutline) return;
      const { totals } = node;
      const share = Math.max(
        retainedBytes(totals) / (retainedBytes(whole) || 1),
        totals.writes / (whole.writes || 1),
        totals.observedWrites / (whole.observedWrites || 1),
      );
      candidates.push({ node, share });
    };
    visit(this.#root, 0, true);
    // The sort is stable and no child outranks its parent, so a folder goes only after its entries.
    candidates.sort((a, b) => a.share - b.share);
    let largestBytes = 0;
    for (const { node } of candidates) {
      if (this.#memoryBytes <= this.#budgetBytes / 2) break;
      node.parent?.children?.delete(node.name);
      this.#memoryBytes -= NODE_BYTES + node.name.length;
      largestBytes = Math.max(largestBytes, retainedBytes(node.totals));
    }
    this.maxErrorBytes += largestBytes;
  }
}

function outlineOf(folder: Node, order: UsageOrder, limit: number): UsageOutline {
  const children = top(childrenOf(folder), order, limit).map((node, i) => {
    const nested = i < NESTED.folders ? childrenOf(skipLoneFolders(node)) : [];
    return { ...entryOf(node), parts: top(nested, order, NESTED.entries).map(entryOf) };
  });
  const others = subtractTotals(folder.totals, children);
  return { prefix: keyOf(folder), totals: { ...folder.totals }, children, others };
}

function createNode(name: string, parent: Node | null, isFolder: boolean): Node {
  const children = isFolder ? new Map<string, Node>() : null;
  return { name, parent, children, totals: emptyTotals(), isDeleted: true };
}

/** Returns the index after the next slash, or 0. A leading slash is part of the name: "/registry/", not "/". */
function endOfFolder(key: string, start: number): number {
  return key.indexOf('/', start + 1) + 1;
}

function childrenOf(node: Node): Node[] {
  return [...(node.children?.values() ?? [])];
}

function skipLoneFolders(node: Node): Node {
  const [only] = node.children?.values() ?? [];
  const isLone = only?.children != null && only.totals.versions === node.totals.versions;
  return isLone ? skipLoneFolders(only) : node;
}

function keysBelow(node: Node, keys: Node[]): Node[] {
  if (node.children === null) keys.push(node);
  else for (const child of node.children.values()) keysBelow(child, keys);
  return keys;
}

function top(nodes: Node[], order: UsageOrder, limit: number): Node[] {
  const compare = (a: Node, b: Node) =>
    rankedValue(b.totals, order) - rankedValue(a.totals, order) ||
    retainedBytes(b.totals) - retainedBytes(a.totals) ||
    Number(a.name > b.name) - Number(a.name < b.name);
  // Most nodes need only one comparison, with the last of the best so far.
  let best: Node[] = [];
  let last: Node | undefined;
  for (const node of nodes) {
    if (last !== undefined && compare(node, last) >= 0) continue;
    if (best.push(node) < 2 * limit) continue;
    best = best.sort(compare).slice(0, limit);
    last = best.at(-1);
  }
  return best.sort(compare).slice(0, limit);
}

function keyOf(node: Node): Uint8Array {
  let key = '';
  for (let at: Node | null = node; at !== null; at = at.parent) key = at.name + key;
  return new Uint8Array(Buffer.from(key, 'latin1'));
}

function entryOf(node: Node): UsageEntry {
  const { totals, children, isDeleted } = node;
  return { ...totals, key: keyOf(node), isFolder: children !== null, isDeleted };
}
