/**
 * Quotes commands for cmd.exe. Inside quotes everything is literal except `%`, `!` (with delayed expansion) and quotes.
 * No escape for those works both at the prompt and through the batch wrapper that npm installs for each program.
 */
import { hasHidden, utf8Decode } from '../escapes.ts';
import type { Command, Word } from './command-types.ts';

/** The length limit of a command line. */
export const MAX_CMD_CHARS = 8_191;
const PLAIN = /^[A-Za-z0-9_/.:=,@+-]+$/;

/** Returns null for a command with input or variables, because cmd would parse that line twice. */
export function toCmd({ words, env, input }: Command): string | null {
  if (env || input) return null;
  const quoted = words.map(cmdWord);
  const line = quoted.join(' ');
  return quoted.includes(null) || line.length > MAX_CMD_CHARS ? null : line;
}

export function cmdSetting(name: string, value: string): string | null {
  return isExact(value) && value !== '' ? `set "${name}=${value}"` : null;
}

export function cmdWord(word: Word): string | null {
  const text = typeof word === 'string' ? word : utf8Decode(word);
  if (text === null || !isExact(text)) return null;
  // Trailing backslashes are doubled, or the program would read the closing quote as escaped.
  return PLAIN.test(text) ? text : `"${text.replace(/\\+$/, '$&$&')}"`;
}

function isExact(text: string): boolean {
  return !/["%!]/.test(text) && !hasHidden(text);
}
