/** Reads the lines of `keys changes` again, so that `keys revert -` writes only the keys that they show. */
import { stripVTControlCharacters } from 'node:util';
import { z } from 'zod';
import { startsWith } from '#base/bytes.ts';
import { CodedError } from '#base/errors.ts';
import { sharedFolder } from '#common/keys/folders.ts';
import type { ContractErrorCode } from '#contract/errors.ts';
import { MAX_CHANGES_NAMED, type RevertedKey } from '#contract/history/history.ts';
import { type EscapeOptions, formatBytes } from '../escaping.ts';
import type { Selection } from './selection.ts';

const TEXT_LINE = /^(\d+) +(?:-|\d{4}-[\d-]+T[\d:]+Z) +(?:created|changed|deleted|mixed) +(.*)$/s;
const SEVERAL_KEYS = /^(.*) {2}\((at least )?(\d+) keys(?: in (.+?))?(?:: \d+ [\w ,]+)?\)$/;
const MORE_KEYS = / and \d+ more$/;
const JSON_LINE = z.object({
  revision: z.number(),
  counts: z.record(z.string(), z.number()).optional(),
  keys: z.array(z.object({ key: z.string(), keyBase64: z.string() }).partial()).optional(),
  isNet: z.boolean().optional(),
});

/** The keys that one line shows. */
export interface ShownKeys {
  count: number;
  /** The revision may have changed more than `count` keys that pass the filters. */
  isNet: boolean;
  names(key: Uint8Array): boolean;
  /** Returns whether the key can be one of those that the line only counts, or that net changes cannot see. */
  counts(key: Uint8Array): boolean;
}

/** `shown` is null if the line has no keys. Returns null if `keys changes` does not print such a line. */
export function readLine(line: string): { digits: string; shown: ShownKeys | null } | null {
  if (line.startsWith('{')) return readJson(line);
  // grep can colour its matches.
  const [, digits, rest] = TEXT_LINE.exec(stripVTControlCharacters(line)) ?? [];
  return digits === undefined || rest === undefined ? null : { digits, shown: readText(rest) };
}

function readText(text: string): ShownKeys {
  // The line may have been printed with or without --escapes, and has lost the spaces around it.
  const forms = (key: Uint8Array) => [formatBytes(key, {}), formatBytes(key, { escapes: true })];
  const isOnlyKey = (name: string) =>
    text === name.trim() || text.startsWith(`${name.replace(/^ +/, '')}  `);
  const [, named, atLeast, count, folder = ''] = SEVERAL_KEYS.exec(text) ?? [];
  if (named === undefined) {
    return {
      count: 1,
      isNet: false,
      names: (key) => forms(key).some(isOnlyKey),
      counts: () => false,
    };
  }
  // A name can contain spaces, so it ends only where the folder of the next name starts.
  const lists = [named, named.replace(MORE_KEYS, '')].map((list) => ` ${list} ${folder}`);
  const isListed = (name: string) =>
    lists.some((list) => list.includes(` ${name.replace(/^ +/, '')} ${folder}`));
  const isNet = atLeast !== undefined;
  const hasMore = isNet || MORE_KEYS.test(named);
  return {
    count: Number(count),
    isNet,
    // The summary of a single key can look like a count.
    names: (key) => forms(key).some((name) => isListed(name) || isOnlyKey(name)),
    counts: (key) => hasMore && forms(key).some((name) => name.startsWith(folder)),
  };
}

function readJson(line: string): ReturnType<typeof readLine> {
  let parsed: z.infer<typeof JSON_LINE>;
  try {
    parsed = JSON_LINE.parse(JSON.parse(line));
  } catch {
    return null;
  }
  const { revision, counts, keys, isNet = false } = parsed;
  if (keys === undefined) return { digits: String(revision), shown: null };
  const count = Object.values(counts ?? [keys.length]).reduce((sum, one) => sum + one, 0);
  const named = keys.map(({ key, keyBase64 = '' }) =>
    key === undefined ? Buffer.from(keyBase64, 'base64') : Buffer.from(key),
  );
  const names = (key: Uint8Array) => named.some((one) => one.equals(key));
  // Only net changes name fewer keys than they could. Any other short list has been filtered, as by jq.
  const hasMore = count > named.length && (isNet || named.length === MAX_CHANGES_NAMED);
  // Like its text, a net change of several keys stands for their folder.
  const folder =
    isNet && named.length > 1 ? named.reduce<Uint8Array>(sharedFolder, named[0] as Buffer) : null;
  const isCounted = (key: Uint8Array) => hasMore || (folder !== null && startsWith(key, folder));
  const shown = { count, isNet, names, counts: isCounted };
  return { digits: String(revision), shown };
}

/** Joins two lines of one revision, as the listings of two prefixes have them. */
export function joinShown(a: ShownKeys, b: ShownKeys): ShownKeys {
  return {
    count: a.count + b.count,
    isNet: a.isNet || b.isNet,
    names: (key) => a.names(key) || b.names(key),
    counts: (key) => a.counts(key) || b.counts(key),
  };
}

/** Compares the lines with the selection, which has other keys if the two commands differ in their filters or cluster. */
export class PipedLines {
  readonly #lines: ReadonlyMap<number, ShownKeys>;
  readonly #selection: Selection;

  constructor(lines: ReadonlyMap<number, ShownKeys>, selection: Selection) {
    this.#lines = lines;
    this.#selection = selection;
  }

  /** If this is false, `requireShown` needs all keys of the preview, because the revert may skip the others anyway. */
  get showsAll(): boolean {
    return this.#selection.revisions.every(
      ({ revision, keys }) =>
        !this.#hasMore(revision) && keys.every((key) => this.#shows(key, revision)),
    );
  }

  /** Throws if the revert would write a key for a change that no line shows, unless --overwrite names the key. */
  requireShown(keys: readonly RevertedKey[], escaping: EscapeOptions): void {
    const unshown = keys.find(
      ({ key, verdict, revision, ifOverwritten }) =>
        (verdict === 'restore' || verdict === 'delete') &&
        ifOverwritten === undefined &&
        !this.#shows(key, revision),
    );
    if (unshown === undefined) return;
    throw new CodedError<ContractErrorCode>(
      'FailedPrecondition',
      `revision ${unshown.revision} also changed ${formatBytes(unshown.key, escaping)}, which its line does not show; nothing was changed`,
      {
        hint: 'give both commands the same cluster, prefix and --deleted, and pass the lines unchanged; to revert such keys too, pass only the revisions',
      },
    );
  }

  #shows(key: Uint8Array, revision: number): boolean {
    const line = this.#lines.get(revision);
    if (line === undefined || line.names(key)) return true;
    return line.counts(key) && (line.isNet || !this.#hasMore(revision));
  }

  #hasMore(revision: number): boolean {
    const shown = this.#lines.get(revision)?.count ?? Number.POSITIVE_INFINITY;
    return (this.#selection.keyCounts.get(revision) ?? 0) > shown;
  }
}
