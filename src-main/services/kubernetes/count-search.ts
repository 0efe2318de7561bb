/**
 * Finds the deletions of namespaces and definitions without a replay, by counting their keys at past revisions, which
 * reads only etcd's index. Each count is a request, because a read-only transaction can crash some etcd versions.
 */

import { fallbackOn } from '#base/errors.ts';

const CONCURRENT_COUNTS = 64;
/** Each of this many newest revisions is counted. */
const DENSE_REVISIONS = 2_000;
/**
 * Kubernetes writes one key per revision, so a container that had an object exists at four revisions or more: its
 * creation, that of the object, its mark for deletion, and the deletion of the object.
 */
const SHORTEST_LIFE = 4;
/** The search steps by SHORTEST_LIFE through this many revisions. */
const EXACT_REVISIONS = 100_000;
/** The remaining history is counted at this many evenly spaced revisions, and more densely near the newest. */
const SAMPLES = 128;

/** There are fewer keys at `upTo` than at `after`. */
interface Drop {
  after: number;
  upTo: number;
}

export class CountSearch {
  /** False once the search has skipped enough revisions to miss a container. */
  isExact = true;
  readonly #countAt: (revision: number) => Promise<number>;

  constructor(countAt: (revision: number) => Promise<number>) {
    this.#countAt = countAt;
  }

  /** Yields the drops between two revisions, newest first. A compaction ends the search, which is then not exact. */
  async *drops(
    oldest: number,
    newest: number,
    onlySamples = false,
  ): AsyncGenerator<Drop, undefined> {
    const stepped = onlySamples ? [] : stepRevisions(oldest, newest);
    const revisions = [...stepped, ...sampleRevisions(oldest, stepped.at(-1) ?? newest)];
    let later = { revision: newest, count: Number.POSITIVE_INFINITY };
    while (revisions.length > 0) {
      const batch = revisions.splice(0, CONCURRENT_COUNTS);
      for (const one of await Promise.all(batch.map((revision) => this.#count(revision)))) {
        this.isExact &&= one !== null && later.revision - one.revision <= SHORTEST_LIFE;
        if (one === null) return;
        if (one.count > later.count) yield { after: one.revision, upTo: later.revision };
        later = one;
      }
    }
  }

  async #count(revision: number): Promise<{ revision: number; count: number } | null> {
    const count = await this.#countAt(revision).catch(fallbackOn('Compacted', null));
    return count === null ? null : { revision, count };
  }
}

function stepRevisions(oldest: number, newest: number): number[] {
  const revisions: number[] = [];
  const span = Math.min(newest - oldest, EXACT_REVISIONS);
  for (let back = 0; back <= span; back += back < DENSE_REVISIONS ? 1 : SHORTEST_LIFE)
    revisions.push(newest - back);
  return revisions;
}

function sampleRevisions(oldest: number, newest: number): number[] {
  const span = newest - oldest;
  const distances = Array.from({ length: span < 0 ? 0 : SAMPLES + 1 }, (_, i) => [
    (span * i) / SAMPLES,
    span ** (i / SAMPLES),
  ]);
  const revisions = distances.flat().map((one) => newest - Math.min(span, Math.round(one)));
  return [...new Set(revisions)].sort((a, b) => b - a);
}
