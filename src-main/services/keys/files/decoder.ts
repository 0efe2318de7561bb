import type { Decoder } from '#base/text-encoding.ts';
import type { ImportEncoding } from '#contract/keys/file-formats.ts';

/**
 * Returns a decoder that follows the web's standard, as the window's does. Node's has other tables for some legacy
 * encodings, such as euc-kr and big5, and silently returns other characters.
 */
export async function loadDecoder(encoding: ImportEncoding = 'utf-8'): Promise<Decoder> {
  if (encoding.startsWith('utf-')) return TextDecoder;
  return (await import('@exodus/bytes/encoding.js')).TextDecoder;
}
