/**
 * <nodeDir>/node.pid records a node's command, and identifies a process that holds no control lock, such as etcd:
 *
 *     {"version":1,"pid":4711,"startTime":"5b2c…:818311","command":["/…/main.js","--name","n1"]}
 *
 * The file is first written without a pid, because the supervisor may crash right after launching the process.
 */
import { readFile, rm } from 'node:fs/promises';
import { z } from 'zod';
import { systemErrorCode } from '#base/errors.ts';
import { writeFileAtomic } from '#base/fs/atomic-file.ts';
import { CONTROL_FLAG } from '#base/node-control.ts';
import { processInfo } from './process-info.ts';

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
  // Other systems must run a program for the start time, which the node's lock makes unnecessary.
  const needsNone = process.platform !== 'linux' && command.includes(CONTROL_FLAG);
  const info = needsNone ? { startTime: null } : await processInfo(pid);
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
