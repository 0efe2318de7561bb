import { localize } from '../../../api/client.ts';
import { check, type Issue, type Language } from './languages.ts';

/** The debounce delay before the text is validated. */
const CHECK_DELAY_MS = 200;

/** The first syntax error in a text. Validation is slow, so it waits for a pause in typing. */
export class TextIssue {
  found = $state.raw<Issue | null>(null);

  /** Must be called during component initialisation. */
  constructor(read: () => { language: Language; text: string }) {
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
