import { execFile } from 'node:child_process';
import { readdir, readFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { systemErrorCode } from '#base/errors.ts';
import { isAlive, processStat } from '#base/fs/process-stat.ts';

/** How long a helper such as ps may take. */
const QUERY_TIMEOUT_MS = 15_000;

export interface ProcessInfo {
  /**
   * An opaque value that identifies the process together with its pid, which the system reuses. It is null if unknown.
   */
  startTime: string | null;
  /** Stopped by SIGSTOP. */
  paused: boolean;
}

/** Returns information about a running process, or null if no process has this pid. */
export async function processInfo(
  pid: number,
  platform: NodeJS.Platform = process.platform,
): Promise<ProcessInfo | null> {
  if (!Number.isSafeInteger(pid) || pid <= 0) return null;
  if (platform === 'linux') return linuxProcessInfo(pid);
  if (!isAlive(pid)) return null;
  if (platform === 'win32') {
    return { startTime: (await windowsStartTimes()).get(pid) ?? null, paused: false };
  }
  const line = await run('ps', ['-o', 'state=,lstart=', '-p', String(pid)]);
  if (line === null || line === '') return isAlive(pid) ? { startTime: null, paused: false } : null;
  const [state = '', ...start] = line.split(/\s+/);
  if (state.startsWith('Z')) return null;
  return { startTime: start.join(' '), paused: state.startsWith('T') };
}

/** Returns the pid of a process whose command line contains all of these parts, null if there is none, or 'unknown'. */
export async function findProcess(command: readonly string[]): Promise<number | null | 'unknown'> {
  if (command.length === 0) return null;
  const lines = await commandLines();
  // A list without this process is incomplete, as when PowerShell is blocked.
  if (!lines.some(([pid]) => pid === process.pid)) return 'unknown';
  for (const [pid, line] of lines) {
    if (command.every((part) => line.includes(part))) return pid;
  }
  return null;
}

async function commandLines(): Promise<[pid: number, line: string][]> {
  if (process.platform === 'linux') {
    const pids = (await readdir('/proc')).filter((name) => /^\d+$/.test(name));
    const lineOf = async (pid: string) => (await readOrNull(`/proc/${pid}/cmdline`)) ?? '';
    return Promise.all(pids.map(async (pid) => [Number(pid), await lineOf(pid)]));
  }
  const text =
    process.platform === 'win32'
      ? await windowsCommandLines()
      : await run('ps', ['-axww', '-o', 'pid=,command=']);
  return (text ?? '').split(/\r?\n/).map((line) => [Number.parseInt(line, 10), line]);
}

/** Sends a signal to a process that may be gone already. */
export function signalIfAlive(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch (error) {
    if (systemErrorCode(error) !== 'ESRCH') throw error;
  }
}

async function linuxProcessInfo(pid: number): Promise<ProcessInfo | null> {
  const stat = processStat(pid);
  if (stat === undefined) {
    // Without /proc the start time of a live process is unknown.
    return isAlive(pid) && !(await procIsMounted()) ? { startTime: null, paused: false } : null;
  }
  if (stat.isZombie || stat.startTicks === '') return null;
  return { startTime: `${await bootId()}:${stat.startTicks}`, paused: stat.isPaused };
}

async function procIsMounted(): Promise<boolean> {
  return (await readOrNull('/proc/self/stat')) !== null;
}

/** Ticks count from boot, so the same number means another process after a reboot. */
async function bootId(): Promise<string> {
  return (await readOrNull('/proc/sys/kernel/random/boot_id'))?.trim() ?? '';
}

/** Returns the start times of all processes that the user may inspect. */
const windowsStartTimes = shared(async () => {
  const script =
    'Get-Process | ? StartTime | % { "$($_.Id) $($_.StartTime.ToFileTimeUtc())" }; exit 0';
  const lines = ((await runPowerShell(script)) ?? '').split(/\r?\n/);
  return new Map(
    lines.map((line) => {
      const [pid, startTime = ''] = line.split(' ');
      return [Number(pid), startTime] as const;
    }),
  );
});

const windowsCommandLines = shared(() =>
  runPowerShell('Get-CimInstance Win32_Process | % { "$($_.ProcessId) $($_.CommandLine)" }'),
);

/**
 * Runs one query at a time, because PowerShell takes a second of CPU time. Callers that arrive during a run share the
 * next run.
 */
function shared<T>(query: () => Promise<T>): () => Promise<T> {
  let running: Promise<unknown> = Promise.resolve();
  let next: Promise<T> | null = null;
  return () => {
    next ??= running.then(() => {
      next = null;
      return query();
    });
    running = next;
    return next;
  };
}

function readOrNull(file: string): Promise<string | null> {
  return readFile(file, 'utf8').catch(() => null);
}

function runPowerShell(script: string): Promise<string | null> {
  return run('powershell.exe', ['-NoProfile', '-NonInteractive', '-Command', script]);
}

async function run(command: string, args: string[]): Promise<string | null> {
  try {
    const env = { ...process.env, LC_ALL: 'C', TZ: 'UTC' };
    const options = { timeout: QUERY_TIMEOUT_MS, windowsHide: true, env };
    return (await promisify(execFile)(command, args, options)).stdout.trim();
  } catch {
    return null;
  }
}
