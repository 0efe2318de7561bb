import { readdirSync, readFileSync } from 'node:fs';

/** The unit of the times in /proc/<pid>/stat, which is fixed for user space. */
const TICKS_PER_SECOND = 100;
/** Field indexes in stat, counted from after the parenthesized process name. */
const USER_TICKS = 11;
const SYSTEM_TICKS = 12;

/** Returns the CPU seconds used by all threads of a process, or NaN without /proc. */
export function cpuSeconds(pid: number): number {
  return secondsOf(pid, [USER_TICKS, SYSTEM_TICKS]);
}

/** Returns the CPU seconds used by this process's children that have exited. */
export function exitedChildrenCpuSeconds(): number {
  return secondsOf(process.pid, [USER_TICKS + 2, SYSTEM_TICKS + 2]);
}

/** Returns the CPU seconds used by the living threads of a process. Unlike `cpuSeconds`, it is not rounded to ticks. */
export function threadCpuSeconds(pid: number): number {
  const nanoseconds = threadsOf(pid).map((thread) =>
    Number(read(`/proc/${pid}/task/${thread}/schedstat`).split(' ')[0]),
  );
  return nanoseconds.reduce((sum, one) => sum + one, 0) / 1e9;
}

/** Returns a process and all its descendants. Some may have exited since. */
export function familyOf(pid: number): number[] {
  return [pid, ...childrenOf(pid).flatMap(familyOf)];
}

/** Returns the children of a process. /proc lists them per thread. */
function childrenOf(pid: number): number[] {
  return threadsOf(pid).flatMap((thread) =>
    read(`/proc/${pid}/task/${thread}/children`).split(' ').filter(Boolean).map(Number),
  );
}

function secondsOf(pid: number, fields: readonly number[]): number {
  const stat = read(`/proc/${pid}/stat`);
  const values = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return fields.reduce((sum, field) => sum + Number(values[field]), 0) / TICKS_PER_SECOND;
}

/** Returns the resident memory in MiB, or NaN without /proc. */
export function residentMib(pid: number): number {
  const kib = /VmRSS:\s+(\d+)/.exec(read(`/proc/${pid}/status`))?.[1];
  return Number(kib) / 1024;
}

/** Returns the resident memory without mapped files, such as a database, in MiB, or NaN without /proc. */
export function anonymousMib(pid: number): number {
  const kib = /RssAnon:\s+(\d+)/.exec(read(`/proc/${pid}/status`))?.[1];
  return Number(kib) / 1024;
}

/** Returns the proportional set size in MiB (shared pages are split between processes), or NaN without /proc. */
export function proportionalMib(pid: number): number {
  const kib = /^Pss:\s+(\d+)/m.exec(read(`/proc/${pid}/smaps_rollup`))?.[1];
  return Number(kib) / 1024;
}

/** Returns the number of wake-ups so far, counted as the voluntary context switches of all threads. */
export function wakeUps(pid: number): number {
  const counts = threadsOf(pid).map((thread) => {
    const status = read(`/proc/${pid}/task/${thread}/status`);
    return Number(/^voluntary_ctxt_switches:\s+(\d+)/m.exec(status)?.[1] ?? 0);
  });
  return counts.reduce((sum, count) => sum + count, 0);
}

function threadsOf(pid: number): string[] {
  try {
    return readdirSync(`/proc/${pid}/task`);
  } catch {
    return [];
  }
}

function read(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
