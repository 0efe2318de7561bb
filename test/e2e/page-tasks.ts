import type { Page } from '@playwright/test';

/** The longest that the renderer should block. Only reported, because it depends on the machine. */
export const MAX_BLOCK_MS = 50;
/** A task with this much CPU time is too slow for any machine, and suggests that it processes every row. */
export const FREEZE_MS = 250;

/** A task on the renderer's main thread, with its wall time and CPU time. */
export interface Task {
  wallMs: number;
  cpuMs: number;
}

/**
 * Traces the renderer's tasks. On a busy machine wall time includes waiting for a CPU, so the trace's CPU time is a better
 * measure of the renderer's own work.
 */
export async function traceTasks(page: Page, run: () => Promise<void>): Promise<Task[]> {
  const browser = page.context().browser();
  if (browser === null) throw new Error('no browser to trace');
  await browser.startTracing(page, {
    categories: ['toplevel', 'disabled-by-default-devtools.timeline', '__metadata'],
  });
  await run();
  const { traceEvents } = JSON.parse((await browser.stopTracing()).toString()) as {
    traceEvents: TraceEvent[];
  };
  const isMain = (event: TraceEvent) =>
    event.name === 'thread_name' && event.args?.name === 'CrRendererMain';
  const mains = new Set(traceEvents.filter(isMain).map(({ pid, tid }) => `${pid}/${tid}`));
  return traceEvents
    .filter(({ name, pid, tid }) => name === 'RunTask' && mains.has(`${pid}/${tid}`))
    .map(({ dur = 0, tdur = dur }) => ({ wallMs: dur / 1_000, cpuMs: tdur / 1_000 }));
}

interface TraceEvent {
  name: string;
  pid: number;
  tid: number;
  /** Microseconds. */
  dur?: number;
  tdur?: number;
  args?: { name?: string };
}

/** Summarizes durations, as in "3 of at least 50 ms, the longest 71.0 ms; 99% within 12.0 ms". */
export function summarize(values: readonly number[]): string {
  const sorted = [...values].sort((a, b) => a - b);
  const at = (part: number) => (sorted[Math.floor(part * (sorted.length - 1))] ?? 0).toFixed(1);
  const blocks = values.filter((ms) => ms >= MAX_BLOCK_MS).length;
  return `${blocks} of at least ${MAX_BLOCK_MS} ms, the longest ${at(1)} ms; 99% within ${at(0.99)} ms`;
}
