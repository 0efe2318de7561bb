/** Searches the words that a row shows besides its key and its value, such as "Created", in every language. */
import type { SummaryTest } from '#common/changes/summary-search.ts';
import { plainPreview } from '#common/values/preview.ts';
import { isEncrypted } from '#common/values/sensitive.ts';
import { valueMessages } from '#components/values/messages.ts';
import type { WatchEventView } from '#contract/watch/watch.ts';
import { equalBytes, utf8Encode } from '#lib/bytes.ts';
import { watchMessages } from '../messages.ts';
import { kindOf } from './event-log.ts';

/** One or two letters would match most rows. A Chinese character has three bytes. */
const MIN_WORD_BYTES = 3;
/** A label of a summary is searched only if this share of it is typed, because "json" must not summarise every event. */
const MIN_SUMMARY_LABEL_SHARE = 0.3;

type EventTest = (event: WatchEventView, pastTo: number) => boolean;

interface Label<Test> {
  texts: readonly string[];
  isShown: Test;
}

interface Match<Test> {
  word: string;
  isShown: Test;
}

const MASKED = Object.values(valueMessages).map(({ maskedPreview }) => maskedPreview);
const ENCRYPTED = Object.values(valueMessages).map(({ encryptedPreview }) => encryptedPreview);

const LABELS: readonly Label<EventTest>[] = [
  ...(['created', 'changed', 'deleted'] as const).map(
    (kind): Label<EventTest> => ({
      texts: Object.values(valueMessages).map((messages) => messages[kind]),
      isShown: (event) => kindOf(event) === kind,
    }),
  ),
  {
    texts: Object.values(valueMessages).map(({ sameValue }) => sameValue),
    isShown: ({ value, prevValue }) =>
      value !== null && prevValue !== null && equalBytes(value, prevValue),
  },
  {
    texts: Object.values(watchMessages).map(({ previousUnknown }) => previousUnknown),
    isShown: (event) => event.prevValue === null && kindOf(event) !== 'created',
  },
  {
    texts: Object.values(watchMessages).map(({ earlier }) => earlier),
    isShown: ({ modRevision }, pastTo) => modRevision <= pastTo,
  },
  {
    texts: MASKED,
    isShown: (event) =>
      hasPreview(event, (value) => plainPreview(event.key, value).kind === 'masked'),
  },
  { texts: ENCRYPTED, isShown: (event) => hasPreview(event, isEncrypted) },
];

const SUMMARY_LABELS: readonly Label<SummaryTest>[] = [
  { texts: MASKED, isShown: ({ isMasked }) => isMasked === true },
  { texts: ENCRYPTED, isShown: (summary) => summary.isEncrypted === true },
  {
    texts: Object.values(valueMessages).map(({ onlyFormat }) => onlyFormat),
    isShown: ({ isReformatted }) => isReformatted === true,
  },
  ...(['JSON', 'YAML', 'TOML'] as const).map(
    (format): Label<SummaryTest> => ({
      texts: Object.values(valueMessages).map(({ noLongerValid }) =>
        noLongerValid.replace('{format}', format),
      ),
      isShown: ({ brokenFormat }) => brokenFormat === format,
    }),
  ),
];

export class LabelSearch {
  readonly #matches: Match<EventTest>[];
  readonly #summaryMatches: Match<SummaryTest>[];

  constructor(words: readonly string[]) {
    this.#matches = findMatches(LABELS, words, 0);
    this.#summaryMatches = findMatches(SUMMARY_LABELS, words, MIN_SUMMARY_LABEL_SHARE);
  }

  /** Whether no label has any of the words, so that events need not be decoded. */
  get isOff(): boolean {
    return this.#matches.length === 0;
  }

  /** Returns the words that the labels of an event's row have. */
  findWords(event: WatchEventView, pastTo: number): string[] {
    return this.#matches.flatMap(({ word, isShown }) => (isShown(event, pastTo) ? word : []));
  }

  /** Returns a test for each label of a summary that has the word. */
  ofSummaries(word: string): SummaryTest[] {
    return this.#summaryMatches.flatMap((match) => (match.word === word ? match.isShown : []));
  }
}

/** A row shows a preview instead of a summary if it has only one value. */
function hasPreview(
  { value, prevValue }: WatchEventView,
  test: (value: Uint8Array) => boolean,
): boolean {
  const only = value ?? prevValue;
  return only !== null && (value === null || prevValue === null) && test(only);
}

/** A short word, such as "no", counts only together with a longer word of the same label. */
function findMatches<Test>(
  labels: readonly Label<Test>[],
  words: readonly string[],
  minShare: number,
): Match<Test>[] {
  return labels.flatMap(({ texts, isShown }) =>
    texts.flatMap((text) => {
      const found = words.filter((word) => startsWordOf(text, word));
      const hasLongWord = found.some((word) => utf8Encode(word).length >= MIN_WORD_BYTES);
      const share = utf8Encode(found.join('')).length / utf8Encode(text).length;
      return hasLongWord && share >= minShare ? found.map((word) => ({ word, isShown })) : [];
    }),
  );
}

/** A match inside an English word does not count, or a search for the key "ted" would list every creation. */
function startsWordOf(text: string, word: string): boolean {
  const shown = text.toLowerCase();
  const at = shown.indexOf(word.toLowerCase());
  return at >= 0 && !/[a-z]/.test(shown.charAt(at - 1));
}
