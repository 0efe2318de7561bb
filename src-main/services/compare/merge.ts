/** Merges two sorted scans into their differences, holding one page of each. */
import { startsWith } from '#base/bytes.ts';
import type { SideName, StorePosition } from '#contract/compare/compare.ts';
import type { CompareKind } from '#contract/compare/kinds.ts';

interface Row {
  key: Uint8Array;
}

export interface Scan<R> {
  prefix: Uint8Array;
  /** `remaining` counts the keys that are left, including these rows. */
  pages: AsyncIterator<{ rows: readonly R[]; remaining: number }>;
}

export interface Difference<R> {
  /** The key without the prefix of its side. */
  name: Uint8Array;
  left: R | null;
  right: R | null;
}

/** The differences since the previous batch, and the totals so far. */
export interface MergeBatch<R> {
  differences: Difference<R>[];
  read: number;
  total: number;
  same: number;
  excluded: number;
}

export interface MergeRules<R> {
  isSame(left: R, right: R): boolean;
  isSameStore: boolean;
}

export function kindOf({ left, right }: Record<SideName, object | null>): CompareKind {
  if (left === null) return 'right';
  return right === null ? 'left' : 'changed';
}

/** Yields a batch whenever a page is used up. Ends both scans when it stops. */
export async function* mergeScans<R extends Row>(
  scans: Record<SideName, Scan<R>>,
  rules: MergeRules<R>,
): AsyncGenerator<MergeBatch<R>, undefined> {
  const [left, right] = [new Reader(scans.left), new Reader(scans.right)];
  const isExcluded = exclusion(scans.left.prefix, scans.right.prefix, rules.isSameStore);
  let [same, excluded] = [0, 0];
  try {
    do {
      await Promise.all([left.fill(), right.fill()]);
      const differences: Difference<R>[] = [];
      while (left.isReady && right.isReady) {
        const name = left.name ?? right.name;
        if (name === null) break;
        const order = orderOf(left.name, right.name);
        const difference = {
          name: order > 0 ? (right.name ?? name) : name,
          left: order <= 0 ? left.take() : null,
          right: order >= 0 ? right.take() : null,
        };
        if (isExcluded(difference.name)) excluded += 1;
        else if (order === 0 && rules.isSame(difference.left as R, difference.right as R)) same++;
        else differences.push(difference);
      }
      const [read, total] = [left.read + right.read, left.total + right.total];
      yield { differences, read, total, same, excluded };
    } while (!left.hasEnded || !right.hasEnded);
  } finally {
    for (const { pages } of [scans.left, scans.right]) pages.return?.().catch(() => {});
  }
}

/** A side that has ended sorts last. */
function orderOf(left: Uint8Array | null, right: Uint8Array | null): number {
  if (left === null) return 1;
  return right === null ? -1 : Buffer.compare(left, right);
}

/**
 * Returns a test for names that have no counterpart. If /a/ is compared with /a/old/ in one store, the names below old/
 * are the other side itself, and applying them would delete it or copy it into itself.
 */
function exclusion(
  left: Uint8Array,
  right: Uint8Array,
  isSameStore: boolean,
): (name: Uint8Array) => boolean {
  const [outer, inner] = left.length < right.length ? [left, right] : [right, left];
  const isNested = isSameStore && outer.length < inner.length && startsWith(inner, outer);
  const nested = inner.subarray(outer.length);
  return (name) => outer.length + name.length === 0 || (isNested && startsWith(name, nested));
}

class Reader<R extends Row> {
  read = 0;
  total = 0;
  hasEnded = false;
  /** The name of the next row, or null if all loaded rows are used up. */
  name: Uint8Array | null = null;
  readonly #scan: Scan<R>;
  #rows: readonly R[] = [];
  #at = 0;

  constructor(scan: Scan<R>) {
    this.#scan = scan;
  }

  get isReady(): boolean {
    return this.hasEnded || this.name !== null;
  }

  async fill(): Promise<void> {
    while (!this.isReady) {
      const next = await this.#scan.pages.next();
      this.hasEnded = next.done === true;
      if (next.done === true) return;
      this.total = this.read + next.value.remaining;
      this.#rows = next.value.rows;
      this.#moveTo(0);
    }
  }

  take(): R {
    const row = this.#rows[this.#at] as R;
    this.read += 1;
    this.#moveTo(this.#at + 1);
    return row;
  }

  #moveTo(at: number): void {
    this.#at = at;
    this.name = this.#rows[at]?.key.subarray(this.#scan.prefix.length) ?? null;
  }
}

/**
 * Returns the current revision of each side, and whether they are one store. The cluster ID is not enough, because a
 * restored or identically configured cluster has the same one. So both are read twice, and neither may then be behind
 * the other's first revision. Sides of one store get the same revision.
 */
export async function locateSides(
  locate: (side: SideName) => Promise<StorePosition>,
): Promise<Record<SideName, StorePosition> & { isSameStore: boolean }> {
  const locateBoth = () => Promise.all([locate('left'), locate('right')]);
  const first = await locateBoth();
  if (first[0].etcdId !== first[1].etcdId) {
    return { left: first[0], right: first[1], isSameStore: false };
  }
  const newer = first[0].revision > first[1].revision ? first[0] : first[1];
  const [left, right] = await locateBoth();
  const isSameStore = newer.revision <= Math.min(left.revision, right.revision);
  return isSameStore ? { left: newer, right: newer, isSameStore } : { left, right, isSameStore };
}
