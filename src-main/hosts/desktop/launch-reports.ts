/**
 * The desktop app reports its start to `raftdeck app` in <data folder>/window.log, which also has Electron's output:
 *
 *     launch 3f9a61c2 {"event":"started"}
 *
 * A file works where Node's IPC channel and inherited pipes have not in Electron, and a report is complete even if a
 * native dialog blocks the app immediately afterwards. The id separates the launches that share the file.
 */
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { settlesWithin } from '#base/clock.ts';
import { orElse, succeeds } from '#base/or-else.ts';

/** The launcher passes the id in this variable. */
export const LAUNCH_ID = 'RAFTDECK_LAUNCH_ID';
/** A shorter wait is not worth a message. */
const NOTICEABLE_MS = 1_000;

const reportSchema = z.discriminatedUnion('event', [
  /** A step of the start is complete, which restarts the launcher's timeout. */
  z.object({ event: z.literal('progress'), step: z.string() }),
  /** The app waits for the user or for a command. There is no timeout until the next report. */
  z.object({ event: z.literal('waiting'), message: z.string() }),
  /** The renderer has made its first call. */
  z.object({ event: z.literal('started') }),
  /** The user closed the window or quit before that. */
  z.object({ event: z.literal('closed') }),
  /** Electron did not get the single-instance lock, usually because a window is open. */
  z.object({ event: z.literal('locked') }),
  z.object({
    event: z.literal('failed'),
    part: z.enum(['main', 'preload', 'page', 'renderer']),
    message: z.string(),
  }),
  /** The data folder cannot be used, so a browser would not help. */
  z.object({
    event: z.literal('dataDir'),
    code: z.string(),
    message: z.string(),
    hint: z.string().optional(),
  }),
]);

export type LaunchReport = z.infer<typeof reportSchema>;
/** A report that decides the outcome of the start. No other follows it. */
export type FinalReport = Exclude<LaunchReport, { event: 'progress' | 'waiting' }>;
export type FailedPart = Extract<LaunchReport, { event: 'failed' }>['part'];

export function isFinal(report: LaunchReport): report is FinalReport {
  return report.event !== 'progress' && report.event !== 'waiting';
}

export function windowLogPath(dataDir: string): string {
  return join(dataDir, 'window.log');
}

/** Returns the report of this launch in a line of the log, or null. Unfinished output of Chromium may precede it. */
export function reportIn(line: string, launchId: string): LaunchReport | null {
  const prefix = `launch ${launchId} `;
  const start = line.indexOf(prefix);
  if (start < 0) return null;
  return orElse(() => reportSchema.parse(JSON.parse(line.slice(start + prefix.length))), null);
}

/** The app's side. Without a launch id, as after a start from the desktop, it only tracks whether the start is over. */
export class LaunchReporter {
  readonly #file: string;
  readonly #launchId: string | undefined;
  #isOver = false;

  constructor(dataDir: string, launchId: string | undefined) {
    this.#file = windowLogPath(dataDir);
    this.#launchId = launchId;
  }

  /** Whether the final report has been made. */
  get isOver(): boolean {
    return this.#isOver;
  }

  /** Returns whether a launcher has received the report. */
  report(report: LaunchReport): boolean {
    if (this.#isOver) return false;
    this.#isOver = isFinal(report);
    if (this.#launchId === undefined) return false;
    return succeeds(() =>
      appendFileSync(this.#file, `launch ${this.#launchId} ${JSON.stringify(report)}\n`),
    );
  }

  /** Suspends the launcher's timeout during work that may prompt the user. */
  async waitFor<T>(message: string, work: Promise<T>): Promise<T> {
    if (await settlesWithin(NOTICEABLE_MS, work)) return work;
    this.report({ event: 'waiting', message });
    return work.finally(() => this.report({ event: 'progress', step: 'resumed' }));
  }
}
