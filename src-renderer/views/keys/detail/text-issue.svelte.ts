import { localize } from '../../../api/client.ts';
import { check, type Issue, type Language } from './languages.ts';

/** A pause in typing after which the text is checked. */
const CHECK_DELAY_MS = 200;

/** What is wrong with a text, as its language has it. Checking takes a while, and is not needed while someone types. */
export class TextIssue {
  found = $state.raw<Issue | null>(null);

  /** Only while a component begins. */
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
