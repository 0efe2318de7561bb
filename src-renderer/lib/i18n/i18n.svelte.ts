import type { Language } from '../format.ts';
import { fill, type Messages, type Params, type ParamsOf } from './catalogue.ts';
import { en } from './en.ts';
import { zh } from './zh.ts';

type AppCatalogue = typeof en;
export type AppKey = keyof AppCatalogue;

/** Looks up messages in the current language. A lookup in a template or `$derived` reruns when the language changes. */
export class I18n {
  language = $state<Language>('en');

  constructor(language: Language = 'en') {
    this.language = language;
  }

  /** A message of the app's own catalogue. */
  t<K extends AppKey>(key: K, ...params: ParamsOf<AppCatalogue[K]>): string {
    const catalogue = this.language === 'zh' ? zh : en;
    return fill(catalogue[key], params[0] as Params | undefined);
  }

  /** A lookup in a view's own catalogue. */
  messages<C extends Readonly<Record<string, unknown>>>(words: Messages<C>): MessageLookup<C> {
    return (key, ...params) => {
      const catalogue = this.language === 'zh' ? words.zh : (words.en as Messages<C>['zh']);
      return fill(catalogue[key], params[0] as Params | undefined);
    };
  }
}

export type MessageLookup<C> = <K extends keyof C>(key: K, ...params: ParamsOf<C[K]>) => string;

/** Returns the chosen language. For "system" it returns the system's language if supported, or else English. */
export function resolveLanguage(
  chosen: 'system' | Language,
  systemLanguages: readonly string[],
): Language {
  if (chosen !== 'system') return chosen;
  return systemLanguages[0]?.toLowerCase().startsWith('zh') ? 'zh' : 'en';
}
