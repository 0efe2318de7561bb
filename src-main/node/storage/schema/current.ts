/*
 * Table `current`: user key -> the metadata of its latest version. See README.md for the layout and a worked example.
 * The value is stored only in `revisions`, where a put's row ends with a "version": the same metadata followed by the
 * value. The metadata readers accept either.
 */
import type { KeyValue } from '#proto/etcd/kv.ts';
import { readU64, writeU64 } from './numbers.ts';

const CREATE = 0;
const MOD = 8;
const SUB = 16;
const VERSION = 20;
const LEASE = 28;
/** The length of a row, and the offset of the value in a version. */
export const CURRENT_BYTES = 36;

const EMPTY: Buffer = Buffer.alloc(0);

/** The metadata of one version of a key. */
export interface VersionNumbers {
  createRevision: number;
  modRevision: number;
  /** Position of the change within its main revision. */
  sub: number;
  /** The number of changes since the key was created, including this one. */
  version: number;
  /** 0n means no lease. */
  lease: bigint;
}

/** Writes a version into `target` at offset `at`. The buffer must be large enough. */
export function writeVersion(
  target: Buffer,
  at: number,
  numbers: VersionNumbers,
  value: Uint8Array,
): void {
  writeU64(target, numbers.createRevision, at + CREATE);
  writeU64(target, numbers.modRevision, at + MOD);
  target.writeUInt32BE(numbers.sub, at + SUB);
  writeU64(target, numbers.version, at + VERSION);
  if (numbers.lease === 0n) target.fill(0, at + LEASE, at + LEASE + 8);
  else target.writeBigInt64BE(numbers.lease, at + LEASE);
  target.set(value, at + CURRENT_BYTES);
}

export function currentCreate(row: Buffer): number {
  return readU64(row, CREATE);
}

export function currentMod(row: Buffer): number {
  return readU64(row, MOD);
}

export function currentSub(row: Buffer): number {
  return row.readUInt32BE(SUB);
}

/** Copies the version's key in `revisions`. The mod revision and sub-revision have the same layout in both. */
export function copyRevisionKey(row: Buffer, target: Buffer): void {
  for (let at = MOD; at < VERSION; at++) target[at - MOD] = row[at] as number;
}

export function currentVersion(row: Buffer): number {
  return readU64(row, VERSION);
}

export function currentLease(row: Buffer): bigint {
  if (row.readUInt32BE(LEASE) === 0 && row.readUInt32BE(LEASE + 4) === 0) return 0n;
  return row.readBigInt64BE(LEASE);
}

/** Returns the lease as two 32-bit halves, avoiding a BigInt. */
export function currentLeaseHalves(row: Buffer): { high: number; low: number } {
  return { high: row.readUInt32BE(LEASE), low: row.readUInt32BE(LEASE + 4) };
}

/** Returns a row with the same numbers and no lease. It is `row` itself if that has none. */
export function withoutLease(row: Buffer): Buffer {
  if (currentLease(row) === 0n) return row;
  const copy = Buffer.alloc(CURRENT_BYTES);
  row.copy(copy, 0, 0, LEASE);
  return copy;
}

export function numbersOf(row: Buffer): VersionNumbers {
  return {
    createRevision: currentCreate(row),
    modRevision: currentMod(row),
    sub: currentSub(row),
    version: currentVersion(row),
    lease: currentLease(row),
  };
}

/** Returns a view of the `current` row at the start of a version. */
export function currentOf(version: Buffer): Buffer {
  return version.subarray(0, CURRENT_BYTES);
}

/** A view of the version, not a copy. */
export function versionValue(version: Buffer): Buffer {
  return version.subarray(CURRENT_BYTES);
}

export function keyValueOf(key: Buffer, version: Buffer): KeyValue {
  return { ...keyNumbersOf(key, version), value: versionValue(version) };
}

/** Like `keyValueOf` without the value, so the `current` row is sufficient. */
export function keyNumbersOf(key: Buffer, row: Buffer): KeyValue {
  return {
    key,
    createRevision: currentCreate(row),
    modRevision: currentMod(row),
    version: currentVersion(row),
    value: EMPTY,
    lease: currentLease(row),
  };
}
