import { useApp } from '#lib/context.ts';
import { check, type Language } from './code-editor/languages.ts';
import { parserErrorInChinese } from './formats/parser-errors.ts';
import type { Issue } from './issue.ts';

/** The debounce delay before the text is validated. */
const CHECK_DELAY_MS = 200;

/** The first syntax error in a text. Validation is slow, so it waits for a pause in typing. */
export class TextIssue {
  found = $state.raw<Issue | null>(null);

  /** Must be called during component initialisation. */
  constructor(read: () => { language: Language; text: string }) {
    const { i18n } = useApp();
    const localize = (message: string) =>
      i18n.language === 'zh' ? parserErrorInChinese(message) : message;
    $effect(() => {
      const { language, text } = read();
      let isStale = false;
      const timer = setTimeout(async () => {
        const found = await check(language, text);
        if (!isStale) this.found = found && { ...found, message: localize(found.message) };
      }, CHECK_DELAY_MS);
      return () => {
        isStale = true;
        clearTimeout(timer);
      };
    });
  }
}
