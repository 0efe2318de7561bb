/** The jobs of the remote benchmark: a Raftdeck command, and the etcdctl commands that transfer the same data. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { EtcdConnection } from '#remote/connection.ts';
import type { Invocation } from '../command.ts';
import {
  checkSame,
  checkSnapshot,
  parseEtcdctlJson,
  parseEvents,
  parseExport,
  parseJsonLines,
  readStored,
} from './checks.ts';
import {
  type KeySet,
  LARGE_KEYS,
  LEASED_KEYS,
  MANY_KEYS,
  MARK,
  pairOf,
  pairsOf,
  putKeys,
  rangeOf,
  SIX_VALUES,
  SMALL_KEYS,
  SOURCE_KEYS,
  type StoreName,
  TARGET_KEYS,
  UNMARKED_KEYS,
} from './data.ts';

export interface Workspace {
  /** A connection without delay. */
  etcd: EtcdConnection;
  /** The folder in which the commands run. */
  dir: string;
}

export interface Step extends Invocation {
  /** Throws unless the result is complete. It is not timed. */
  check(stdout: string, workspace: Workspace): void | Promise<void>;
}

export interface Job {
  id: string;
  title: string;
  store: StoreName;
  /** Raftdeck names a saved connection instead of an address. */
  isSaved?: boolean;
  /** The app is open on the command's data folder, and connected to the saved cluster. */
  hasApp?: boolean;
  /** Runs before each tool's turn, and is not timed. */
  prepare?(workspace: Workspace): Promise<void>;
  raftdeck: Step;
  /** The times of several commands are added. It is empty if etcdctl has no equivalent. */
  etcdctl: Step[];
}

const IMPORT_FILE = 'keys.jsonl';
const SNAPSHOT_FILE = 'snapshot.db';

function etcdctlGet(set: KeySet): Step {
  return {
    args: ['get', set.prefix, '--prefix', '-w', 'json'],
    check: (stdout) => checkSame(parseEtcdctlJson(stdout), pairsOf(set)),
  };
}

export function exportJob(id: string, title: string, store: StoreName, set: KeySet): Job {
  const raftdeck: Step = {
    args: ['keys', 'export', '--prefix', set.prefix],
    check: (stdout) => checkSame(parseExport(stdout), pairsOf(set)),
  };
  return { id, title, store, raftdeck, etcdctl: [etcdctlGet(set)] };
}

export function backupJob(id: string, title: string, store: StoreName): Job {
  const raftdeck: Step = {
    args: ['backup', '--to', 'backups', '--json'],
    check: (stdout) => checkSnapshot(JSON.parse(stdout).file),
  };
  const etcdctl: Step = {
    args: ['snapshot', 'save', SNAPSHOT_FILE],
    check: (_, { dir }) => checkSnapshot(join(dir, SNAPSHOT_FILE)),
  };
  return { id, title, store, raftdeck, etcdctl: [etcdctl] };
}

function checkMarkedKeys(stdout: string): void {
  const marked = pairsOf(MANY_KEYS).filter(([, value]) => value.endsWith(MARK));
  checkSame(
    parseJsonLines<{ key: string }>(stdout).map(({ key }) => key),
    marked.map(([key]) => key),
  );
}

function replay(...command: string[]): Step {
  return {
    args: [...command, '--prefix', SMALL_KEYS.prefix, '--rev', '1'],
    lastText: `${pairOf(SMALL_KEYS, SMALL_KEYS.count - 1).join('\n')}\n`,
    check: (stdout) => checkSame(parseEvents(stdout), pairsOf(SMALL_KEYS)),
  };
}

async function clearTarget({ etcd }: Workspace): Promise<void> {
  await etcd.deleteRange(rangeOf(TARGET_KEYS));
}

async function checkTarget(_: string, { etcd }: Workspace): Promise<void> {
  checkSame(await readStored(etcd, TARGET_KEYS), pairsOf(TARGET_KEYS));
}

export const JOBS: readonly Job[] = [
  exportJob('export-values', 'export six values of 900 kB', 'small', SIX_VALUES),
  exportJob('export-30k', 'export 30,000 keys', 'small', SMALL_KEYS),
  backupJob('backup-small', 'back up those keys and values', 'small'),
  {
    id: 'watch',
    title: 'replay 30,000 events',
    store: 'small',
    raftdeck: replay('keys', 'watch'),
    etcdctl: [replay('watch')],
  },
  exportJob('export-100k', 'export 100,000 keys', 'many', MANY_KEYS),
  {
    id: 'search',
    title: 'search 100,000 values',
    store: 'many',
    raftdeck: {
      args: ['keys', 'search', MARK, MANY_KEYS.prefix, '--values', '--json'],
      check: checkMarkedKeys,
    },
    etcdctl: [etcdctlGet(MANY_KEYS)],
  },
  {
    id: 'compare',
    title: 'compare two prefixes of 100,000 keys',
    store: 'many',
    raftdeck: {
      args: ['keys', 'diff', MANY_KEYS.prefix, '--to', UNMARKED_KEYS.prefix, '--json'],
      exitCode: 1,
      check: checkMarkedKeys,
    },
    etcdctl: [etcdctlGet(MANY_KEYS), etcdctlGet(UNMARKED_KEYS)],
  },
  exportJob('export-100mb', 'export 100 MB in 10,000 keys', 'large', LARGE_KEYS),
  backupJob('backup-100mb', 'back up those 100 MB', 'large'),
  {
    id: 'import',
    title: 'import 10,000 keys',
    store: 'writable',
    async prepare(workspace) {
      const lines = pairsOf(TARGET_KEYS).map(([key, value]) => JSON.stringify({ key, value }));
      writeFileSync(join(workspace.dir, IMPORT_FILE), `${lines.join('\n')}\n`);
      await clearTarget(workspace);
    },
    raftdeck: { args: ['keys', 'import', IMPORT_FILE], check: checkTarget },
    etcdctl: [],
  },
  {
    id: 'copy',
    title: 'copy 10,000 keys',
    store: 'writable',
    prepare: clearTarget,
    raftdeck: {
      args: ['keys', 'copy', '--prefix', SOURCE_KEYS.prefix, '--to', TARGET_KEYS.prefix],
      check: checkTarget,
    },
    etcdctl: [],
  },
  {
    id: 'delete',
    title: 'delete 10,000 keys',
    store: 'writable',
    prepare: ({ etcd }) => putKeys(etcd, TARGET_KEYS),
    raftdeck: {
      args: ['keys', 'delete', '--prefix', TARGET_KEYS.prefix, '--yes'],
      check: async (_, { etcd }) => checkSame(await readStored(etcd, TARGET_KEYS), []),
    },
    etcdctl: [
      {
        args: ['del', TARGET_KEYS.prefix, '--prefix', '--prev-kv', '-w', 'json'],
        check: (stdout) => checkSame(parseEtcdctlJson(stdout), pairsOf(TARGET_KEYS)),
      },
    ],
  },
  {
    id: 'leases',
    title: 'list 1,000 leases with their keys',
    store: 'leases',
    raftdeck: {
      args: ['leases', '--json'],
      check(stdout) {
        const leases = parseJsonLines<{ keys: { key: string }[] }>(stdout);
        checkSame(
          leases.flatMap(({ keys }) => keys.map(({ key }) => key)).sort(),
          pairsOf(LEASED_KEYS).map(([key]) => key),
        );
      },
    },
    // `etcdctl lease list` prints only IDs, and each lease's keys need another command.
    etcdctl: [],
  },
];
