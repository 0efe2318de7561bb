/* Restores the state from an etcd database. README.md lists its buckets. */
import { CodedError } from '#base/errors.ts';
import { KeyValue } from '#proto/etcd/kv.ts';
import {
  type AccessMeta,
  decodeRole,
  decodeUser,
  encodeAccess,
  encodeRole,
  encodeUser,
  META_ACCESS,
  roleKey,
  userKey,
} from '../storage/schema/access.ts';
import { CURRENT_BYTES, type VersionNumbers, writeVersion } from '../storage/schema/current.ts';
import { historyKey, isSignpost } from '../storage/schema/history.ts';
import {
  encodeApplied,
  encodeCompaction,
  META_APPLIED,
  META_COMPACTION,
} from '../storage/schema/meta.ts';
import { idKey, readU64, U64_BYTES } from '../storage/schema/numbers.ts';
import { encodeDelete, encodePut, revisionKey } from '../storage/schema/revisions.ts';
import { decodeLease, encodeLease, leaseKeyKey, PRESENT } from '../storage/schema/small-tables.ts';
import type { StateStore } from '../storage/types.ts';
import { boltInvalid } from './errors.ts';
import { ETCD_REVISION_BYTES } from './etcd-rows.ts';
import {
  AUTH_BUCKET,
  AUTH_ENABLED,
  AUTH_REVISION,
  META_BUCKET,
  ROLES_BUCKET,
  USERS_BUCKET,
} from './etcd-schema.ts';
import { BoltFile } from './reader.ts';

/** The number of rows after which the store may flush. */
const ROWS_PER_BATCH = 2_000;

export interface Restored {
  revision: number;
  keys: number;
  leases: number;
}

/** The newest version read so far, by key as latin1. */
type Newest = Map<string, VersionNumbers>;

/**
 * Fills an empty state from a snapshot (etcd's or ours), or from a database file copied from a data directory. As with
 * `etcdctl snapshot restore`, this restores keys, history, revisions and leases, but not members, alarms or the log.
 * Users and roles are restored too, so protected keys stay protected. Throws BoltInvalid, BoltNoBucket, or
 * RestoreCutShort if an earlier attempt was interrupted, unless that attempt is known to have read the same file: its rows
 * are then overwritten.
 */
export async function restoreState(
  store: StateStore,
  path: string,
  { isSameFile = false } = {},
): Promise<Restored> {
  if (!isSameFile) for (const _ of store.keys('revisions', {})) throw cutShort();
  // Earlier releases wrote these rows as they went, so an interrupted attempt may have left keys that were deleted later.
  for (const key of [...store.keys('current', {})]) store.delete('current', key);
  const file = await BoltFile.open(path);
  try {
    if (file.hasDigest) await file.checkDigest();
    const compaction = await readCompaction(file);
    const newest: Newest = new Map();
    const last = await restoreKeys(store, file, newest);
    const revision = Math.max(last, compaction.scheduled, 1);
    await restoreCurrent(store, newest);
    let leases = 0;
    for await (const { value } of file.rows('lease')) {
      const lease = decodeLease(value);
      store.put('leases', idKey(lease.id), encodeLease(lease));
      leases++;
    }
    if (compaction.scheduled > 0) {
      const row = { ...compaction, running: 0, cursorMain: 0, cursorSub: 0 };
      store.put('meta', META_COMPACTION, encodeCompaction(row));
    }
    await restoreAccess(store, file);
    // Written last, because this row marks the restore as complete.
    const applied = { index: 0, term: 0, revision, keyCount: newest.size };
    store.put('meta', META_APPLIED, encodeApplied(applied));
    store.endBatch();
    await store.flush();
    return { revision, keys: newest.size, leases };
  } finally {
    await file.close();
  }
}

function cutShort(): CodedError {
  return new CodedError('RestoreCutShort', 'an earlier restore into this folder was interrupted', {
    hint: 'Remove the data folder and start again.',
  });
}

/** Restores in revision order, so that each version can refer to the one that it replaced. */
async function restoreKeys(store: StateStore, file: BoltFile, newest: Newest): Promise<number> {
  let last = 0;
  let rows = 0;
  for await (const { key: at, value } of file.rows('key')) {
    const isTombstone = at.length === ETCD_REVISION_BYTES + 1;
    if (!isTombstone && at.length !== ETCD_REVISION_BYTES) {
      throw boltInvalid(file.path, `a revision of ${at.length} bytes`);
    }
    const main = readU64(at, 0);
    const sub = readU64(at, U64_BYTES + 1);
    last = main;
    // `etcdutl snapshot restore --bump-revision` raises the revision with a row that has no key.
    if (value.length === 0) continue;
    const kv = KeyValue.decode(value);
    const name = kv.key.toString('latin1');
    const before = newest.get(name);
    const [prevMain, prevSub] = [before?.modRevision ?? 0, before?.sub ?? 0];
    if (isTombstone) {
      store.put('revisions', revisionKey(main, sub), encodeDelete(kv.key, prevMain, prevSub));
      store.put('history', historyKey(kv.key, main, sub), PRESENT);
      newest.delete(name);
    } else {
      const { createRevision, version, lease } = kv;
      const numbers = { createRevision, modRevision: main, sub, version, lease };
      const event = encodePut(kv.key, kv.value, numbers, prevMain, prevSub);
      store.put('revisions', revisionKey(main, sub), event);
      if (isSignpost(version, kv.value.length)) {
        store.put('history', historyKey(kv.key, main, sub), PRESENT);
      }
      newest.set(name, numbers);
    }
    if (++rows % ROWS_PER_BATCH > 0) continue;
    store.endBatch();
    await store.pressure;
  }
  return last;
}

/** Writes each key once and in key order, so that LMDB appends full pages instead of rewriting them for every flush. */
async function restoreCurrent(store: StateStore, newest: Newest): Promise<void> {
  const noValue = Buffer.alloc(0);
  for (const [i, name] of [...newest.keys()].sort().entries()) {
    const numbers = newest.get(name) as VersionNumbers;
    const key = Buffer.from(name, 'latin1');
    const row = Buffer.allocUnsafe(CURRENT_BYTES);
    writeVersion(row, 0, numbers, noValue);
    store.put('current', key, row);
    if (numbers.lease !== 0n) store.put('leaseKeys', leaseKeyKey(numbers.lease, key), PRESENT);
    if (i % ROWS_PER_BATCH > 0) continue;
    store.endBatch();
    await store.pressure;
  }
}

/** Restores users and roles. */
async function restoreAccess(store: StateStore, file: BoltFile): Promise<void> {
  let access: AccessMeta | undefined;
  for await (const { key, value } of file.rows(AUTH_BUCKET)) {
    access ??= { enabled: false, revision: 1 };
    if (key.toString() === AUTH_ENABLED) access.enabled = value[0] === 1;
    if (key.toString() === AUTH_REVISION) access.revision = readU64(value, 0);
  }
  for await (const { key, value } of file.rows(USERS_BUCKET)) {
    store.put('meta', userKey(key), encodeUser(decodeUser(value)));
  }
  for await (const { key, value } of file.rows(ROLES_BUCKET)) {
    store.put('meta', roleKey(key), encodeRole(decodeRole(value)));
  }
  // etcd writes these rows at its first start, even without users.
  if (access === undefined || (!access.enabled && access.revision <= 1)) return;
  store.put('meta', META_ACCESS, encodeAccess(access));
}

/** Returns the scheduled and finished compact revisions, which are 0 if there was no compaction. */
export async function readCompaction(
  file: BoltFile,
): Promise<{ scheduled: number; finished: number }> {
  const found = new Map<string, number>();
  for await (const { key, value } of file.rows(META_BUCKET)) {
    if (value.length === ETCD_REVISION_BYTES) found.set(key.toString(), readU64(value, 0));
  }
  const finished = found.get('finishedCompactRev') ?? 0;
  return { scheduled: Math.max(found.get('scheduledCompactRev') ?? 0, finished), finished };
}
