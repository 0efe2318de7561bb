/** The rules for matching a prefix with a file, which `keys import --delete` executes and `keys diff --file` lists. */
import { startsWith } from '#base/bytes.ts';
import type { FileMismatch } from '#contract/keys/transfer.ts';
import type { FileEntry } from '../files/entry.ts';
import type { ReadFile } from '../files/read-file.ts';
import { readSorted } from '../files/staged-entries.ts';
import {
  type KeptRules,
  type Present,
  planWrite,
  type Source,
  type WriteContext,
} from './copy-plan.ts';
import type { Decision } from './plan-tally.ts';

/** Tests ascending keys against a file, of which it holds one page. */
export class FileKeys {
  readonly #pages: AsyncGenerator<FileEntry[], undefined>;
  #page: FileEntry[] = [];
  #at = 0;

  constructor(path: string) {
    this.#pages = readSorted(path);
  }

  /** Returns the first key of the file that is not before `key`. */
  async seek(key: Uint8Array): Promise<Buffer | undefined> {
    for (;;) {
      if (this.#at === this.#page.length) {
        this.#page = (await this.#pages.next()).value ?? [];
        this.#at = 0;
      }
      const next = this.#page[this.#at]?.key;
      if (next === undefined || next.compare(key) >= 0) return next;
      this.#at += 1;
    }
  }

  async has(key: Uint8Array): Promise<boolean> {
    return (await this.seek(key))?.equals(key) === true;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#pages.return(undefined);
  }
}

/** Returns why a file does not show which keys a prefix should have, or undefined if it does. */
export async function findMismatch(
  file: ReadFile & { path: string },
  prefix: Uint8Array,
): Promise<FileMismatch | undefined> {
  if (file.faultCount > 0 || file.isIncomplete || file.isCreateOnly) return 'incompleteFile';
  if (file.count === 0) return 'emptyFile';
  await using keys = new FileKeys(file.path);
  const first = await keys.seek(prefix);
  return first !== undefined && startsWith(first, prefix) ? undefined : 'noKeyBelow';
}

/** Returns whether a key that the file lacks may be deleted. One with a lease belongs to a running client. */
export function isExtra({ lease }: Pick<Present, 'lease'>): boolean {
  return lease === 0n;
}

/**
 * Plans an entry of a file that decides the entire prefix. A key that is permanent in the cluster is nobody's lock, so
 * another value is drift even if the entry had a lease.
 */
export function planMatched(
  entry: Source,
  present: Present | null,
  rules: KeptRules,
  context: WriteContext,
): Required<Decision> {
  const source = present?.lease === 0n ? { ...entry, isLeased: false } : entry;
  return planWrite(source, present, rules, context);
}
