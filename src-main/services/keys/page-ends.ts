/**
 * Remembers where the first page of each listing ended. etcd counts all keys of the range for every response, which
 * takes a quarter of a second for a million keys. Requesting only the keys before the remembered end is fast. If that
 * end is out of date, the listing continues from there. For later pages, it remembers how wide the last request was.
 */
import { compareBytes } from '#base/bytes.ts';

/** Number of most recent listings that are remembered. */
const MAX_ENDS = 64;

interface FirstPage {
  from: Buffer;
  /** Just after the page's last key. */
  until: Buffer;
  rows: number;
}

export class PageEnds {
  #pages: FirstPage[] = [];
  #continuations: { from: Buffer; suffixBytes: number }[] = [];

  /** Records the cursor's prefix length for the page that will start at `from`. */
  learnContinuation(from: Buffer, sharedBytes: number): void {
    const suffixBytes = Math.max(0, from.length - sharedBytes);
    this.#continuations = [{ from, suffixBytes }, ...this.#continuations].slice(0, MAX_ENDS);
  }

  /** Returns the cursor's `suffixBytes` for a page that continues a recent one. */
  suffixBytesAt(from: Buffer): number | undefined {
    return this.#continuations.find((known) => known.from.equals(from))?.suffixBytes;
  }

  /**
   * Records where the first rows of a listing from `from` ended. A result with fewer rows than the recorded one is
   * ignored, because it does not show where a full page ends.
   */
  learn(from: Buffer, until: Buffer, rows: number): void {
    const known = this.#pages.find((page) => page.from.equals(from));
    if (known !== undefined && known.rows > rows) return;
    const others = this.#pages.filter((page) => !page.from.equals(from));
    this.#pages = [{ from, until, rows }, ...others].slice(0, MAX_ENDS);
  }

  /** Returns a range end with few keys between `from` and it, or undefined if none is known. */
  after(from: Buffer): Buffer | undefined {
    const knows = (page: FirstPage) =>
      compareBytes(page.from, from) <= 0 && compareBytes(from, page.until) < 0;
    return this.#pages.find(knows)?.until;
  }
}
