/**
 * Reads the lines of `keys changes` again. `line-keys.ts` then finds the keys that they stand for.
 *
 * Input:  `42  -  deleted  /a  b  (2 of 75)`
 * Result: revision 42, the event `deleted`, and the text `/a  b  (2 of 75)`.
 * Reason: a key can contain spaces, so only the real keys of the revision can show where its name ends.
 *
 * A line stands for several keys if it is JSON, was copied from a terminal, or has too many to name.
 */
import { stripVTControlCharacters } from 'node:util';
import { z } from 'zod';
import { startsWith } from '#base/bytes.ts';
import { sharedFolder } from '#common/keys/folders.ts';
import { MAX_CHANGES_NAMED } from '#contract/history/history.ts';
import { formatBytes } from '../escaping.ts';

/** Further spaces after the event belong to the key. */
const TEXT_LINE =
  /^\s*(\d+) +(?:-|(?:\d{4}-[\d-]+T)?[\d:]+Z) +(created|changed|deleted|mixed {0,2}) {1,2}(.*?)\r?$/s;
const SEVERAL_KEYS =
  /^(.*) {2}\((at least )?(\d+) keys(?: on one (?:\w+ )?lease)?(?: in (.+?))?(?:: \d+ [\w ,]+)?\)$/;
const IN_BRACES = /^([^{]+\/)\{.*\}$/;
const ONE_OF_SEVERAL = / {2}\(\d+ of \d+\)$/;
const NET_SINCE = / {2}\(net change since (\d{1,15})\)\s*$/;
const MORE_KEYS = / and \d+ more$/;
const JSON_LINE = z.object({
  revision: z.number(),
  event: z.string().optional(),
  counts: z.record(z.string(), z.number()).optional(),
  keys: z.array(z.object({ key: z.string(), keyBase64: z.string() }).partial()).optional(),
  isNet: z.boolean().optional(),
  netSince: z.number().optional(),
});

export interface PipedLine {
  event: string;
  /** The key and what follows it. It is empty for JSON. */
  text: string;
  several?: SeveralKeys;
  /** See `ListedEntry`. */
  netSince?: number | undefined;
}

export interface SeveralKeys {
  count: number;
  /** The revision may have changed more than `count` keys. */
  isNet: boolean;
  /** The folder of all keys, as it was printed. It is empty if that is unknown. */
  folder: string;
  names(key: Uint8Array): boolean;
  /** Set if the line only counts some keys. Returns whether a key can be one of those. */
  counts?: (key: Uint8Array) => boolean;
}

/** `shown` is null if the line has no keys. Returns null if `keys changes` does not print such a line. */
export function readLine(line: string): { digits: string; shown: PipedLine | null } | null {
  if (line.trimStart().startsWith('{')) return readJson(line);
  // grep can colour its matches.
  const [plain = '', since] = stripVTControlCharacters(line).split(NET_SINCE);
  const [, digits, event = '', text = ''] = TEXT_LINE.exec(plain) ?? [];
  if (digits === undefined) return null;
  const several = readSeveral(text.trim());
  const netSince = since === undefined ? undefined : Number(since);
  return { digits, shown: { event: event.trim(), text, ...(several && { several }), netSince } };
}

/** A line may have been printed with or without --escapes. */
export function printedForms(key: Uint8Array): string[] {
  return [...new Set([formatBytes(key, {}), formatBytes(key, { escapes: true })])];
}

function readSeveral(text: string): SeveralKeys | null {
  const [, named, atLeast, count, counted] = SEVERAL_KEYS.exec(text) ?? [];
  if (named === undefined || ONE_OF_SEVERAL.test(text)) return null;
  // Names in braces are ambiguous, so such a line only counts the keys of its folder.
  const braced = counted === undefined ? IN_BRACES.exec(named)?.[1] : undefined;
  const folder = counted ?? braced ?? '';
  // A name can contain spaces, so it ends only where the folder of the next name starts.
  const lists = [named, named.replace(MORE_KEYS, '')].map((list) => ` ${list} ${folder}`);
  const isListed = (name: string) =>
    lists.some((list) => list.includes(` ${name.replace(/^ +/, '')} ${folder}`));
  const isNet = atLeast !== undefined;
  const hasMore =
    isNet || braced !== undefined || MORE_KEYS.test(named) || named === `${folder}…`.trimStart();
  const counts = (key: Uint8Array) => printedForms(key).some((name) => name.startsWith(folder));
  return {
    count: Number(count),
    isNet,
    folder,
    names: (key) => printedForms(key).some(isListed),
    ...(hasMore && { counts }),
  };
}

function readJson(line: string): ReturnType<typeof readLine> {
  let parsed: z.infer<typeof JSON_LINE>;
  try {
    parsed = JSON_LINE.parse(JSON.parse(line));
  } catch {
    return null;
  }
  const { revision, event = 'mixed', counts, keys, isNet = false, netSince } = parsed;
  if (keys === undefined) return { digits: String(revision), shown: null };
  const total = Object.values(counts ?? [keys.length]).reduce((sum, one) => sum + one, 0);
  const named = keys.map(({ key, keyBase64 = '' }) =>
    key === undefined ? Buffer.from(keyBase64, 'base64') : Buffer.from(key),
  );
  const names = (key: Uint8Array) => named.some((one) => one.equals(key));
  // Any other short list has been filtered, as by jq.
  const hasMore = total > named.length && named.length === MAX_CHANGES_NAMED;
  const folder = named.reduce<Uint8Array>(sharedFolder, named[0] ?? new Uint8Array());
  const several: SeveralKeys = { count: named.length, isNet, folder: '', names };
  if (hasMore) Object.assign(several, { count: total, counts: () => true });
  else if (isNet && total > 1 && total === named.length) {
    // Like its text, a net change of several keys stands for their folder.
    several.counts = (key) => startsWith(key, folder);
  } else if (named.length > 0) several.folder = formatBytes(folder, {});
  return { digits: String(revision), shown: { event, text: '', several, netSince } };
}
