/** Storage states for tests. */
import type { BackupContents } from '#contract/backups/backups.ts';
import type { NodeRole } from '#contract/overview/overview.ts';
import type { UsageEntry, UsageReport, UsageScan } from '#contract/storage/usage.ts';
import type { StorageMember, StorageView } from '#contract/storage/view.ts';
import { utf8Encode } from '#lib/bytes.ts';

export function member(
  name: string,
  dbSizeBytes: number,
  dbSizeInUseBytes = dbSizeBytes,
  quotaBytes: number | null = 100,
  role: NodeRole = 'follower',
): StorageMember {
  return { name, memberId: `id-${name}`, role, dbSizeBytes, dbSizeInUseBytes, quotaBytes };
}

export function view(change: Partial<StorageView> = {}): StorageView {
  return {
    members: [member('a', 100)],
    quotaBytes: 100,
    revision: 50,
    compactRevision: 0,
    keyCount: null,
    autoCompaction: null,
    alarms: [],
    samples: [],
    forecast: { kind: 'notGrowing', overMs: 60_000 },
    unreachable: [],
    atMs: 0,
    ...change,
  };
}

export const NOSPACE = { memberId: 'id-a', name: 'a', type: 'NOSPACE' } as const;

export function entry(
  key: string,
  currentBytes: number,
  historyBytes = 0,
  parts: UsageEntry[] = [],
) {
  const counts = { keys: 1, versions: 2, writes: 0, observedWrites: 0, currentBytes, historyBytes };
  return { ...counts, key: utf8Encode(key), isFolder: key.endsWith('/'), isDeleted: false, parts };
}

export function scanOf(currentBytes: number, historyBytes: number, freeBytes = 0): UsageScan {
  const sizes = { currentBytes, historyBytes, overheadBytes: 0, freeBytes };
  const totalBytes = currentBytes + historyBytes + freeBytes;
  return {
    prefix: new Uint8Array(),
    revision: 50,
    compactRevision: 0,
    atMs: 0,
    observedMs: null,
    totals: entry('', currentBytes, historyBytes),
    file: { ...sizes, member: 'a', totalBytes, isStale: false },
    maxErrorBytes: 0,
    maxKeyBytes: currentBytes,
  };
}

export const REPORT: UsageReport = {
  scan: scanOf(410, 590),
  prefix: utf8Encode('/r/'),
  totals: entry('', 410, 590),
  children: [
    entry('/r/a/', 110, 590, [entry('/r/a/x/', 10, 590), entry('/r/a/y/', 100)]),
    entry('/r/b/', 299, 0, [entry('/r/b/1', 100)]),
    entry('/r/c', 1),
  ],
  others: entry('', 0),
  topKeys: [entry('/r/a/x/hot', 10, 590), entry('/r/b/1', 100)],
};

export const BACKUP: BackupContents = {
  revision: 2,
  keys: 1,
  etcdVersion: '3.7',
  members: [{ name: 'm0', peerUrls: ['http://127.0.0.1:2380'], isLearner: false }],
  alarms: [],
  hasChecksum: true,
  modifiedMs: 0,
  likelyClusterId: 'ff',
};
