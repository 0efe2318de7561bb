/** Searches the words that a row shows besides its key and its value, such as "Created", in every language. */
import { valueMessages } from '#components/values/messages.ts';
import type { WatchEventView } from '#contract/watch/watch.ts';
import { equalBytes, utf8Encode } from '#lib/bytes.ts';
import { watchMessages } from '../messages.ts';
import { kindOf } from './event-log.ts';

/** One or two letters would match most rows. A Chinese character has three bytes. */
const MIN_WORD_BYTES = 3;

interface Label {
  texts: readonly string[];
  isShown(event: WatchEventView, pastTo: number): boolean;
}

const LABELS: readonly Label[] = [
  ...(['created', 'changed', 'deleted'] as const).map(
    (kind): Label => ({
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
];

export class LabelSearch {
  readonly #matches: { word: string; label: Label }[];

  constructor(words: readonly string[]) {
    this.#matches = words.flatMap((word) =>
      LABELS.filter(({ texts }) => texts.some((text) => startsWordOf(text, word))).map((label) => ({
        word,
        label,
      })),
    );
  }

  /** Whether no label has any of the words, so that events need not be decoded. */
  get isOff(): boolean {
    return this.#matches.length === 0;
  }

  /** Returns the words that the labels of an event's row have. */
  findWords(event: WatchEventView, pastTo: number): string[] {
    return this.#matches.flatMap(({ word, label }) => (label.isShown(event, pastTo) ? word : []));
  }
}

/** A match inside an English word does not count, or a search for the key "ted" would list every creation. */
function startsWordOf(text: string, word: string): boolean {
  if (utf8Encode(word).length < MIN_WORD_BYTES) return false;
  const shown = text.toLowerCase();
  const at = shown.indexOf(word.toLowerCase());
  return at >= 0 && !/[a-z]/.test(shown.charAt(at - 1));
}
