/**
 * <nodeDir>/node.pid identifies a node's process, so that a later supervisor can find it:
 *
 *     {"version":1,"pid":4711,"startTime":"5b2c…:818311","command":["/…/main.js","--name","n1"]}
 *
 * The file is first written without a pid, because the supervisor may crash right after launching the process.
 */
import { readFile, rm } from 'node:fs/promises';
import { z } from 'zod';
import { systemErrorCode } from '../base/errors.ts';
import { writeFileAtomic } from './atomic-file.ts';
import { findProcess, processInfo } from './process-info.ts';

const pidFileSchema = z.object({
  version: z.literal(1),
  pid: z.number().int().positive().nullable(),
  startTime: z.string().nullable(),
  command: z.array(z.string()),
  /** Unix milliseconds. */
  launchedAtMs: z.number(),
});

export type PidFile = z.infer<typeof pidFileSchema>;

/** Records the command. Call it before the process is started. */
export function writeLaunchMark(file: string, command: string[]): Promise<void> {
  return writeContent(file, { pid: null, startTime: null, command });
}

export async function writePidFile(file: string, pid: number, command: string[]): Promise<void> {
  const info = await processInfo(pid);
  // A process that has already exited cannot become an orphan.
  if (info === null) return;
  await writeContent(file, { pid, startTime: info.startTime, command });
}

function writeContent(
  file: string,
  found: Pick<PidFile, 'pid' | 'startTime' | 'command'>,
): Promise<void> {
  const content: PidFile = { version: 1, ...found, launchedAtMs: Date.now() };
  return writeFileAtomic(file, JSON.stringify(content));
}

export async function removePidFile(file: string): Promise<void> {
  await rm(file, { force: true });
}

export interface Orphan extends PidFile {
  pid: number;
  startTime: string;
  paused: boolean;
}

/**
 * Returns the running process that a pid file describes, or null. A process whose start time differs or is unknown may
 * merely have the same pid, and is never touched.
 */
export async function findOrphan(file: string): Promise<Orphan | null> {
  const known = await readPidFile(file);
  if (known === null) return null;
  const pid = known.pid ?? (await findProcess(known.command));
  const info = pid === null ? null : await processInfo(pid);
  if (pid === null || info === null || info.startTime === null) return null;
  if (known.pid !== null && info.startTime !== known.startTime) return null;
  return { ...known, pid, startTime: info.startTime, paused: info.paused };
}

export async function readPidFile(file: string): Promise<PidFile | null> {
  try {
    const parsed = pidFileSchema.safeParse(JSON.parse(await readFile(file, 'utf8')));
    return parsed.success ? parsed.data : null;
  } catch (error) {
    // A malformed or truncated pid file identifies no process.
    if (error instanceof SyntaxError || systemErrorCode(error) === 'ENOENT') return null;
    throw error;
  }
}
