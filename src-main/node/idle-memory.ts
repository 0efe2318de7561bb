import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { Clock } from '#base/clock.ts';
import { orElse } from '#base/or-else.ts';

const POLL_MS = 4_000;
/** Share of one core below which the node is idle. Heartbeats and a few requests use less. */
const BUSY_SHARE = 0.1;
/** Light work never makes the node busy. Its garbage is collected once the node is this quiet and has grown this much. */
const QUIET_SHARE = 0.01;
const GROWTH_BYTES = 8 * 1024 ** 2;
/**
 * Memory is freed after this many idle polls. Work may resume after a short pause, the flush thread must have exited,
 * and V8 shrinks its young generation only after five idle seconds.
 */
const IDLE_POLLS = 3;
/** Larger heaps are not collected: a collection blocks requests for several milliseconds per 10 MiB of live objects. */
const MAX_HEAP_BYTES = 128 * 1024 ** 2;

export interface IdleMemoryOptions {
  clock: Clock;
  /** CPU time that this process has used, in milliseconds. */
  cpuMs?: () => number;
  residentBytes?: () => number;
  /** Called before each collection. */
  clearCaches?: () => void;
  collect?: () => void;
}

/**
 * Frees caches and garbage when the node becomes idle. V8 collects only while it allocates, so an idle process would never
 * release its memory. Returns a function that stops the polling.
 */
export function collectWhenIdle({
  clock,
  cpuMs = ownCpuMs,
  residentBytes = ownResidentBytes,
  clearCaches,
  collect = collectFromSmallHeap,
}: IdleMemoryOptions): () => void {
  let cancel: () => void = () => {};
  let last = { atMs: clock.nowMs(), cpuMs: cpuMs() };
  // Startup counts as work.
  let hasWorked = true;
  let idlePolls = 0;
  let quietPolls = 0;
  /** The minimum since the last collection, because V8 returns its pages in the background. */
  let leastBytes = Number.POSITIVE_INFINITY;
  const poll = () => {
    const now = { atMs: clock.nowMs(), cpuMs: cpuMs() };
    const share = (now.cpuMs - last.cpuMs) / (now.atMs - last.atMs);
    const isBusy = share > BUSY_SHARE;
    last = now;
    const bytes = residentBytes();
    leastBytes = Math.min(leastBytes, bytes);
    quietPolls = share > QUIET_SHARE ? 0 : quietPolls + 1;
    hasWorked ||= isBusy || (quietPolls >= IDLE_POLLS && bytes - leastBytes >= GROWTH_BYTES);
    idlePolls = isBusy ? 0 : idlePolls + 1;
    if (hasWorked && idlePolls >= IDLE_POLLS) {
      clearCaches?.();
      collect();
      hasWorked = false;
      leastBytes = residentBytes();
      // The collection itself does not count as work.
      last = { atMs: clock.nowMs(), cpuMs: cpuMs() };
    }
    cancel = clock.setTimer(POLL_MS, poll);
  };
  cancel = clock.setTimer(POLL_MS, poll);
  return () => cancel();
}

function ownCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

function ownResidentBytes(): number {
  // Linux reads it from /proc, which fails without a free file descriptor.
  return orElse(() => process.memoryUsage.rss(), 0);
}

let gc: (() => void) | undefined;

function collectFromSmallHeap(): void {
  if (process.memoryUsage().heapUsed <= MAX_HEAP_BYTES) collectGarbage();
}

export function collectGarbage(): void {
  if (gc === undefined) {
    // `gc` normally needs a command-line flag. Nodes are started in many ways, so the flag is set at run time.
    setFlagsFromString('--expose-gc');
    gc = runInNewContext('gc') as () => void;
    setFlagsFromString('--no-expose-gc');
  }
  gc();
}
