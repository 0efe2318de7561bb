/**
 * Each node writes which connections hold which leases to a file next to the pause file, because a client may reconnect
 * to another node, or to this one after a restart. The file exists only during and after a pause of lease expiry. The app
 * reads it to name the holders. For example:
 *
 *     {"pid":4711,"writtenAtMs":1800000000000,"silentStreamAtMs":0,"holds":[{"id":"7","ttl":10,…}]}
 */
import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { replaceFileSync } from './fs/atomic-file.ts';
import { namesIn } from './fs/entries.ts';
import { checkPid } from './fs/liveness.ts';
import { isAlive } from './fs/process-stat.ts';

/**
 * The TTL in seconds that a client is sent during a pause. A running client renews after a third of it, so a stop of 16
 * hours is always survived.
 */
export const LONG_TTL = 86_400;
/** A client that disconnects sooner after its first lease request is a command, such as `etcdctl lease grant`. */
export const MIN_PROGRAM_MS = 1_000;

/** The start time distinguishes a process from a later one with the same pid. */
export interface HolderProcess {
  pid: number;
  startTicks: string;
  name?: string;
  /** True if it had accepted a TCP connection, so that it may only relay the requests of the program. */
  mayBeProxy?: boolean;
}

/** One connection's use of one lease. All times are Unix milliseconds. */
export interface Hold {
  /** The lease, in decimal. */
  id: string;
  /** The granted TTL in seconds. */
  ttl: number;
  /** The time of the connection's first grant or renewal. */
  sinceMs: number;
  /** The host and the user agent, which the next run of the program has too. */
  client?: string;
  isGranter: boolean;
  isRenewed: boolean;
  /** Set once the connection has ended. */
  endedAtMs?: number | undefined;
  /** True if a gRPC client closed the connection. HTTP clients also close connections that are merely idle. */
  isClosedByClient?: boolean | undefined;
  /** True while the stream that renewed the lease is open. It stays true if the connection ended first. */
  isStreaming?: boolean | undefined;
  /** When the client was sent the long TTL. It is cleared once the client renews at its usual interval again. */
  extendedAtMs?: number | undefined;
  /** True if the real TTL was sent after the long one. The client may not have read it yet. */
  isWithdrawn?: boolean | undefined;
  /** Known only on Linux. */
  process?: HolderProcess | undefined;
}

export interface Ledger {
  /** The node that wrote the file. */
  pid: number;
  writtenAtMs: number;
  /** When a client last opened a keep-alive stream and sent nothing, as it does after a reconnection. */
  silentStreamAtMs: number;
  holds: Hold[];
  /** The TTLs that were sent to reconnected clients, which have not named their leases. These prove no hold. */
  heirs?: Hold[];
}

const EXTENSION = '.json';

export class LedgerFolder {
  readonly #folder: string;
  readonly #ownName: string;

  constructor(pauseFile: string, nodeName: string) {
    this.#folder = folderOf(pauseFile);
    this.#ownName = encodeURIComponent(nodeName) + EXTENSION;
  }

  /** Returns what an earlier run of this node wrote. */
  former(): Ledger | undefined {
    const ledger = readLedger(join(this.#folder, this.#ownName));
    return ledger && disconnected(ledger);
  }

  others(): Ledger[] {
    return readFolder(this.#folder, this.#ownName);
  }

  /** Deletes the file if there is no ledger. Throws system errors. */
  write(ledger: Ledger | undefined): void {
    const file = join(this.#folder, this.#ownName);
    if (ledger === undefined) {
      rmSync(file, { force: true });
      return;
    }
    // Not recursive, so that the folder of a deleted cluster is not created again.
    if (namesIn(this.#folder).length === 0) this.#makeFolder();
    replaceFileSync(file, JSON.stringify(ledger));
  }

  #makeFolder(): void {
    try {
      mkdirSync(this.#folder, { mode: 0o700 });
    } catch {
      // The folder exists. The write that follows reports any other cause.
    }
  }
}

/** Returns the ledgers of all nodes. */
export function readLedgers(pauseFile: string): Ledger[] {
  return readFolder(folderOf(pauseFile));
}

export function groupByLease(holds: readonly Hold[]): Map<string, Hold[]> {
  return Map.groupBy(holds, ({ id }) => id);
}

/** Returns true if the client may still be counting down the long TTL. */
export function isExtended({ extendedAtMs }: Hold, nowMs: number): boolean {
  return extendedAtMs !== undefined && nowMs - extendedAtMs < LONG_TTL * 1_000;
}

/** Returns true if the client closed its connection too soon to be a program. */
export function isCommand({ isClosedByClient, sinceMs, endedAtMs = sinceMs }: Hold): boolean {
  return isClosedByClient === true && endedAtMs - sinceMs < MIN_PROGRAM_MS;
}

export function hasExited({ pid, startTicks }: HolderProcess): boolean {
  return checkPid({ pid, startTime: startTicks }) === 'exited';
}

function folderOf(pauseFile: string): string {
  return `${pauseFile}.holders`;
}

function readFolder(folder: string, exceptName?: string): Ledger[] {
  return namesIn(folder)
    .filter((name) => name.endsWith(EXTENSION) && name !== exceptName)
    .flatMap((name) => readLedger(join(folder, name)) ?? [])
    .map((ledger) => (isAlive(ledger.pid) ? ledger : disconnected(ledger)));
}

/** The file is not synced, so it may be damaged after a power loss, which its clients have not survived either. */
function readLedger(file: string): Ledger | undefined {
  try {
    const ledger = JSON.parse(readFileSync(file, 'utf8')) as Ledger;
    const all = [...ledger.holds, ...(ledger.heirs ?? [])];
    return all.every(({ id }) => /^-?\d+$/.test(id)) ? ledger : undefined;
  } catch {
    return undefined;
  }
}

/** The connections of a node that has exited have ended, but their clients may still run. */
function disconnected(ledger: Ledger): Ledger {
  const holds = ledger.holds.map((hold) => ({ endedAtMs: ledger.writtenAtMs, ...hold }));
  return { ...ledger, holds };
}
