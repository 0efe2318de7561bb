/** Validation and formatting for the languages in which values are edited. */

import { checkJson, formatJson } from '#lib/text/json-text.ts';
import { type Issue, lineOfOffset, offsetOfLine } from '../issue.ts';

export type Language = 'json' | 'yaml' | 'xml' | 'text';

/** Longer texts are neither validated nor formatted, because that would freeze the UI. */
export const MAX_CHECKED_CHARS = 512 * 1024;

/** Returns the first syntax error in a text, or null. */
export async function check(language: Language, text: string): Promise<Issue | null> {
  if (language === 'text' || text.length > MAX_CHECKED_CHARS) return null;
  if (language === 'json') return checkJsonText(text);
  const { checkXml, checkYaml } = await import('../formats/parsers.ts');
  return language === 'yaml' ? checkYaml(text) : checkXml(text);
}

/** Strips the source excerpt from V8's message, and locates the error when V8 gives no position. */
async function checkJsonText(text: string): Promise<Issue | null> {
  const result = checkJson(text);
  if (result.ok) return null;
  const message = result.message
    .replace(/, (\.\.\.)?".*"(\.\.\.)? is not valid JSON$/s, '')
    .replace(/ in JSON at position .*$/s, '');
  if (result.line !== null) {
    return { message, line: result.line, at: offsetOfLine(text, result.line) };
  }
  const { jsonErrorAt } = await import('../formats/parsers.ts');
  const at = jsonErrorAt(text);
  return { message, line: lineOfOffset(text, at), at };
}

/** Returns the formatted text, or null if the text is invalid, is too long or would change its meaning. */
export async function format(language: Language, text: string): Promise<string | null> {
  if (language === 'text' || text.length > MAX_CHECKED_CHARS) return null;
  if (language === 'json') return checkJson(text).ok ? formatJson(text) : null;
  const { formatXml, formatYaml } = await import('../formats/parsers.ts');
  return language === 'yaml' ? formatYaml(text) : formatXml(text);
}
