import { existsSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { systemErrorCode } from '../errors.ts';
import { orElse } from '../or-else.ts';

export interface ProcessStat {
  /** The process has exited. In a container without an init process it may remain a zombie forever. */
  isZombie: boolean;
  /** The process was stopped by SIGSTOP. */
  isPaused: boolean;
  /** The start time in clock ticks since boot. */
  startTicks: string;
  parent: number;
  group: number;
  /** The process is in the foreground of a terminal, which sends it Ctrl-C. */
  isForeground: boolean;
}

/** Returns whether a process with this pid exists. Zombies and processes of other users count. */
export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return systemErrorCode(error) === 'EPERM';
  }
}

/** Reads /proc/{pid}/stat. Returns undefined if the process or /proc does not exist. */
export function processStat(pid: number): ProcessStat | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'latin1');
    // Field 2 is the command in parentheses, and may itself contain spaces and parentheses.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    const [state] = fields;
    return {
      isZombie: state === 'Z' || state === 'X',
      isPaused: state === 'T',
      startTicks: fields[19] ?? '',
      parent: Number(fields[1]),
      group: Number(fields[2]),
      isForeground: fields[2] === fields[5],
    };
  } catch {
    return undefined;
  }
}

/** Identifies the container in which pids are valid. Returns undefined on systems without /proc. */
export function pidNamespace(): string | undefined {
  return orElse(() => readlinkSync('/proc/self/ns/pid'), undefined);
}

function allPids(): number[] {
  return existsSync('/proc/self') ? readdirSync('/proc').map(Number).filter(Boolean) : [];
}

/** Returns the processes, of one group or of any, that started no earlier than this one and have this NAME=value. */
export function startedWith(variable: string, group?: number): number[] {
  const ownTicks = Number(processStat(process.pid)?.startTicks);
  return allPids().filter((pid) => {
    const stat = processStat(pid);
    if (
      stat === undefined ||
      stat.group !== (group ?? stat.group) ||
      Number(stat.startTicks) < ownTicks
    )
      return false;
    return orElse(
      () => readFileSync(`/proc/${pid}/environ`, 'latin1').split('\0').includes(variable),
      false,
    );
  });
}

/** Returns a process and, where /proc lists them, its descendants. */
function processTree(root: number): Set<number> {
  const parents = allPids().map((pid) => ({ pid, parent: processStat(pid)?.parent }));
  const tree = new Set([root]);
  for (const member of tree) {
    for (const { pid, parent } of parents) if (parent === member) tree.add(pid);
  }
  return tree;
}

/** Sends SIGKILL to the processes of `processTree`. */
export function killTree(root: number): void {
  for (const member of processTree(root)) {
    try {
      process.kill(member, 'SIGKILL');
    } catch {
      // It has exited already.
    }
  }
}
