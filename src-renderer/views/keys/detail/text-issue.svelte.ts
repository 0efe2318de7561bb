import { useApp } from '#lib/context.ts';
import { check, type Language } from './code-editor/languages.ts';
import { parserErrorInChinese } from './formats/parser-errors.ts';
import type { Issue } from './issue.ts';

/** The debounce delay before the text is validated. */
const CHECK_DELAY_MS = 200;

/** The first syntax error in a text. Validation is slow, so it waits for a pause in typing. */
export class TextIssue {
  found = $state.raw<Issue | null>(null);
  readonly #read: () => { language: Language; text: string };
  readonly #i18n = useApp().i18n;
  /** Counts the texts, so that a slow check cannot report on an earlier one. */
  #generation = 0;

  /** Must be called during component initialisation. */
  constructor(read: () => { language: Language; text: string }) {
    this.#read = read;
    $effect(() => {
      const input = read();
      const timer = setTimeout(() => void this.checkNow(input), CHECK_DELAY_MS);
      return () => {
        this.#generation++;
        clearTimeout(timer);
      };
    });
  }

  async checkNow({ language, text } = this.#read()): Promise<void> {
    const generation = this.#generation;
    const found = await check(language, text);
    if (generation !== this.#generation) return;
    const isChinese = this.#i18n.language === 'zh';
    this.found =
      found && isChinese ? { ...found, message: parserErrorInChinese(found.message) } : found;
  }
}
