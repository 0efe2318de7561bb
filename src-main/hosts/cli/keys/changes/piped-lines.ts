/**
 * Reads the lines of `keys changes` again. `line-keys.ts` then finds the keys that they stand for.
 *
 * Input:  `42  -  deleted  /a  b  (2 of 75)`
 * Result: revision 42, the event `deleted`, and the text `/a  b  (2 of 75)`.
 * Reason: a key can contain spaces, so only the real keys of the revision can show where its name ends.
 */
import { stripVTControlCharacters } from 'node:util';
import { z } from 'zod';
import { orElse } from '#base/or-else.ts';
import { formatBytes } from '../escaping.ts';

/** Further spaces after the event belong to the key. */
const TEXT_LINE =
  /^\s*(\d+) +(?:-|(?:\d{4}-[\d-]+T)?[\d:]+Z) +(created|changed|deleted|mixed {0,2}) {1,2}(.*?)\r?$/s;
const SEVERAL_KEYS = / {2}\((?:at least )?\d+ keys\b.*\)$/;
const ONE_OF_SEVERAL = / {2}\(\d+ of \d+[\w ]*\)$/;
const NET_SINCE = / {2}\(net change since (\d{1,15})\)\s*$/;
const JSON_LINE = z.object({
  revision: z.number(),
  event: z.string().default('mixed'),
  keys: z.array(z.object({ key: z.string(), keyBase64: z.string() }).partial()).min(1),
  netSince: z.number().optional(),
});

export interface PipedLine {
  event: string;
  /** The key and what follows it. */
  text: string;
  /** Only JSON shows the exact key. */
  key?: Uint8Array;
  /** See `ListedEntry`. */
  netSince?: number | undefined;
}

interface ReadLine {
  digits: string;
  /** Null if the line stands for several keys: it is JSON, was copied from a terminal, or has too many to name. */
  shown: PipedLine | null;
}

/** Returns null if `keys changes` does not print such a line. */
export function readLine(line: string): ReadLine | null {
  if (line.trimStart().startsWith('{')) return readJson(line);
  // grep can colour its matches.
  const [plain = '', since] = stripVTControlCharacters(line).split(NET_SINCE);
  const [, digits, event = '', text = ''] = TEXT_LINE.exec(plain) ?? [];
  if (digits === undefined) return null;
  const hasSeveral = SEVERAL_KEYS.test(text.trimEnd()) && !ONE_OF_SEVERAL.test(text.trimEnd());
  const netSince = since === undefined ? undefined : Number(since);
  return { digits, shown: hasSeveral ? null : { event: event.trim(), text, netSince } };
}

/** A line may have been printed with or without --escapes. */
export function printedForms(key: Uint8Array): string[] {
  return [...new Set([formatBytes(key, {}), formatBytes(key, { escapes: true })])];
}

function readJson(line: string): ReadLine | null {
  const parsed = orElse(() => JSON_LINE.parse(JSON.parse(line)), null);
  if (parsed === null) return null;
  const { revision, event, keys, netSince } = parsed;
  const digits = String(revision);
  if (keys.length > 1) return { digits, shown: null };
  const { key: name, keyBase64 = '' } = keys[0] ?? {};
  const key = name === undefined ? Buffer.from(keyBase64, 'base64') : Buffer.from(name);
  return { digits, shown: { event, text: formatBytes(key, {}), key, netSince } };
}
