/** Searches the summary that a row shows. It has texts that both values lack, such as `db.port: 1 → 2`. */
import type { CompareSummary } from '#contract/compare/compare.ts';
import { ByteSearch } from './byte-search.ts';
import { parseFieldTerm, termPattern } from './field-term.ts';

/** The list positions and the punctuation that a summary puts between the texts of the values. */
const JOINER = /\[\d*|\d*\]|[^\p{L}\p{N}]/u;

export type Change = Record<'key' | 'before' | 'after', Uint8Array>;

export type SummaryTest = (summary: CompareSummary) => boolean;

const decoder = new TextDecoder();

/** A word of the filter. A field term is only in values, because a summary shows a part of a field at most. */
export class SummarySearch extends ByteSearch {
  readonly #field: { name: ByteSearch; pattern: RegExp } | null;
  readonly #labels: readonly SummaryTest[];
  readonly #parts = this.text
    .split(JOINER)
    .filter(Boolean)
    .map((part) => new ByteSearch(part));

  /** Each of `labels` returns whether a summary is shown with a label that has the word, such as "masked". */
  constructor(text: string, labels: readonly SummaryTest[] = []) {
    super(text);
    this.#labels = labels;
    const field = parseFieldTerm(text);
    this.#field = field && { name: new ByteSearch(field.name), pattern: termPattern(text) };
  }

  override isIn(bytes: Uint8Array): boolean {
    if (this.#field === null) return super.isIn(bytes);
    return this.#field.name.isIn(bytes) && this.#field.pattern.test(decoder.decode(bytes));
  }

  /** Returns false if the summary of two verbatim values cannot have the word, which is much cheaper than making it. */
  mayBeInSummary({ before, after }: Change): boolean {
    if (this.#field !== null) return false;
    if (this.#labels.length > 0) return true;
    return this.#parts.every((part) => part.isIn(before) || part.isIn(after));
  }

  isInSummary(summary: CompareSummary): boolean {
    if (this.#field !== null) return false;
    if (this.#labels.some((isShown) => isShown(summary))) return true;
    const changes = [summary, ...(summary.others ?? [])].map(({ left, right }) =>
      [left, right].filter((side) => side !== null).join(' → '),
    );
    const text = [summary.maskedField ?? '', ...changes].join('\n');
    return text.toLowerCase().includes(this.text.toLowerCase());
  }
}
