/** Converts keys and values from command-line arguments to bytes, and from bytes to printable text. */
import { displayBytes, parseEscapes } from '#common/escapes.ts';
import { UsageError } from '../output/output.ts';

const NEWLINE = 0x0a;
const SPACE = 0x20;
const BACKSLASH = 0x5c;
const TILDE = 0x7e;

export interface EscapeOptions {
  /** Arguments and output use the escapes \\ and \xNN, and those for newline and tab. */
  escapes?: true;
}

/** Throws UsageError. */
export function parseArgument(word: string, { escapes }: EscapeOptions): Uint8Array {
  if (escapes !== true) {
    // Node decodes arguments as UTF-8 and replaces invalid bytes with U+FFFD.
    if (!word.includes('\ufffd')) return Buffer.from(word);
    const message = `"${word}" is not valid UTF-8, so its bytes would be changed`;
    throw new UsageError(message, 'write such bytes as \\xNN, with --escapes');
  }
  const parsed = parseEscapes(word);
  if (parsed.ok) return parsed.bytes;
  const message = `"${word.slice(parsed.at)}" starts with an invalid escape`;
  throw new UsageError(message, '--escapes supports \\n, \\t, \\r, \\0, \\\\ and \\xNN');
}

/** Formats bytes as one line. Without --escapes a backslash is literal, so that ordinary keys print unchanged. */
export function formatBytes(bytes: Uint8Array, { escapes }: EscapeOptions): string {
  const text = displayBytes(bytes);
  return escapes === true ? text : text.replaceAll('\\\\', '\\');
}

/** Returns the words that pass a key to a suggested command. `escaped` is its form with --escapes. */
export function keyArgument(escaped: string): string[] {
  // A key that starts with a dash would be read as a flag.
  const word = escaped.replace(/^-/, '\\x2d');
  return word.includes('\\') ? [word, '--escapes'] : [word];
}

/** Formats each key with `formatBytes`, on its own line. */
export function formatLines(rows: readonly { key: Uint8Array }[], escaping: EscapeOptions): string {
  return joinPlainKeys(rows) ?? rows.map(({ key }) => `${formatBytes(key, escaping)}\n`).join('');
}

/**
 * Returns the lines if all keys are printable ASCII without a backslash, and otherwise null. It is several times faster
 * than making a string of each key.
 */
function joinPlainKeys(rows: readonly { key: Uint8Array }[]): string | null {
  const lines = Buffer.allocUnsafe(rows.reduce((bytes, { key }) => bytes + key.length + 1, 0));
  let at = 0;
  for (const { key } of rows) {
    for (let i = 0; i < key.length; i++) {
      const byte = key[i] as number;
      if (byte < SPACE || byte > TILDE || byte === BACKSLASH) return null;
      lines[at++] = byte;
    }
    lines[at++] = NEWLINE;
  }
  return lines.toString('latin1');
}

/** Returns a value with a newline. Its bytes are unchanged unless --escapes is set. */
export function valueLine(value: Uint8Array, escaping: EscapeOptions): Buffer {
  if (escaping.escapes === true) return Buffer.from(`${formatBytes(value, escaping)}\n`);
  return Buffer.concat([value, Buffer.from('\n')]);
}
