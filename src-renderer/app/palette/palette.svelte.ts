import { Call } from '#api/call.svelte.ts';
import type { ContractClient } from '#api/client.ts';
import type { IconName } from '#components/icons.ts';
import type { ClusterColor } from '#contract/clusters/colors.ts';
import { displayBytes, typedBytes } from '#lib/bytes.ts';
import { matchKeyword } from './keywords.ts';

/** The maximum number of rows in the list. */
export const MAX_RESULTS = 80;
const MAX_KEYS = 12;
/** The pause in typing after which keys are requested. */
const KEYS_DELAY_MS = 120;

export type PaletteGroup =
  'recent' | 'recentKeys' | 'actions' | 'views' | 'clusters' | 'app' | 'keys';

export interface PaletteItem {
  id: string;
  group: PaletteGroup;
  label: string;
  icon: IconName;
  detail: string;
  /** If true, the search also matches `detail`. */
  byDetail?: boolean;
  /** A cluster's colour, and its group, which the search also matches. */
  color?: ClusterColor | null;
  groupName?: string | null;
  /** The equivalent shortcut, formatted for display. */
  kbd?: string;
  mono?: boolean;
  /** A destructive item is listed only for a query, so that a stray Enter cannot run it. */
  danger?: boolean;
  /** See PaletteAction. */
  needsQuery?: boolean;
  run: () => void;
}

export interface PaletteResult {
  item: PaletteItem;
  /** The highlighted parts of the label, as sorted [from, to) pairs. */
  marks: readonly (readonly [number, number])[];
}

/** Splits off the first character that selects a scope: / for keys, @ for clusters, > for actions. */
export function scopeOf(query: string): {
  scope: 'all' | 'keys' | 'clusters' | 'actions';
  text: string;
} {
  if (query.startsWith('/')) return { scope: 'keys', text: query };
  if (query.startsWith('@')) return { scope: 'clusters', text: query.slice(1) };
  if (query.startsWith('>')) return { scope: 'actions', text: query.slice(1) };
  return { scope: 'all', text: query };
}

function wordsOf(query: string): string[] {
  return query.toLowerCase().match(/\S+/gu) ?? [];
}

/** Returns the ranges of the query's words in the label, or null if a word is missing. Word order is ignored. */
export function matchWords(label: string, query: string): [number, number][] | null {
  const text = label.toLowerCase();
  const marks: [number, number][] = [];
  for (const word of wordsOf(query)) {
    const at = text.indexOf(word);
    if (at === -1) return null;
    marks.push([at, at + word.length]);
  }
  return marks
    .sort((a, b) => a[0] - b[0])
    .filter((m, i, all) => i === 0 || m[0] >= (all[i - 1]?.[1] ?? 0));
}

/** Orders the items of an empty palette: recently run commands, recent keys, views, and then the others. */
export function withRecents(
  items: readonly PaletteItem[],
  recents: readonly string[],
): PaletteItem[] {
  const recent = recents.flatMap((id) => items.filter((item) => item.id === id));
  const rest = items.filter((item) => !recents.includes(item.id));
  const isEarly = ({ group }: PaletteItem) => group === 'recentKeys' || group === 'views';
  return [
    ...recent.map((item): PaletteItem => ({ ...item, group: 'recent' })),
    ...rest.filter(isEarly),
    ...rest.filter((item) => !isEarly(item)),
  ];
}

/** Returns the matching items, best match first. Equal matches keep their order. */
export function search(items: readonly PaletteItem[], query: string): PaletteResult[] {
  const { scope, text } = scopeOf(query);
  const words = wordsOf(text);
  const results: (PaletteResult & { score: number; order: number })[] = [];
  for (const [order, item] of items.entries()) {
    if ((item.danger || item.needsQuery) && text.trim() === '') continue;
    if (scope === 'clusters' && item.group !== 'clusters') continue;
    if (scope === 'actions' && item.group !== 'actions' && item.group !== 'app') continue;
    if (scope === 'keys' && item.group !== 'keys') continue;
    // Any text can be a key prefix, so keys rank below the commands that match.
    const isKey = item.group === 'keys';
    const marks = isKey ? [] : matchWords(item.label, text);
    const other = item.byDetail ? item.detail : item.groupName && `${item.label} ${item.groupName}`;
    const inOther = marks === null && other ? matchWords(other, text) : null;
    if (marks !== null) {
      results.push({ item, marks, score: isKey ? KEY_SCORE : scoreOf(item.label, marks), order });
    } else if (other && inOther !== null) {
      results.push({ item, marks: [], score: scoreOf(other, inOther), order });
    } else {
      const keyword = matchKeyword(item.id, item.label, words);
      if (keyword === null) continue;
      // Showing the keyword explains why the item is listed.
      const shown = item.detail === '' ? { ...item, detail: keyword } : item;
      const score = words.includes(keyword) ? 1 : PARTIAL_KEYWORD_SCORE;
      results.push({ item: shown, marks: [], score, order });
    }
  }
  results.sort((a, b) => a.score - b.score || a.order - b.order);
  return byGroup(results).slice(0, MAX_RESULTS);
}

/** A complete keyword ranks like a word in the label. A partly typed keyword ranks below every label. */
const PARTIAL_KEYWORD_SCORE = 2.5;
/** Ranks below every match of a command. */
const KEY_SCORE = 3;

/** Scores a match: 0 at the start of the label, 1 at the start of a word, 2 inside a word. */
function scoreOf(label: string, marks: readonly (readonly [number, number])[]): number {
  const first = marks[0]?.[0] ?? 0;
  if (first === 0) return 0;
  return /[\s:/_-]/u.test(label.charAt(first - 1)) ? 1 : 2;
}

/** Keeps each group together, and orders the groups by their best match. */
function byGroup(results: readonly PaletteResult[]): PaletteResult[] {
  const groups = new Map<PaletteGroup, PaletteResult[]>();
  for (const { item, marks } of results) {
    groups.getOrInsert(item.group, []).push({ item, marks });
  }
  return [...groups.values()].flat();
}

/**
 * Finds the keys that start with the typed text. If there are none, it retries with a leading slash, which most keys
 * have and few users type.
 */
export class KeySearch {
  keys = $state.raw<readonly { name: string; bytes: Uint8Array }[]>([]);
  readonly call = new Call();
  /** The prefix that `keys` were found under. Null until the response arrives. */
  prefix = $state<string | null>(null);
  readonly #client: Pick<ContractClient, 'call'>;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(client: Pick<ContractClient, 'call'>) {
    this.#client = client;
  }

  /** Starts a search after a pause in typing. An empty prefix clears the results. */
  request(clusterId: string | null, prefix: string): void {
    this.cancel();
    this.prefix = null;
    if (clusterId === null || prefix === '') {
      this.keys = [];
      return;
    }
    this.#timer = setTimeout(() => void this.#find(clusterId, prefix), KEYS_DELAY_MS);
  }

  cancel(): void {
    clearTimeout(this.#timer);
    this.call.reset();
  }

  async #find(clusterId: string, prefix: string): Promise<void> {
    const result = await this.call.read(async (signal) => {
      const list = async (start: string) => {
        const input = { clusterId, prefix: typedBytes(start), limit: MAX_KEYS };
        return { start, rows: (await this.#client.call('keys.list', input, { signal })).rows };
      };
      const typed = await list(prefix);
      if (typed.rows.length > 0 || prefix.startsWith('/')) return typed;
      const withSlash = await list(`/${prefix}`);
      return withSlash.rows.length > 0 ? withSlash : typed;
    });
    if (result.ok) {
      this.prefix = result.value.start;
      this.keys = result.value.rows.map((row) => ({ name: displayBytes(row.key), bytes: row.key }));
    } else if (result.error !== null) this.keys = [];
  }
}
