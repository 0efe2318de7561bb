import { levelOf, type QuotaLevel, WARN_SHARE } from '#common/storage/quota-warning.ts';
import type { StorageMember, StorageView } from '#contract/storage/view.ts';

const MIB = 1024 * 1024;

export interface Gauge {
  name: string;
  memberId: string;
  role: StorageMember['role'];
  sizeBytes: number;
  inUseBytes: number;
  /** The space that defragmentation would reclaim. */
  freeBytes: number;
  /** The member's own quota; null if it is unknown. */
  quotaBytes: number | null;
  /** The size as a fraction of that quota. */
  fullness: number | null;
  /** Fractions of the bar's length: first the space in use, then the free pages. */
  inUseShare: number;
  freeShare: number;
  /** The position of the quota on the bar. */
  limitShare: number | null;
  level: QuotaLevel;
}

export function alarmsOf(view: StorageView, type: 'NOSPACE' | 'CORRUPT'): StorageView['alarms'] {
  return view.alarms.filter((alarm) => alarm.type === type);
}

/** Returns the size of the largest member, or 0 if none reports its size. */
export function largestBytes({ members }: StorageView): number {
  return Math.max(0, ...members.map(({ dbSizeBytes }) => dbSizeBytes));
}

/** Returns whether every responding member is known to be well below its quota. */
export function hasFreeSpace({ members }: StorageView): boolean {
  return members.length > 0 && members.every((member) => (fullnessOf(member) ?? 1) < WARN_SHARE);
}

/** Returns twice the quota in whole MiB, or twice the database's size if that exceeds the quota. */
export function suggestedQuotaBytes(quotaBytes: number, sizeBytes: number): number {
  return MIB * Math.ceil((2 * Math.max(quotaBytes, sizeBytes)) / MIB);
}

/** Returns a member's size as a fraction of its quota; null if the quota is unknown. */
function fullnessOf({ dbSizeBytes, quotaBytes }: StorageMember): number | null {
  return quotaBytes === null ? null : dbSizeBytes / quotaBytes;
}

/** Returns whether the members report different quotas, or only some report one. */
export function hasMixedQuotas({ members }: StorageView): boolean {
  return new Set(members.map(({ quotaBytes }) => quotaBytes)).size > 1;
}

/** Measures each member against its own quota, or against the largest member if its quota is unknown. */
export function gauges(view: StorageView): Gauge[] {
  const largest = Math.max(1, largestBytes(view));
  // A database can slightly exceed its quota, because only the write that crosses it raises the alarm.
  const overshoot = Math.max(1, ...view.members.map((member) => fullnessOf(member) ?? 0));
  return view.members.map((member) => {
    const { quotaBytes } = member;
    const fullness = fullnessOf(member);
    const scale =
      quotaBytes === null ? Math.max(largest, view.quotaBytes ?? 0) : quotaBytes * overshoot;
    // The two sizes are read separately, so the size in use can briefly exceed the file size.
    const inUseBytes = Math.min(member.dbSizeInUseBytes, member.dbSizeBytes);
    const freeBytes = member.dbSizeBytes - inUseBytes;
    return {
      name: member.name,
      memberId: member.memberId,
      role: member.role,
      sizeBytes: member.dbSizeBytes,
      inUseBytes,
      freeBytes,
      quotaBytes,
      fullness,
      inUseShare: inUseBytes / scale,
      freeShare: freeBytes / scale,
      limitShare: quotaBytes === null ? null : 1 / overshoot,
      level: levelOf(fullness ?? 0),
    };
  });
}

/** Returns the free disk space that defragmentation needs, because it writes a new file before deleting the old one. */
export function copyBytes(view: StorageView): number {
  return Math.max(0, ...view.members.map((member) => member.dbSizeInUseBytes));
}

/** Returns the member closest to its quota, which will raise the alarm first. Without quotas, returns the largest. */
export function fullest(list: readonly Gauge[]): Gauge | null {
  const fullestFirst = (a: Gauge, b: Gauge) =>
    (b.fullness ?? -1) - (a.fullness ?? -1) || b.sizeBytes - a.sizeBytes;
  return list.toSorted(fullestFirst)[0] ?? null;
}

/** During a CORRUPT alarm it stays active, because some etcd versions would then accept writes. */
export function canDisarmNoSpace(view: StorageView): boolean {
  return hasFreeSpace(view) && alarmsOf(view, 'CORRUPT').length === 0;
}
