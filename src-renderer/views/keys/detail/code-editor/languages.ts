/** Validation and formatting for the languages in which values are edited. */

import { checkJson, indentJson } from '#lib/text/json-text.ts';
import { type Issue, lineOfOffset, offsetOfLine } from '../issue.ts';

export type Language = 'json' | 'yaml' | 'xml' | 'text';

/** How an editor's text represents bytes. */
export type Notation = 'text' | 'hex' | 'base64';

/** Longer texts are neither validated nor formatted, because that would freeze the UI. */
export const MAX_CHECKED_CHARS = 512 * 1024;

/** Returns the first syntax error in a text, or null. */
export async function check(language: Language, text: string): Promise<Issue | null> {
  if (language === 'text' || text.length > MAX_CHECKED_CHARS) return null;
  if (language === 'json') return checkJsonText(text);
  const { checkXml, checkYaml } = await import('../formats/parsers.ts');
  try {
    return language === 'yaml' ? checkYaml(text) : checkXml(text);
  } catch (error) {
    // A text that is nested too deeply for the parser is not validated, like one that is too long.
    if (error instanceof RangeError) return null;
    throw error;
  }
}

/** Strips the source excerpt from V8's message, and locates the error when V8 gives no position. */
async function checkJsonText(text: string): Promise<Issue | null> {
  const result = checkJson(text);
  if (result.ok) return null;
  // A full-width comma looks like the one that the parser expects.
  const found = text[Number(/ at position (\d+)/.exec(result.message)?.[1])] ?? '';
  const code = found.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0');
  const message =
    found > '~'
      ? `Unexpected character ${found} (U+${code})`
      : result.message
          .replace(/, (\.\.\.)?".*"(\.\.\.)? is not valid JSON$/s, '')
          .replace(/ in JSON at position .*$/s, '');
  if (result.line !== null) {
    return { message, line: result.line, at: offsetOfLine(text, result.line) };
  }
  const { jsonErrorAt } = await import('../formats/parsers.ts');
  const at = jsonErrorAt(text);
  return { message, line: lineOfOffset(text, at), at };
}

/**
 * Returns indented JSON with its final newline, or null if the text is invalid or too large. YAML and XML cannot be
 * formatted, because their whitespace and the spelling of their values can have a meaning.
 */
export function formatJsonDraft(text: string): string | null {
  const indented = text.length > MAX_CHECKED_CHARS ? null : indentJson(text);
  return indented !== null && text.endsWith('\n') ? `${indented}\n` : indented;
}
