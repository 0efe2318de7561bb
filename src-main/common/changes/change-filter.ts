/** The filter of Watch, History and Compare. */
import type { CompareSummary } from '#contract/compare/compare.ts';
import type { ChangedValues } from '#contract/history/history.ts';
import type { StoredValue } from '#contract/values/decoded.ts';
import { type HiddenKeys, isHiddenSpan } from '../clients/spans.ts';
import { decodedKey, mayBeEncoded } from '../keys/percent-escapes.ts';
import { isSensitive } from '../values/sensitive.ts';
import { isTooLarge } from '../values/summary-sizes.ts';
import { isVerbatim } from '../values/verbatim.ts';
import { type Change, SummarySearch, type SummaryTest } from './summary-search.ts';

const ONE_KEY = new Uint8Array();

export interface ChangeSearch extends HiddenKeys {
  words: readonly string[];
  /** Also searches the decoded text of a URL-encoded key. */
  decodesKeys?: boolean | undefined;
  /** Returns a test for each label of a summary that has the word. */
  labelsWith?: (word: string) => readonly SummaryTest[];
}

export interface FilterDecoder {
  needs(key: Uint8Array, value: Uint8Array): boolean;
  /** Returns for each value whether its readable text contains `text`, or null if that is unknown. */
  match(items: readonly StoredValue[], text: string): Promise<(boolean | null)[]>;
  summarizeAll(changes: readonly Change[]): Promise<CompareSummary[]>;
}

/** A value is null if it does not exist or is unknown. */
export interface FilteredChange extends ChangedValues {
  key: Uint8Array;
  revision: number;
  /** The words of the filter that the caller has already found elsewhere in the row. */
  foundWords?: readonly string[];
}

/** A change with words that were found neither in its key nor in its stored bytes. */
interface Undecided {
  words: readonly SummarySearch[];
  /** The values that read differently from their bytes, the new one first. */
  encoded: readonly StoredValue[];
  /** Null unless the row shows a summary. */
  change: Change | null;
}

/**
 * A change passes if its key is not hidden, and each word is in the key, the new value, the previous value or the summary.
 * `testKey`, `testStored` and `testDecoded` cost more in this order, and each returns null if it cannot decide.
 */
export class ChangeFilter {
  readonly #words: readonly SummarySearch[];
  readonly #decodesKeys: boolean;
  readonly #hidden: HiddenKeys;
  readonly #decoder: FilterDecoder | undefined;

  constructor(
    { words, decodesKeys = false, labelsWith, ...hidden }: ChangeSearch,
    decoder?: FilterDecoder,
  ) {
    this.#words = words.map((word) => new SummarySearch(word, labelsWith?.(word)));
    this.#decodesKeys = decodesKeys && words.some(mayBeEncoded);
    this.#hidden = hidden;
    this.#decoder = decoder;
  }

  /** Whether every change passes. */
  get isOff(): boolean {
    const { hiddenKeys = [], hiddenPrefixes = [] } = this.#hidden;
    return this.#words.length + hiddenKeys.length + hiddenPrefixes.length === 0;
  }

  testKey(key: Uint8Array): boolean | null {
    if (isHiddenSpan({ key, rangeEnd: ONE_KEY }, this.#hidden)) return false;
    return this.#words.every((word) => this.#isInKey(word, key)) || null;
  }

  testStored(change: FilteredChange): boolean | null {
    const result = this.#searchStored(change);
    return typeof result === 'boolean' ? result : null;
  }

  /** Searches the values as they are shown. Masked and encrypted values can remain undecided. */
  async testDecoded(changes: readonly FilteredChange[]): Promise<(boolean | null)[]> {
    const stored = changes.map((change) => this.#searchStored(change));
    const pending = stored.filter((result) => typeof result !== 'boolean');
    const unsummarized = await this.#searchSummaries(pending);
    const results = new Map<Undecided, boolean | null>(pending.map((one) => [one, true]));
    for (const word of this.#words) {
      const open = pending.filter((one) => results.get(one) !== false && one.words.includes(word));
      for (const [one, result] of await this.#searchEncoded(open, word)) {
        if (result !== true) results.set(one, unsummarized.has(one) ? null : result);
      }
    }
    return stored.map((one) => (typeof one === 'boolean' ? one : (results.get(one) ?? null)));
  }

  /** Returns whether each word is in a key or the summary of a row whose values are not available. */
  hasWords(keys: readonly Uint8Array[], summary: CompareSummary | null): boolean {
    return this.#words.every(
      (word) =>
        keys.some((key) => this.#isInKey(word, key)) ||
        (summary !== null && word.isInSummary(summary)),
    );
  }

  #isInKey(word: SummarySearch, key: Uint8Array): boolean {
    if (word.isIn(key)) return true;
    const decoded = this.#decodesKeys ? decodedKey(key) : null;
    return decoded !== null && word.isIn(decoded);
  }

  #searchStored(filtered: FilteredChange): boolean | Undecided {
    const { key, before, after, revision, foundWords } = filtered;
    const byKey = this.testKey(key);
    if (byKey !== null) return byKey;
    let words = this.#words.filter(
      (word) => !this.#isInKey(word, key) && !foundWords?.includes(word.text),
    );
    if (words.length === 0) return true;
    const values: StoredValue[] = [
      ...(after === null ? [] : [{ key, value: after, modRevision: revision }]),
      ...(before === null ? [] : [{ key, value: before }]),
    ];
    const encoded: StoredValue[] = [];
    for (const one of values) {
      // The stored bytes of a Secret must not match.
      const needsDecoder = this.#decoder?.needs(key, one.value);
      if (!needsDecoder) words = words.filter((word) => !word.isIn(one.value));
      if (words.length === 0) return true;
      if (needsDecoder || !isVerbatim(one.value)) encoded.push(one);
    }
    const change =
      before && after && !isTooLarge({ before, after }) ? { key, before, after } : null;
    const mayMatch =
      encoded.length > 0 || (change && words.every((word) => word.mayBeInSummary(change)));
    return mayMatch ? { words, encoded, change } : false;
  }

  /** Returns for each change whether one of its encoded values has the word, or null if that is unknown. */
  async #searchEncoded(
    changes: readonly Undecided[],
    word: SummarySearch,
  ): Promise<Map<Undecided, boolean | null>> {
    const results = new Map<Undecided, boolean | null>(changes.map((one) => [one, false]));
    // A previous value is decoded only if the new one lacks the word.
    for (const side of [0, 1]) {
      const open = changes.filter((one) => side < one.encoded.length && !results.get(one));
      if (open.length === 0) break;
      const items = open.map(({ encoded }) => encoded[side] as StoredValue);
      const found = await this.#decoder?.match(items, word.text).catch(() => []);
      for (const [i, one] of open.entries()) {
        const { key, value } = items[i] as StoredValue;
        let result = found?.[i];
        // If the decoder is unreachable, only a match in the stored bytes is certain.
        if (result === undefined) result = (!isSensitive(key, value) && word.isIn(value)) || null;
        if (result !== false) results.set(one, result);
      }
    }
    return results;
  }

  /** Removes from each change the words that its summary has. Returns those whose summary could not be made. */
  async #searchSummaries(pending: readonly Undecided[]): Promise<Set<Undecided>> {
    const changed = pending.filter(({ change }) => change !== null);
    if (changed.length === 0) return new Set();
    const changes = changed.flatMap(({ change }) => change ?? []);
    const summaries = await this.#decoder?.summarizeAll(changes).catch(() => undefined);
    for (const [i, one] of changed.entries()) {
      const summary = summaries?.[i];
      if (summary) one.words = one.words.filter((word) => !word.isInSummary(summary));
    }
    return new Set(summaries === undefined ? changed : []);
  }
}
