import { isRecord, parseEntry } from '#common/workspace/merge.ts';
import { fromHex } from '#lib/bytes.ts';
import type { TextStorage } from '#lib/text-storage.ts';
import { SavedEntry } from '#lib/workspace/saved-entry.svelte.ts';
import {
  MAX_THRESHOLD,
  MAX_WINDOW_SECONDS,
  type NoticeRule,
  type SavedRules,
  type WaitingNotice,
} from './notifications/notice-rules.svelte.ts';
import type { WatchTarget } from './watch-target.ts';

/** How far a watch has got. Earlier versions saved no revisions, and 0 stands for an unknown one. */
export interface WatchProgress {
  /** The number of events that are not replayed. */
  dropped: number;
  /** The list has had all events up to this revision. */
  listedTo?: number;
  /** The notification rules have had all events up to this revision. */
  observedTo?: number;
}

export interface SavedWatch extends WatchTarget, WatchProgress {}

/**
 * The watches to reopen after a reload. Their positions are saved on unload, and the events are replayed from the
 * store's history, so a reload misses nothing.
 */
export interface SavedWatches {
  targets: SavedWatch[];
  /** The index of the watch that is shown. */
  active: number;
}

/** This exceeds the limit of one window, because several windows can add watches at the same time. */
const MAX_LISTED = 16;

export const NO_WATCHES: SavedWatches = { targets: [], active: -1 };

/**
 * Returns the saved watches of this tab, or else those of a tab that lost its connection, because a restarted app often
 * opens in a new tab.
 */
export function takeWatches(
  tab: TextStorage,
  all: TextStorage,
  clusterId: string,
  max: number,
): SavedWatches {
  const own = loadWatches(tab, clusterId, max);
  const lost = loadWatches(all, clusterId, max);
  write(all, watchesSlot(clusterId), null);
  return own.targets.length > 0 ? own : lost;
}

const listSlot = (clusterId: string) => `raftdeck.watch-list.${clusterId}`;
const rulesSlot = (clusterId: string) => `raftdeck.watch-rules.${clusterId}`;
const noticesSlot = (clusterId: string) => `raftdeck.watch-notices.${clusterId}`;
const watchesSlot = (clusterId: string) => `raftdeck.watches.${clusterId}`;

/** The watches that survive a restart, in the workspace. The list has no positions, so they start at the current revision. */
export function loadWatchList(workspace: TextStorage, clusterId: string): WatchTarget[] {
  const { targets } = readWatches(workspace, listSlot(clusterId), MAX_LISTED);
  return targets.map(({ dropped, listedTo, observedTo, ...target }) => target);
}

export function saveWatchList(
  workspace: TextStorage,
  clusterId: string,
  targets: readonly WatchTarget[],
): void {
  const fromNow = targets.map((target) => ({ ...target, startRevision: 0, dropped: 0 }));
  writeWatches(workspace, listSlot(clusterId), { targets: fromNow, active: 0 });
}

export function saveWatches(store: TextStorage, clusterId: string, saved: SavedWatches): void {
  writeWatches(store, watchesSlot(clusterId), saved);
}

function writeWatches(store: TextStorage, slot: string, saved: SavedWatches): void {
  const targets = saved.targets.map((target) => ({
    ...target,
    key: target.key.toHex(),
    rangeEnd: target.rangeEnd.toHex(),
  }));
  write(store, slot, targets.length === 0 ? null : { ...saved, targets });
}

/** Returns the saved watches, or none if the entry is missing or invalid. */
export function loadWatches(store: TextStorage, clusterId: string, max: number): SavedWatches {
  return readWatches(store, watchesSlot(clusterId), max);
}

function readWatches(store: TextStorage, slot: string, max: number): SavedWatches {
  const raw = parseEntry(store.getItem(slot));
  if (!isRecord(raw) || !Array.isArray(raw.targets)) return NO_WATCHES;
  return {
    targets: raw.targets.flatMap(toTarget).slice(0, max),
    active: typeof raw.active === 'number' ? raw.active : -1,
  };
}

export function savedRules(workspace: TextStorage, clusterId: string): SavedRules {
  const entry = new SavedEntry(workspace, rulesSlot(clusterId));
  return {
    read: () => entry.items.flatMap(toRule),
    write: (rules) =>
      entry.setItems(rules.map((rule) => ({ ...rule, prefix: rule.prefix.toHex() }))),
  };
}

export function hasActiveRule(workspace: TextStorage, clusterId: string): boolean {
  const raw = parseEntry(workspace.getItem(rulesSlot(clusterId)));
  return Array.isArray(raw) && raw.flatMap(toRule).some(({ isOff }) => !isOff);
}

/** Saves the notifications that wait for a cooldown, so that the next window shows them. */
export function saveNotices(
  store: TextStorage,
  clusterId: string,
  notices: readonly WaitingNotice[],
): void {
  if (notices.length === 0) return;
  const saved = notices.map((notice) => ({ ...notice, key: notice.key.toHex() }));
  write(store, noticesSlot(clusterId), saved);
}

export function takeNotices(store: TextStorage, clusterId: string): WaitingNotice[] {
  const raw = parseEntry(store.getItem(noticesSlot(clusterId)));
  write(store, noticesSlot(clusterId), null);
  return Array.isArray(raw) ? raw.flatMap(toNotice) : [];
}

function write(store: TextStorage, slot: string, value: unknown): void {
  try {
    if (value === null) store.removeItem(slot);
    else store.setItem(slot, JSON.stringify(value));
  } catch {
    // If storage is full or blocked, the only effect is that nothing is restored after a reload.
  }
}

function toBytes(raw: unknown): Uint8Array | null {
  return typeof raw === 'string' ? fromHex(raw) : null;
}

function isCount(value: unknown, min: number, max: number): value is number {
  return Number.isSafeInteger(value) && Number(value) >= min && Number(value) <= max;
}

function toCount(value: unknown): number {
  return isCount(value, 0, Number.MAX_SAFE_INTEGER) ? value : 0;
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
  const progress = {
    dropped: toCount(raw.dropped),
    listedTo: toCount(raw.listedTo),
    observedTo: toCount(raw.observedTo),
  };
  return [{ scope, key, rangeEnd, startRevision, only, ...progress }];
}

function toNotice(raw: unknown): WaitingNotice[] {
  if (!isRecord(raw)) return [];
  const key = toBytes(raw.key);
  if (key === null || typeof raw.ruleId !== 'string') return [];
  return [
    {
      ruleId: raw.ruleId,
      count: toCount(raw.count),
      firstRevision: toCount(raw.firstRevision),
      revision: toCount(raw.revision),
      key,
      isDelete: raw.isDelete === true,
    },
  ];
}

function toRule(raw: unknown): NoticeRule[] {
  if (!isRecord(raw)) return [];
  const prefix = toBytes(raw.prefix);
  const type = oneOf(raw.type, 'any', 'put', 'delete');
  const { threshold, seconds } = raw;
  if (prefix === null || type === undefined) return [];
  if (!isCount(threshold, 1, MAX_THRESHOLD) || !isCount(seconds, 1, MAX_WINDOW_SECONDS)) return [];
  const rule: NoticeRule = { prefix, type, threshold, seconds };
  if (raw.isKey === true) rule.isKey = true;
  if (raw.isOff === true) rule.isOff = true;
  return [rule];
}
