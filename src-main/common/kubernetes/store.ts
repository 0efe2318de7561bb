/** Checks whether keys belong to a Kubernetes store. */

import { startsWith } from '#base/byte-order.ts';
import type { KubernetesStore } from '#contract/kubernetes/store.ts';
import { utf8Decode, utf8Encode } from '../escapes.ts';

interface MaybeStore {
  kubernetes?: KubernetesStore | undefined;
}

/** All keys with a prefix, or the keys from `prefix` up to `rangeEnd`. An end of one zero byte means no end. */
interface PrefixOrRange {
  prefix: Uint8Array;
  rangeEnd?: Uint8Array | undefined;
}

/** The keys that a write affects. */
export interface AffectedKeys extends Partial<PrefixOrRange> {
  keys?: readonly Uint8Array[] | undefined;
  ranges?: readonly PrefixOrRange[] | undefined;
}

/** Returns the store prefix that a key is below, or null. If prefixes are nested, the longest one applies. */
export function storePrefixOf({ kubernetes }: MaybeStore, key: Uint8Array): string | null {
  const matches = (kubernetes?.prefixes ?? []).filter((one) => startsWith(key, utf8Encode(one)));
  return matches.sort((a, b) => b.length - a.length)[0] ?? null;
}

/** Returns a store prefix that contains any of the affected keys, or null. */
export function touchedPrefix({ kubernetes }: MaybeStore, affected: AffectedKeys): string | null {
  const { keys = [], ranges = [], prefix, rangeEnd } = affected;
  const all = prefix === undefined ? ranges : [...ranges, { prefix, rangeEnd }];
  const isTouched = (store: Uint8Array): boolean =>
    keys.some((key) => startsWith(key, store)) || all.some((range) => overlaps(range, store));
  return kubernetes?.prefixes.find((one) => isTouched(utf8Encode(one))) ?? null;
}

/** Returns whether a key is named like a namespace or a custom resource definition, whose deletion removes its objects. */
export function isContainerKey(key: Uint8Array): boolean {
  return /\/(?:namespaces|customresourcedefinitions)\/[^/]+$/.test(utf8Decode(key) ?? '');
}

function overlaps({ prefix, rangeEnd }: PrefixOrRange, store: Uint8Array): boolean {
  if (startsWith(prefix, store)) return true;
  if (rangeEnd === undefined) return startsWith(store, prefix);
  const hasNoEnd = rangeEnd.length === 1 && rangeEnd[0] === 0;
  return isBefore(prefix, store) && (hasNoEnd || isBefore(store, rangeEnd));
}

function isBefore(a: Uint8Array, b: Uint8Array): boolean {
  const at = a.findIndex((byte, i) => byte !== b[i]);
  return at === -1 ? a.length < b.length : (a[at] ?? 0) < (b[at] ?? -1);
}
