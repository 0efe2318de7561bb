import { DANGER_SHARE, WARN_SHARE } from '../../../src-main/contract/storage/quota-warning.ts';
import type { StorageMember, StorageView } from '../../../src-main/contract/storage/view.ts';

export type Level = 'normal' | 'warn' | 'danger';

export interface Gauge {
  name: string;
  memberId: string;
  role: StorageMember['role'];
  sizeBytes: number;
  inUseBytes: number;
  /** The space that defragmentation would reclaim. */
  freeBytes: number;
  /** Fractions of the bar's length: first the space in use, then the free pages. */
  inUseShare: number;
  freeShare: number;
  level: Level;
}

export function levelOf(share: number): Level {
  if (share >= DANGER_SHARE) return 'danger';
  return share >= WARN_SHARE ? 'warn' : 'normal';
}

/**
 * Returns the size that a full bar represents: the quota, or the largest member if the quota is unknown or exceeded. A
 * database can slightly exceed its quota, because only the write that crosses it raises the alarm.
 */
export function scaleBytes(view: StorageView): number {
  const largest = Math.max(1, ...view.members.map((member) => member.dbSizeBytes));
  return view.quotaBytes === null ? largest : Math.max(view.quotaBytes, largest);
}

export function gauges(view: StorageView): Gauge[] {
  const scale = scaleBytes(view);
  return view.members.map((member) => {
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
      inUseShare: inUseBytes / scale,
      freeShare: freeBytes / scale,
      level: view.quotaBytes === null ? 'normal' : levelOf(member.dbSizeBytes / view.quotaBytes),
    };
  });
}

/** Returns the free disk space that defragmentation needs, because it writes a new file before deleting the old one. */
export function copyBytes(view: StorageView): number {
  return Math.max(0, ...view.members.map((member) => member.dbSizeInUseBytes));
}

/** Returns the member closest to its quota, which will raise the alarm first. */
export function fullest(list: readonly Gauge[]): Gauge | null {
  return list.reduce<Gauge | null>(
    (most, gauge) => (most === null || gauge.sizeBytes > most.sizeBytes ? gauge : most),
    null,
  );
}
