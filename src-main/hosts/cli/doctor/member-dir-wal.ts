/**
 * Reads etcd's WAL as etcd's decoder does, one segment file at a time.
 *
 * A segment is a sequence of frames: eight bytes of length, a record, and padding. A length of 0 ends the segment, whose
 * rest is preallocated. A record has a type (1), a CRC-32C (2) of all data so far, and data (3). Each segment begins with
 * the CRC of the previous one, the member's identity and, except for the first, the hard state.
 */
import { crc32c } from '#base/crc32c.ts';
import { bytesIn, isIntact, readFields, type WireMessage } from '#base/protobuf-fields.ts';
import {
  decodeIdentity,
  decodeMemberChange,
  decodeSnapshotRecord,
  findClusterVersion,
  fingerprintRequest,
  type Identity,
  isV3Publication,
  type MemberChange,
  numberIn,
  type RaftSnapshot,
} from './member-dir-records.ts';

export const SEGMENT_NAME = /^([0-9a-f]{16})-([0-9a-f]{16})\.wal$/;
export const FRAME_BYTES = 8;
export const RECORD = { metadata: 1, entry: 2, state: 3, crc: 4, snapshot: 5 } as const;

const ENTRY = { normal: 0, memberChange: 1 } as const;
const SECTOR_BYTES = 512;
const ZEROS = Buffer.alloc(64 * 1024);
/** etcd 3.4 rejects a frame of this size, where later releases see a torn write. */
const MAX_OLD_FRAME_BYTES = 10 * 1024 * 1024;

export interface Segment {
  name: string;
  sequence: number;
  /** The index in the file's name. etcd begins to read at the last segment whose index is not above its snapshot's. */
  firstIndex: number;
  identity: Identity | null;
  /** The ranges of consecutive entries, in the order of writing. A range replaces the entries from its first index on. */
  runs: { first: number; last: number }[];
  /** A record passed its CRC, which does not cover its type, but is not what the type says. */
  hasStrayRecord: boolean;
}

/**
 * Describes the first record that cannot be read.
 * - torn: the file ends in it, or one of its sectors is zero. etcd repairs that in the last segment.
 * - overrun: its data is longer than its frame, which the decoder before etcd 3.7 reports like a torn write.
 * - malformed: it is not a protobuf message for another reason.
 * - mismatch: its CRC is wrong.
 */
export interface WalDamage {
  kind: 'torn' | 'overrun' | 'malformed' | 'mismatch';
  segment: string;
  offset: number;
  isOversized: boolean;
}

/** Everything up to the first damage. Call `add` for each segment, in the order of their names. */
export class Wal {
  readonly segments: Segment[] = [];
  readonly snapshots: RaftSnapshot[] = [];
  /** The `fingerprintPut` of every put in any entry, whether it was performed or not. */
  readonly fingerprints: number[] = [];
  /** Excludes the changes whose entries were replaced. */
  readonly memberChanges: MemberChange[] = [];
  /** Is also read from the segments after a damaged one. */
  identity: Identity | null = null;
  commitIndex = 0;
  clusterVersion: string | null = null;
  /** The index of the last entry with which a member of etcd 3.6 or later published itself, or 0. */
  v3PublicationIndex = 0;
  /** The index of the first entry that is not a change of members, or null if etcd has not written one. */
  firstNormalIndex: number | null = null;
  damage: WalDamage | null = null;
  /** Records follow the point at which etcd stops reading the last segment. */
  hasRecordsAfterEnd = false;
  #crc = 0;

  add(name: string, bytes: Buffer): void {
    const [, sequence = '', index = ''] = SEGMENT_NAME.exec(name) ?? [];
    const segment: Segment = {
      name,
      sequence: Number.parseInt(sequence, 16),
      firstIndex: Number.parseInt(index, 16),
      identity: null,
      runs: [],
      hasStrayRecord: false,
    };
    this.segments.push(segment);
    if (this.damage === null) {
      this.hasRecordsAfterEnd = hasRecordAfter(bytes, this.#readRecords(segment, bytes));
    } else if (this.identity === null) {
      const alone = new Wal();
      alone.add(name, bytes);
      this.identity = alone.identity;
    }
  }

  /** Returns the offset at which reading ended. */
  #readRecords(segment: Segment, bytes: Buffer): number {
    let offset = 0;
    while (offset < bytes.length) {
      const frame = readFrame(bytes, offset);
      if (frame === null) break;
      const kind = frame.end > bytes.length ? 'torn' : this.#readRecord(segment, bytes, frame);
      if (kind !== null) {
        const isOversized = frame.end - frame.start >= MAX_OLD_FRAME_BYTES;
        this.damage = { kind, segment: segment.name, offset, isOversized };
        break;
      }
      offset = frame.end;
    }
    return offset;
  }

  #readRecord(segment: Segment, bytes: Buffer, frame: Frame): WalDamage['kind'] | null {
    const record = readFields(frame.record);
    if (!isIntact(record)) {
      if (hasZeroSector(bytes, frame)) return 'torn';
      return record.rest === null && record.fields.at(-1)?.number === 3 ? 'overrun' : 'malformed';
    }
    const [type, crc, data] = [numberIn(record, 1), numberIn(record, 2), bytesIn(record, 3)];
    if (type === RECORD.crc) {
      if (this.#crc !== 0 && this.#crc !== crc) return 'mismatch';
    } else if (crc32c(data, this.#crc) === crc) {
      if (!this.#take(segment, type, readFields(data))) segment.hasStrayRecord = true;
    } else {
      return hasZeroSector(bytes, frame) ? 'torn' : 'mismatch';
    }
    this.#crc = crc;
    return null;
  }

  /** Returns false if the data does not fit the type. */
  #take(segment: Segment, type: number, data: WireMessage): boolean {
    switch (type) {
      case RECORD.metadata:
        if (segment.identity !== null) return false;
        segment.identity = decodeIdentity(data);
        this.identity ??= segment.identity;
        return true;
      case RECORD.state:
        // A raftpb.HardState has a term (1), a vote (2) and the commit index (3).
        this.commitIndex = numberIn(data, 3);
        return numberIn(data, 1) > 0;
      case RECORD.snapshot:
        this.snapshots.push(decodeSnapshotRecord(data));
        return true;
      default:
        return type === RECORD.entry && this.#takeEntry(segment, data);
    }
  }

  /** A raftpb.Entry has a type (1), a term (2), an index (3) and data (4). */
  #takeEntry({ runs }: Segment, entry: WireMessage): boolean {
    const [type, index] = [numberIn(entry, 1), numberIn(entry, 3)];
    const run = runs.at(-1);
    if (run?.last === index - 1) run.last = index;
    else runs.push({ first: index, last: index });
    while ((this.memberChanges.at(-1)?.index ?? -1) >= index) this.memberChanges.pop();
    const data = readFields(bytesIn(entry, 4));
    if (type === ENTRY.memberChange) {
      this.memberChanges.push(decodeMemberChange(data, index));
      return true;
    }
    this.firstNormalIndex ??= index;
    if (isV3Publication(data)) this.v3PublicationIndex = index;
    this.clusterVersion = findClusterVersion(data) ?? this.clusterVersion;
    for (const fingerprint of fingerprintRequest(data)) this.fingerprints.push(fingerprint);
    return type === ENTRY.normal;
  }
}

/** `start` and `end` enclose the record and its padding. `end` may lie beyond the file. */
export interface Frame {
  start: number;
  end: number;
  record: Buffer;
}

/** Returns null at a length of 0. The length has seven bytes; if the eighth has its top bit set, it gives the padding. */
export function readFrame(bytes: Buffer, offset: number): Frame | null {
  const start = offset + FRAME_BYTES;
  if (start > bytes.length) return { start, end: start, record: ZEROS.subarray(0, 0) };
  const length = bytes.readUInt32LE(offset) + bytes.readUIntLE(offset + 4, 3) * 2 ** 32;
  const top = bytes.readUInt8(offset + 7);
  if (length === 0 && top === 0) return null;
  const padding = top & 0x80 ? top & 0x07 : 0;
  return { start, end: start + length + padding, record: bytes.subarray(start, start + length) };
}

function isZero(bytes: Buffer): boolean {
  return bytes.equals(ZEROS.subarray(0, bytes.length));
}

function hasZeroSector(bytes: Buffer, { start, end }: Frame): boolean {
  for (let at = start; at < end;) {
    const next = Math.min(end, at - (at % SECTOR_BYTES) + SECTOR_BYTES);
    if (isZero(bytes.subarray(at, next))) return true;
    at = next;
  }
  return false;
}

/** Searches by form alone, because a record's CRC depends on the lost ones before it. */
function hasRecordAfter(bytes: Buffer, offset: number): boolean {
  const first = offset - (offset % FRAME_BYTES) + FRAME_BYTES;
  for (let block = first; block < bytes.length; block += ZEROS.length) {
    const end = Math.min(block + ZEROS.length, bytes.length);
    if (isZero(bytes.subarray(block, end))) continue;
    for (let at = block; at < end; at += FRAME_BYTES) {
      // These are the tags of the type and the CRC.
      if (bytes[at + FRAME_BYTES] !== 0x08 || bytes[at + FRAME_BYTES + 2] !== 0x10) continue;
      const frame = readFrame(bytes, at);
      if (frame && frame.end <= bytes.length && isIntact(readFields(frame.record))) return true;
    }
  }
  return false;
}
