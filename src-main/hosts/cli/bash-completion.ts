/**
 * Completes a line for bash. bash splits words at characters such as `:`, `@` and `=`, replaces only the last piece,
 * and inserts the reply as it is. So the line is parsed here, and each reply is quoted for the place where it goes.
 */
import type { Command } from 'commander';
import { candidatesFor } from './completion.ts';

type Quote = '' | '"' | "'";

/** `line` ends at the cursor, and `piece` is the end of it that bash will replace. */
export async function bashReplies(
  program: Command,
  line: string,
  piece: string,
): Promise<string[]> {
  const kept = parse(line.slice(0, line.length - piece.length));
  const keptChars = kept.words.at(-1)?.length ?? 0;
  const candidates = await candidatesFor(program, parse(line).words.slice(1));
  return candidates.map((candidate) => quoted(candidate.slice(keptChars), kept.quote));
}

/** Returns the words without their quoting, and the quote that is still open. Nothing is expanded or executed. */
function parse(line: string): { words: string[]; quote: Quote } {
  const words: string[] = [];
  let word: string | null = null;
  let quote: Quote = '';
  for (let i = 0; i < line.length; i++) {
    const char = line.charAt(i);
    const escapes = quote === '' || (quote === '"' && '"$`\\'.includes(line.charAt(i + 1)));
    if (quote === '' && /[ \t\n]/.test(char)) {
      if (word !== null) words.push(word);
      word = null;
      continue;
    }
    word ??= '';
    if (char === '\\' && escapes) word += line.charAt(++i);
    else if (char === quote) quote = '';
    else if (quote === '' && (char === '"' || char === "'")) quote = char;
    else word += char;
  }
  return { words: [...words, word ?? ''], quote };
}

function quoted(text: string, quote: Quote): string {
  if (quote === '') return text.replace(/[^\w@%+=:,./\u0080-\uffff-]/g, '\\$&');
  const inside =
    quote === "'"
      ? text.replaceAll("'", "'\\''")
      : text.replace(/["$`\\]/g, '\\$&').replaceAll('!', '"\\!"');
  // Readline takes a quote at either end of the reply for the opening or the closing one.
  return `${inside.startsWith(quote) ? quote : ''}${inside}${inside.endsWith(quote) ? quote : ''}`;
}
