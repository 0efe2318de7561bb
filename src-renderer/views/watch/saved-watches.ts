import { fromHex, toHex } from '../../lib/bytes.ts';
import {
  MAX_RULES,
  MAX_THRESHOLD,
  MAX_WINDOW_SECONDS,
  type NoticeRule,
} from './notice-rules.svelte.ts';
import type { WatchTarget } from './watch-target.ts';

export interface SavedWatch extends WatchTarget {
  /** The number of events that are not replayed. */
  dropped: number;
}

/**
 * The watches to reopen after a reload. Their positions are saved on unload, and the events are replayed from the
 * store's history, so a reload misses nothing.
 */
export interface SavedWatches {
  targets: SavedWatch[];
  /** The index of the watch that is shown. */
  active: number;
}

/** The subset of the Web Storage API that this module uses. */
export type Store = Pick<Storage, 'getItem' | 'setItem' | 'removeItem'>;

export const NO_WATCHES: SavedWatches = { targets: [], active: -1 };

/**
 * Returns the saved watches of this tab, or else those of a tab that lost its connection, because a restarted app often
 * opens in a new tab.
 */
export function takeWatches(tab: Store, all: Store, clusterId: string, max: number): SavedWatches {
  const own = loadWatches(tab, clusterId, max);
  const lost = loadWatches(all, clusterId, max);
  write(all, watchesSlot(clusterId), null);
  return own.targets.length > 0 ? own : lost;
}

const watchesSlot = (clusterId: string) => `raftdeck.watches.${clusterId}`;
const rulesSlot = (clusterId: string) => `raftdeck.watch-rules.${clusterId}`;

export function saveWatches(store: Store, clusterId: string, saved: SavedWatches): void {
  const targets = saved.targets.map((target) => ({
    ...target,
    key: toHex(target.key),
    rangeEnd: toHex(target.rangeEnd),
  }));
  write(store, watchesSlot(clusterId), targets.length === 0 ? null : { ...saved, targets });
}

/** Returns the saved watches, or none if the entry is missing or invalid. */
export function loadWatches(store: Store, clusterId: string, max: number): SavedWatches {
  const raw = read(store, watchesSlot(clusterId));
  if (!isRecord(raw) || !Array.isArray(raw.targets)) return NO_WATCHES;
  return {
    targets: raw.targets.flatMap(toTarget).slice(0, max),
    active: typeof raw.active === 'number' ? raw.active : -1,
  };
}

export function saveRules(store: Store, clusterId: string, rules: readonly NoticeRule[]): void {
  const list = rules.map((rule) => ({ ...rule, prefix: toHex(rule.prefix) }));
  write(store, rulesSlot(clusterId), list.length === 0 ? null : list);
}

export function loadRules(store: Store, clusterId: string): NoticeRule[] {
  const raw = read(store, rulesSlot(clusterId));
  return Array.isArray(raw) ? raw.flatMap(toRule).slice(0, MAX_RULES) : [];
}

function write(store: Store, slot: string, value: unknown): void {
  try {
    if (value === null) store.removeItem(slot);
    else store.setItem(slot, JSON.stringify(value));
  } catch {
    // If storage is full or blocked, the only effect is that nothing is restored after a reload.
  }
}

function read(store: Store, slot: string): unknown {
  try {
    return JSON.parse(store.getItem(slot) ?? 'null');
  } catch {
    return null;
  }
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}

function toBytes(raw: unknown): Uint8Array | null {
  return typeof raw === 'string' ? fromHex(raw) : null;
}

function isCount(value: unknown, min: number, max: number): value is number {
  return Number.isSafeInteger(value) && Number(value) >= min && Number(value) <= max;
}

function oneOf<T extends string>(value: unknown, ...choices: readonly T[]): T | undefined {
  return choices.find((choice) => choice === value);
}

function toTarget(raw: unknown): SavedWatch[] {
  if (!isRecord(raw)) return [];
  const [key, rangeEnd] = [toBytes(raw.key), toBytes(raw.rangeEnd)];
  const scope = oneOf(raw.scope, 'prefix', 'range', 'key');
  const only = oneOf(raw.only, 'put', 'delete') ?? null;
  const { startRevision } = raw;
  if (key === null || rangeEnd === null || scope === undefined) return [];
  if (scope === 'key' && key.length === 0) return [];
  if (!isCount(startRevision, 0, Number.MAX_SAFE_INTEGER)) return [];
  const dropped = isCount(raw.dropped, 0, Number.MAX_SAFE_INTEGER) ? raw.dropped : 0;
  return [{ scope, key, rangeEnd, startRevision, only, dropped }];
}

function toRule(raw: unknown): NoticeRule[] {
  if (!isRecord(raw)) return [];
  const prefix = toBytes(raw.prefix);
  const type = oneOf(raw.type, 'any', 'put', 'delete');
  const { threshold, seconds } = raw;
  if (prefix === null || type === undefined) return [];
  if (!isCount(threshold, 1, MAX_THRESHOLD) || !isCount(seconds, 1, MAX_WINDOW_SECONDS)) return [];
  return [{ prefix, type, threshold, seconds }];
}
