/** Describes the end of the in-memory log. This runs only on request, so that a write costs nothing more. */
import type { RequestOp } from '#proto/etcd/rpc.ts';
import {
  EntryAction,
  type LogEntry,
  type LogTail,
  type TermStart,
} from '#proto/raftdeck/inspect.ts';
import { InternalRequest } from '#proto/raftdeck/internal.ts';
import { type Entry, EntryType } from '#proto/raftdeck/raft.ts';
import type { InternalRequestBody } from '../../apply/types.ts';
import type { LogReader } from '../../raft/log.ts';

export const MAX_ENTRIES = 256;
export const MAX_TERMS = 256;
export const MAX_KEY_BYTES = 512;
/** A request stops decoding after this many bytes, so that large entries cannot delay a heartbeat. */
export const MAX_DECODED_BYTES = 4 * 1024 * 1024;
const NO_KEY: Buffer = Buffer.alloc(0);

type KeylessRequest = Exclude<InternalRequestBody['$case'], 'put' | 'deleteRange' | 'txn'>;

const ACTIONS: Readonly<Record<KeylessRequest, EntryAction>> = {
  compaction: EntryAction.COMPACT_HISTORY,
  leaseGrant: EntryAction.GRANT_LEASE,
  leaseRevoke: EntryAction.REVOKE_LEASE,
  leaseCheckpoint: EntryAction.CHECKPOINT_LEASES,
  alarm: EntryAction.CHANGE_ALARM,
  publish: EntryAction.PUBLISH_MEMBER,
  clusterVersion: EntryAction.SET_VERSION,
  memberUpdate: EntryAction.CHANGE_MEMBERS,
  login: EntryAction.LOG_IN,
  authEnable: EntryAction.CHANGE_ACCESS,
  authDisable: EntryAction.CHANGE_ACCESS,
  userAdd: EntryAction.CHANGE_ACCESS,
  userDelete: EntryAction.CHANGE_ACCESS,
  userChangePassword: EntryAction.CHANGE_ACCESS,
  userGrantRole: EntryAction.CHANGE_ACCESS,
  userRevokeRole: EntryAction.CHANGE_ACCESS,
  roleAdd: EntryAction.CHANGE_ACCESS,
  roleDelete: EntryAction.CHANGE_ACCESS,
  roleGrantPermission: EntryAction.CHANGE_ACCESS,
  roleRevokePermission: EntryAction.CHANGE_ACCESS,
};

/** Each entry is decoded once, however often it is requested. */
const described = new WeakMap<Entry, LogEntry>();

export function tailOf(log: LogReader, count: number, showsKeys: boolean): Omit<LogTail, 'events'> {
  const entries: LogEntry[] = [];
  let decodedBytes = 0;
  while (entries.length < Math.min(count, MAX_ENTRIES) && decodedBytes < MAX_DECODED_BYTES) {
    const entry = log.entry(log.lastIndex - entries.length);
    if (entry === undefined) break;
    let description = described.get(entry);
    if (description === undefined) {
      description = describe(entry);
      described.set(entry, description);
      decodedBytes += entry.data.length;
    }
    entries.push(showsKeys ? description : { ...description, key: NO_KEY, isKeyCut: false });
  }
  const { lastIndex, commit } = log;
  return { terms: termsOf(log), lastIndex, commit, entries: entries.reverse() };
}

/** Finds the start of each term by binary search, which works because terms never decrease. */
function termsOf(log: LogReader): TermStart[] {
  const terms: TermStart[] = [];
  let end = log.lastIndex;
  while (end >= log.firstIndex && terms.length < MAX_TERMS) {
    const term = log.term(end) ?? 0;
    let start = log.firstIndex;
    while (start < end) {
      const middle = Math.floor((start + end) / 2);
      if (log.term(middle) === term) end = middle;
      else start = middle + 1;
    }
    terms.push({ index: start, term });
    end = start - 1;
  }
  return terms.reverse();
}

function describe(entry: Entry): LogEntry {
  const { action, key = NO_KEY } = effectOf(entry);
  return {
    index: entry.index,
    term: entry.term,
    action,
    key: Buffer.from(key.subarray(0, MAX_KEY_BYTES)),
    isKeyCut: key.length > MAX_KEY_BYTES,
  };
}

function effectOf({ type, data }: Entry): { action: EntryAction; key?: Buffer | undefined } {
  if (type === EntryType.CONF_CHANGE) return { action: EntryAction.CHANGE_MEMBERS };
  if (data.length === 0) return { action: EntryAction.START_TERM };
  const { request } = InternalRequest.decode(data);
  // The entry comes from a newer release.
  if (request === undefined) return { action: EntryAction.OTHER };
  switch (request.$case) {
    case 'put':
      return { action: EntryAction.PUT, key: request.value.key };
    case 'deleteRange': {
      const { key, rangeEnd } = request.value;
      return { action: rangeEnd.length > 0 ? EntryAction.DELETE_RANGE : EntryAction.DELETE, key };
    }
    case 'txn':
      return { action: EntryAction.TRANSACTION, key: firstWrittenKey(request.value) };
    default:
      return { action: ACTIONS[request.$case] };
  }
}

function firstWrittenKey(txn: { success: RequestOp[]; failure: RequestOp[] }): Buffer | undefined {
  for (const { request } of [...txn.success, ...txn.failure]) {
    if (request === undefined || request.$case === 'requestRange') continue;
    const key = request.$case === 'requestTxn' ? firstWrittenKey(request.value) : request.value.key;
    if (key !== undefined) return key;
  }
  return undefined;
}
