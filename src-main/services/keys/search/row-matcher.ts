import { startsWith } from '#base/bytes.ts';
import { isFieldTerm } from '#common/changes/field-term.ts';
import { decodedKey, mayBeEncoded } from '#common/keys/percent-escapes.ts';
import type { SearchHit } from '#contract/keys/search.ts';
import type { UnsearchedValues } from '#contract/values/decoded.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import { responseBytesOf } from '#remote/range-response.ts';
import type { Searchable } from '../../values/searchable.ts';
import type { ValueDecoder } from '../../values/value-decoder.ts';
import { createKeyMatcher, type KeyMatcher, type MatchQuery } from './key-matcher.ts';
import { listExcerpt } from './list-excerpt.ts';
import { plainFilter } from './plain-filter.ts';

export type SearchableValues = Pick<ValueDecoder, 'searchable' | 'decodesAny'>;

export interface Match extends Omit<SearchHit, 'row'> {
  kv: KeyValue;
}

interface RowQuery extends Omit<MatchQuery, 'text'> {
  text?: string | undefined;
  also?: readonly string[] | undefined;
  inValues: boolean;
  decodesKeys?: boolean | undefined;
  isForList?: boolean | undefined;
  exceptPrefix?: Uint8Array | undefined;
}

/** Finds the rows of a page in which every text of a query matches. The caller must close it. */
export class RowMatcher {
  /** The totals of all pages so far, or null if every value was searched completely. */
  unsearched: UnsearchedValues | null = null;
  readonly #query: RowQuery;
  readonly #values: SearchableValues | undefined;
  readonly #terms: readonly MatchQuery[];
  readonly #filters: readonly ((bytes: Buffer) => boolean)[];
  readonly #decodesKeys: boolean;
  readonly #hasFields: boolean;
  /** Created on first use, because a matcher may need a thread. */
  readonly #matchers: KeyMatcher[] = [];

  /** Throws InvalidArgument for an invalid pattern. */
  constructor(query: RowQuery, values: SearchableValues | undefined) {
    const { mode, foldCase, foldsFieldCase, isLatin1, text, also = [] } = query;
    this.#query = query;
    this.#values = query.inValues ? values : undefined;
    const texts = text === undefined ? also : [text, ...also];
    this.#terms = texts.map((term) => ({ mode, foldCase, foldsFieldCase, isLatin1, text: term }));
    this.#hasFields = mode === 'contains' && texts.some(isFieldTerm);
    this.#filters = this.#terms.flatMap((term) => plainFilter(term) ?? []);
    this.#decodesKeys =
      query.decodesKeys === true && (mode === 'regex' || texts.some(mayBeEncoded));
    this.#matchers.push(...this.#terms.slice(0, 1).map((term) => createKeyMatcher(term)));
  }

  async match(rows: readonly KeyValue[]): Promise<Match[]> {
    const decodedKeys = this.#decodeKeys(rows);
    if (decodedKeys.size === 0 && (await this.#cannotMatch(rows))) return [];
    const { exceptPrefix, isForList } = this.#query;
    const kvs = exceptPrefix ? rows.filter(({ key }) => !startsWith(key, exceptPrefix)) : rows;
    const decoded = await this.#values?.searchable([...kvs], this.#hasFields);
    let left = kvs.map((kv, i) => {
      const match: Match = { kv, inKey: null, inValue: null };
      return { match, texts: this.#textsOf(kv, decoded?.[i]), row: i };
    });
    for (const [index, term] of this.#terms.entries()) {
      if (left.length === 0) break;
      this.#matchers[index] ??= createKeyMatcher(term);
      const keys = left.map(({ match }) => match.kv.key);
      const readings =
        decodedKeys.size === 0 ? [] : keys.flatMap((key) => decodedKeys.get(key) ?? []);
      const values = left.flatMap(({ texts }) => texts);
      const found = await this.#matchers[index].matchPage([...keys, ...readings, ...values]);
      let nextReading = keys.length;
      let next = keys.length + readings.length;
      left = left.filter(({ match, texts }, i) => {
        const inTexts = found.slice(next, next + texts.length);
        next += texts.length;
        const inReading = decodedKeys.has(match.kv.key) ? found[nextReading++] : null;
        const [inKey, inValue] = [found[i] ?? inReading, inTexts.find((one) => one !== null)];
        if (inKey) match.inKey ??= inKey;
        else if (inValue && match.inValue === null) {
          const isTyped = term.mode === 'contains';
          match.inValue = isForList ? listExcerpt(match.kv.key, texts, inTexts, isTyped) : inValue;
        }
        return Boolean(inKey ?? inValue);
      });
    }
    const matched = new Set(left.map(({ row }) => row));
    for (const [row, { gap }] of decoded?.entries() ?? []) {
      if (gap === null || matched.has(row)) continue;
      this.unsearched ??= { encrypted: 0, undecoded: 0, masked: 0 };
      this.unsearched[gap] += 1;
    }
    return left.map(({ match }) => match);
  }

  async close(): Promise<void> {
    await Promise.all(this.#matchers.map((matcher) => matcher.close()));
  }

  /** Returns the decoded text of each key that has percent escapes. */
  #decodeKeys(rows: readonly KeyValue[]): Map<Uint8Array, Uint8Array> {
    const decodedKeys = new Map<Uint8Array, Uint8Array>();
    for (const { key } of this.#decodesKeys ? rows : []) {
      const decoded = decodedKey(key);
      if (decoded !== null) decodedKeys.set(key, decoded);
    }
    return decodedKeys;
  }

  /** Returns the spellings of a value. The first one that matches is quoted. */
  #textsOf({ value }: KeyValue, searchable: Searchable | undefined): Uint8Array[] {
    if (!this.#query.inValues) return [];
    const { bytes = value, readings = [] } = searchable ?? {};
    return this.#query.isForList ? [...readings, bytes] : [bytes, ...readings];
  }

  /** Checks the encoded response, which rules out most pages. Decoded text is not part of those bytes. */
  async #cannotMatch(rows: readonly KeyValue[]): Promise<boolean> {
    const encoded = responseBytesOf(rows);
    if (encoded === undefined || this.#filters.every((mayBeIn) => mayBeIn(encoded))) return false;
    return !(await this.#values?.decodesAny([...rows]));
  }
}
