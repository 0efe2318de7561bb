import { type KeyState, keyModel } from './key-model.ts';
import type { KeyCall } from './linearizable.ts';
import { linearize } from './wing-gong.ts';

const NEVER = Number.POSITIVE_INFINITY;
/** A window with more calls is not minimized further, because trying each call would take too long. */
const MAX_CALLS_TO_THIN = 60;
/** The step limit of each search for a smaller window. */
const MAX_WINDOW_STEPS = 50_000;

export interface Window {
  /** The calls in invocation order. Those whose response no longer counts complete at Infinity. */
  calls: KeyCall[];
  /** The key's state at the start of the window. */
  initial: KeyState;
}

/**
 * Returns the shortest part of an illegal history that is illegal on its own. Each step only relaxes the constraints,
 * so the result is a real violation and not an artifact of cutting.
 */
export function smallestWindow(calls: readonly KeyCall[], initial: KeyState): Window {
  const isIllegal = (some: readonly KeyCall[], from: KeyState): boolean =>
    linearize(keyModel(from), some, MAX_WINDOW_STEPS).outcome === 'violation';
  const ends = times(calls.map(({ complete }) => complete));
  const end = ends[firstIndex(ends, (at) => isIllegal(until(calls, at), initial))];
  let window: Window = { calls: end === undefined ? [...calls] : until(calls, end), initial };
  const starts = times(window.calls.map(({ invoke }) => invoke)).reverse();
  const start = starts[firstIndex(starts, (at) => isIllegal(since(window.calls, at), 'any'))];
  if (start !== undefined) window = { calls: since(window.calls, start), initial: 'any' };
  window = { ...window, calls: thin(window, isIllegal) };
  window.calls.sort((a, b) => a.invoke - b.invoke);
  return window;
}

/** Returns the distinct finite times in ascending order. */
function times(all: number[]): number[] {
  return [...new Set(all.filter(Number.isFinite))].sort((a, b) => a - b);
}

/** Returns the first index at which a monotonic predicate holds. */
function firstIndex<T>(list: readonly T[], holds: (item: T) => boolean): number {
  let low = 0;
  let high = list.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (holds(list[middle] as T)) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** Returns the history as known at a time, when pending calls may or may not have taken effect. */
function until(calls: readonly KeyCall[], atMs: number): KeyCall[] {
  return calls.flatMap((call) => {
    if (call.invoke > atMs) return [];
    if (call.complete <= atMs) return [call];
    const { guards, foreignGuards, success, failure } = call.op;
    const blank = (actions: typeof success) =>
      actions.map((action) => {
        if (action.kind === 'get') return { kind: 'get', response: undefined } as const;
        return action.kind === 'put' ? action : ({ kind: 'delete', deleted: undefined } as const);
      });
    const branches = { success: blank(success), failure: blank(failure) };
    const op = { guards, foreignGuards, succeeded: undefined, revision: undefined, ...branches };
    return [{ ...call, complete: NEVER, op }];
  });
}

/** Returns the history from a time on. Calls in flight at that time may have taken effect earlier. */
function since(calls: readonly KeyCall[], atMs: number): KeyCall[] {
  return calls.flatMap((call) => {
    if (call.complete < atMs) return [];
    return call.invoke >= atMs ? [call] : [{ ...call, complete: NEVER }];
  });
}

/** Removes reads and makes writes optional, as long as the history stays illegal. */
function thin(
  { calls, initial }: Window,
  isIllegal: (some: readonly KeyCall[], from: KeyState) => boolean,
): KeyCall[] {
  if (calls.length > MAX_CALLS_TO_THIN) return calls;
  let left = calls;
  for (const call of calls) {
    const others = left.filter((other) => other !== call);
    const writes = [...call.op.success, ...call.op.failure].some(({ kind }) => kind !== 'get');
    const weaker = writes ? [...others, { ...call, complete: NEVER }] : others;
    if (isIllegal(weaker, initial)) left = weaker;
  }
  // Calls invoked after the last relevant response cannot matter.
  const last = Math.max(...left.map(({ complete }) => complete).filter(Number.isFinite));
  return left.filter(({ invoke }) => invoke <= last);
}
