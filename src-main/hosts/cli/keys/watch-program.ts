/** Runs a program for a change, with the variables that `etcdctl watch` sets. */
import { isUtf8 } from 'node:buffer';
import { CodedError } from '#base/errors.ts';
import type { WatchEventView } from '#contract/watch/watch.ts';
import { EXIT_FAILURE, EXIT_OK, type Output } from '../output/output.ts';
import { withChildCommand } from '../run/child-command.ts';

export type Program = readonly [string, ...string[]];

/** Linux limits a variable to 128 KiB, and Windows to 32,767 characters. */
const MAX_VALUE_BYTES = process.platform === 'win32' ? 32_000 : 128_000;
const ESCAPES = new Map([...'\x07\b\f\n\r\t\v"\\'].map((c, i) => [c, `\\${'abfnrtv"\\'[i]}`]));
const PRINTABLE = /[\p{L}\p{M}\p{N}\p{P}\p{S} ]/u;
const MAX_CHARACTER_BYTES = 4;

/** Throws unless the program exits with 0. */
export async function runForChange(
  program: Program,
  { type, key, value, modRevision }: WatchEventView,
  output: Output,
): Promise<void> {
  const quoted = goQuote(value ?? new Uint8Array());
  const fits = Buffer.byteLength(quoted) <= MAX_VALUE_BYTES;
  if (!fits) {
    output.err(
      `Warning: the value at revision ${modRevision} is too large for ETCD_WATCH_VALUE, which stays unset.\n`,
    );
  }
  const env = {
    ...process.env,
    ETCD_WATCH_REVISION: String(modRevision),
    ETCD_WATCH_EVENT_TYPE: `"${type.toUpperCase()}"`,
    ETCD_WATCH_KEY: goQuote(key),
    ETCD_WATCH_VALUE: fits ? quoted : undefined,
  };
  let signal: string | undefined;
  const code = await withChildCommand(program, output, async (child) => {
    const exit = await child.run(env);
    if (typeof exit === 'number') return exit;
    // A signal that is returned would end this process too, without a message.
    signal = exit;
    return EXIT_FAILURE;
  });
  if (code === EXIT_OK) return;
  const how = signal === undefined ? `exited with ${code}` : `was killed by ${signal}`;
  const message = `${program[0]} ${how} for the change at revision ${modRevision}`;
  const hint = `to repeat that change, start the watch with the same --resume file, or with --rev ${modRevision}`;
  throw new CodedError('ProgramFailed', message, { hint });
}

/** Quotes bytes as Go's %q does. */
export function goQuote(bytes: Uint8Array): string {
  const buffer = Buffer.from(bytes);
  let text = '';
  for (let at = 0; at < buffer.length;) {
    const length = characterBytes(buffer, at);
    text +=
      length === 0
        ? `\\x${buffer.toString('hex', at, at + 1)}`
        : escapeCharacter(buffer.toString('utf8', at, at + length));
    at += length || 1;
  }
  return `"${text}"`;
}

/** Returns 0 if no valid character starts here. */
function characterBytes(buffer: Buffer, at: number): number {
  for (let length = 1; length <= MAX_CHARACTER_BYTES; length++) {
    if (isUtf8(buffer.subarray(at, at + length))) return length;
  }
  return 0;
}

function escapeCharacter(character: string): string {
  const named = ESCAPES.get(character);
  if (named !== undefined) return named;
  if (PRINTABLE.test(character)) return character;
  const code = character.codePointAt(0) ?? 0;
  const hex = (digits: number) => code.toString(16).padStart(digits, '0');
  if (code < 0x80) return `\\x${hex(2)}`;
  return code < 0x1_0000 ? `\\u${hex(4)}` : `\\U${hex(8)}`;
}
