/** Reads Linux's table of TCP sockets and finds the processes that hold them. */
import { readlinkSync } from 'node:fs';
import { readFile, readlink } from 'node:fs/promises';
import { setImmediate as nextTick } from 'node:timers/promises';
import { namesIn } from '../fs/entries.ts';
import { orElse } from '../or-else.ts';

/** The search is bounded, because a socket's owner is only informational. */
const MAX_PROCESSES_SEARCHED = 20_000;
/**
 * A search reads synchronously, in slices of this length. That takes a tenth of the CPU time of asynchronous reads, each of
 * which also waits for two threads on a busy machine.
 */
const SLICE_MS = 5;
const MAX_COMMAND_CHARS = 120;
const TABLES = ['/proc/net/tcp', '/proc/net/tcp6'] as const;
/** The states of tcp(7) as /proc/net/tcp prints them. */
export const ESTABLISHED_STATE = '01';
export const LISTEN_STATE = '0A';

let sliceEndMs = 0;

/**
 * Columns of /proc/net/tcp: sl, local address as hex ip:port, remote address, state, …, uid in
 * column 8, inode in column 10.
 */
export async function socketRows(): Promise<string[][]> {
  const texts = await Promise.all(TABLES.map(textOf));
  return texts.flatMap((text) => {
    const lines = text.split('\n').slice(1);
    return lines.map((line) => line.trim().split(/\s+/));
  });
}

/** Returns the inodes of the connections that a listening port has accepted. */
export async function acceptedSockets(): Promise<Set<string>> {
  const rows = await socketRows();
  const portOf = ([, local = '']: string[]) => local.slice(-5);
  const listening = new Set(rows.filter((row) => row[3] === LISTEN_STATE).map(portOf));
  const accepted = rows.filter((row) => row[3] === ESTABLISHED_STATE && listening.has(portOf(row)));
  return new Set(accepted.flatMap((row) => row[9] ?? []));
}

/** Formats a port as the suffix of an address in these tables. */
export function hexPort(port = 0): string {
  return `:${port.toString(16).toUpperCase().padStart(4, '0')}`;
}

export function processIds(): number[] {
  const pids = namesIn('/proc').filter((name) => /^\d+$/.test(name));
  return pids.slice(0, MAX_PROCESSES_SEARCHED).map(Number);
}

/**
 * Returns those of these sockets that a process holds. The result is empty without permission to inspect the process.
 */
export async function heldSockets(pid: number, inodes: ReadonlySet<string>): Promise<string[]> {
  const held = new Set<string>();
  // A new connection usually has one of the highest descriptors.
  const fds = namesIn(`/proc/${pid}/fd`)
    .map(Number)
    .sort((a, b) => b - a);
  for (const fd of fds) {
    if (performance.now() > sliceEndMs) {
      await nextTick();
      sliceEndMs = performance.now() + SLICE_MS;
    }
    const target = orElse(() => readlinkSync(`/proc/${pid}/fd/${fd}`), '');
    const inode = /^socket:\[(\d+)\]$/.exec(target)?.[1];
    if (inode !== undefined && inodes.has(inode) && held.add(inode).size === inodes.size) break;
  }
  return [...held];
}

export async function commandOf(pid: number): Promise<string> {
  const command = (await argumentsOf(pid)).join(' ').trim();
  if (command === '') return 'unknown command';
  if (command.length <= MAX_COMMAND_CHARS) return command;
  return `${command.slice(0, MAX_COMMAND_CHARS - 1)}…`;
}

/** Returns the command line of a process. */
export async function argumentsOf(pid: number): Promise<string[]> {
  return (await textOf(`/proc/${pid}/cmdline`)).split('\0');
}

/** Returns the path of a process's executable, or an empty string if the process has exited. */
export async function executableOf(pid: number): Promise<string> {
  const path = await readlink(`/proc/${pid}/exe`).catch(() => '');
  return path.replace(/ \(deleted\)$/, '');
}

function textOf(file: string): Promise<string> {
  return readFile(file, 'utf8').catch(() => '');
}
