/**
 * Recognizes the data folder that `etcdutl snapshot restore` writes: a database in member/snap/db, and a log that only
 * adds the members.
 */
import { closeSync, existsSync, openSync, readdirSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { BinaryReader, WireType } from '@bufbuild/protobuf/wire';
import type { Member } from '#proto/etcd/rpc.ts';

/** The name that etcd's `member` folder gets when a node takes the data folder over. */
export const RESTORED_MEMBER = 'restored-member';

const FIRST_SEGMENT = '0000000000000000-0000000000000000.wal';
/** A restored log has about 150 bytes for each member, followed by zeros. */
const LOG_BYTES = 64 * 1024;
const FRAME_HEADER_BYTES = 8;
/** The values of walpb.Record.type and raftpb.Entry.Type. */
const METADATA_RECORD = 1n;
const ENTRY_RECORD = 2n;
const CONF_CHANGE_ENTRY = 1n;

export interface RestoredCluster {
  identity: { memberId: bigint; clusterId: bigint };
  members: Member[];
}

/** Returns the default data folder. It is etcd's default if a snapshot was restored there, as in etcd's recovery guide. */
export function defaultDataDir(name: string): string {
  const [ours, etcds] = [`${name}.raftdeck`, `${name}.etcd`];
  return !existsSync(ours) && isRestored(etcds) ? etcds : ours;
}

function isRestored(dir: string): boolean {
  const wasTakenOver = [RESTORED_MEMBER, 'raftdeck-node.json'].some((name) =>
    existsSync(join(dir, name)),
  );
  return wasTakenOver || restoredCluster(join(dir, 'member')) !== undefined;
}

/**
 * Returns the cluster in a `member` folder on which etcd has never run, or undefined for any other folder. Once etcd has
 * run, its log may hold acknowledged writes that the database lacks.
 */
export function restoredCluster(memberDir: string): RestoredCluster | undefined {
  try {
    const walDir = join(memberDir, 'wal');
    if (readdirSync(walDir).filter((name) => name.endsWith('.wal')).length !== 1) return undefined;
    return clusterIn(readStart(join(walDir, FIRST_SEGMENT)));
  } catch {
    // The log is missing or damaged, or is longer than a restored one.
    return undefined;
  }
}

function readStart(path: string): Buffer {
  const file = openSync(path, 'r');
  try {
    const bytes = Buffer.alloc(LOG_BYTES);
    readSync(file, bytes);
    return bytes;
  } finally {
    closeSync(file);
  }
}

/** Each frame is a little-endian length, a walpb.Record and padding to eight bytes. A length of 0 ends the log. */
function clusterIn(log: Buffer): RestoredCluster | undefined {
  const identity = { memberId: 0n, clusterId: 0n };
  const members: Member[] = [];
  let at = 0;
  for (let length = log.readUInt32LE(at); length > 0; length = log.readUInt32LE(at)) {
    const start = at + FRAME_HEADER_BYTES;
    at = start + Math.ceil(length / 8) * 8;
    const record = fieldsOf(log.subarray(start, start + length));
    const type = record.numbers.get(1);
    if (type !== ENTRY_RECORD && type !== METADATA_RECORD) continue;
    const { numbers, bytes } = fieldsOf(record.bytes);
    if (type === METADATA_RECORD) {
      identity.memberId = numbers.get(1) ?? 0n;
      identity.clusterId = numbers.get(2) ?? 0n;
    } else if (numbers.get(1) === CONF_CHANGE_ENTRY) {
      members.push(addedMember(bytes));
    } else {
      return undefined;
    }
  }
  return members.some(({ ID }) => ID === identity.memberId) ? { identity, members } : undefined;
}

/** Decodes a raftpb.ConfChange. The log is the only source of members: etcd 3.4 leaves the old ones in the database. */
function addedMember(change: Uint8Array): Member {
  const { numbers, bytes } = fieldsOf(change);
  const { name = '', peerURLs = [] } = JSON.parse(Buffer.from(bytes).toString()) as Partial<Member>;
  return { ID: numbers.get(3) ?? 0n, name, peerURLs, clientURLs: [], isLearner: false };
}

/** Decodes a message that has only varints and at most one field of bytes. */
function fieldsOf(message: Uint8Array): { numbers: Map<number, bigint>; bytes: Uint8Array } {
  const reader = new BinaryReader(message);
  const numbers = new Map<number, bigint>();
  let bytes: Uint8Array = new Uint8Array();
  while (reader.pos < reader.len) {
    const [field, type] = reader.tag();
    if (type === WireType.Varint) numbers.set(field, BigInt(reader.uint64()));
    else bytes = reader.bytes();
  }
  return { numbers, bytes };
}
