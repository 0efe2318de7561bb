import { displayBytes, hasTypedBytes, typedBytes } from '#lib/bytes.ts';
import type { MessageLookup } from '#lib/i18n/i18n.svelte.ts';
import { exactParts } from '#lib/text/exact-parts.ts';
import type { keysMessages } from './messages.ts';

/** Returns the hint for a typed key. A text field cannot mark invisible characters, so the hint repeats the key with its marks. */
export function keyHint(
  w: MessageLookup<typeof keysMessages.en>,
  typed: string,
): string | undefined {
  if (hasTypedBytes(typed)) return w('keyHasBytes');
  const parts = exactParts(displayBytes(typedBytes(typed)));
  if (parts.every(({ mark }) => mark === null)) return undefined;
  const marked = parts.map(({ text, mark }) => mark ?? shorten(text)).join('');
  return w('keyHasInvisible', { key: marked });
}

function shorten(text: string): string {
  return text.replace(/^(.{20}).{2,}(.{20})$/su, '$1…$2');
}
