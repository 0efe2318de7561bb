/** JSON that is stored on one line is indented for editing, and joined again in the layout that it had. */
import { checkJson, tokensOf } from '#lib/text/json-text.ts';

export interface LineLayout {
  /** The text after each comma and colon. Python writes a space. */
  space: '' | ' ';
  end: '' | '\n';
}

export const COMPACT: LineLayout = { space: '', end: '' };

/** Shorter single-line JSON is edited without indenting it. */
const MIN_CHARS = 60;
/** Longer JSON is too slow to join on every keystroke. */
const MAX_CHARS = 256 * 1024;

/** Returns the layout that reproduces the text exactly, or null if it is to be edited as it is stored. */
export function detectLineLayout(text: string): LineLayout | null {
  if (text.length < MIN_CHARS || text.length > MAX_CHARS || !checkJson(text).ok) return null;
  const end = text.endsWith('\n') ? '\n' : '';
  const layouts: LineLayout[] = [
    { space: '', end },
    { space: ' ', end },
  ];
  return layouts.find((layout) => joinJson(text, layout) === text) ?? null;
}

/** Invalid JSON is returned unchanged. */
export function joinJson(text: string, { space, end }: LineLayout): string {
  if (!checkJson(text).ok) return text;
  const spaced = (token: string) => (token === ',' || token === ':' ? token + space : token);
  return Array.from(tokensOf(text), spaced).join('') + end;
}
