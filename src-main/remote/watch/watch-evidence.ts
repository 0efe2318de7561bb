/** Reads the evidence of a key range's history, without making the server load values that may be large. */
import { createHash } from 'node:crypto';
import { fallbackOn } from '#base/errors.ts';
import { crosses } from '#base/threshold.ts';
import type { KeyVersion, LogLead, RangeState } from '#contract/watch/watch.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import {
  MaintenanceService,
  type RangeRequest,
  RangeRequest_SortOrder,
  RangeRequest_SortTarget,
  type ResponseHeader,
  type StatusResponse,
} from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '../connection.ts';
import { RemoteError } from '../errors.ts';
import type { CallOptions } from '../fail-over.ts';
import { classifyError } from '../retry-policy.ts';

/** To find the newest key, the server sorts the range. Any watch may cause that for this many keys. */
export const MAX_SORTED_KEYS = 10_000;
/** If the server loads their values for that, they must be certain to fit into this size. */
const MAX_SORTED_BYTES = 32 * 1024 * 1024;
/** etcd's default request limit. */
const MAX_VALUE_BYTES = 1.5 * 1024 * 1024;
/** Servers without a Raft log, such as nodes on a database, report a lower term. */
const FIRST_ELECTED_TERM = 2;

export type Reader = Pick<EtcdConnection, 'range' | 'read' | 'isKine' | 'mayBe' | 'candidates'>;

export type WatchedRange = Pick<RangeRequest, 'key' | 'rangeEnd'>;

export interface WitnessQuery {
  /** A key of the range, whose version is read too. */
  witness?: Uint8Array | undefined;
  /** The revision that deleted this key, which must therefore have existed just before. */
  deletedAt?: number | undefined;
}

interface StateQuery extends WitnessQuery {
  revision: number;
  signal?: AbortSignal;
}

/** Reads what identifies the history of a range up to a revision. Throws Compacted. */
export async function readState(
  etcd: Reader,
  { key, rangeEnd }: WatchedRange,
  { revision, witness: named, deletedAt, ...limits }: StateQuery,
): Promise<{ state: RangeState; header?: ResponseHeader | undefined }> {
  // A status proves a restore only if it is from the member that has just served the linearizable read.
  const options = { ...limits, preferred: etcd.candidates()[0]?.endpoint.url };
  const found = named && (await etcd.range({ key: Buffer.from(named), revision }, options));
  const witness = versionOf(found?.kvs[0]);
  // kine cannot sort, and not all of its versions count at an old revision.
  if (etcd.isKine) return { state: { count: null, newest: null, witness } };
  const range = { key, rangeEnd, revision };
  const [{ count, header }, countBefore] = await Promise.all([
    etcd.range({ ...range, countOnly: true }, options),
    named && deletedAt ? countAt(etcd, named, deletedAt - 1, options) : null,
  ]);
  const isNeverDeleted = countBefore === 0;
  const state = { count, newest: null, witness, ...(isNeverDeleted && { isNeverDeleted }) };
  if (count === 0) return { state, header };
  return {
    state: { ...state, ...(await readNewest(etcd, range, count, header, options)) },
    header,
  };
}

/** Finds the key that was changed last if that is cheap, and otherwise marks the position of the Raft log. */
async function readNewest(
  etcd: Reader,
  range: WatchedRange & { revision: number },
  count: number,
  counted: ResponseHeader | undefined,
  options: CallOptions,
): Promise<Pick<RangeState, 'newest' | 'logLead'>> {
  const sort = async (keysOnly: boolean): Promise<KeyValue | undefined> => {
    const order = {
      sortTarget: RangeRequest_SortTarget.MOD,
      sortOrder: RangeRequest_SortOrder.DESCEND,
    };
    return (await etcd.range({ ...range, ...order, limit: 1, keysOnly }, options)).kvs[0];
  };
  // etcd does not report the size of a range, so only the number of its keys or the size of the database can bound it.
  if (!crosses('watch: more than a few keys', count * MAX_VALUE_BYTES > MAX_SORTED_BYTES)) {
    return { newest: versionOf(await sort(false)) };
  }
  const status = await readStatus(etcd, options);
  const logLead = status && logLeadOf(status, counted);
  if (!crosses('watch: too many keys to sort', count > MAX_SORTED_KEYS)) {
    const databaseBytes = status?.dbSizeInUse || status?.dbSize || Number.POSITIVE_INFINITY;
    if (!crosses('watch: keys in a large database', databaseBytes > MAX_SORTED_BYTES)) {
      return { newest: versionOf(await sort(false)), logLead };
    }
    const row = (await etcd.mayBe('keysOnlyLoadsValues')) ? undefined : await sort(true);
    if (row !== undefined) {
      const { kvs } = await etcd.range({ key: row.key, revision: range.revision }, options);
      return { newest: versionOf(kvs[0]), logLead };
    }
  }
  if (status === undefined || logLead === undefined) return { newest: null };
  // A revision that is read after the index is at least as high as the revision at that index.
  const { header } = await etcd.range({ key: range.key, countOnly: true }, options);
  const min = header && status.raftAppliedIndex - header.revision;
  return { newest: null, logLead: { ...logLead, min } };
}

async function readStatus(etcd: Reader, options: CallOptions): Promise<StatusResponse | undefined> {
  try {
    return await etcd.read(MaintenanceService.status, {}, options);
  } catch (error) {
    // Some versions report their status only to root.
    if (error instanceof RemoteError && classifyError(error) === 'rejected') return undefined;
    throw error;
  }
}

/** `earlier` is the header of a linearizable read before the status. A member reads its revision before its index. */
function logLeadOf(
  { header, raftTerm, raftIndex }: StatusResponse,
  earlier: ResponseHeader | undefined,
): LogLead | undefined {
  if (header === undefined || raftIndex === 0 || raftTerm < FIRST_ELECTED_TERM) return undefined;
  // A proxy may omit the member's ID.
  const isCurrent = header.memberId !== 0n && header.memberId === earlier?.memberId;
  return { max: raftIndex - header.revision, isCurrent };
}

/** Returns whether the history was compacted at exactly this revision. Throws RemoteError if the key cannot be read. */
export async function isCompactedAt(
  etcd: Reader,
  key: Uint8Array,
  revision: number,
  options: CallOptions = {},
): Promise<boolean> {
  const isGone = async (at: number) => (await countAt(etcd, key, at, options)) === null;
  // Not all versions of kine count at an old revision.
  return !etcd.isKine && (await isGone(revision - 1)) && !(await isGone(revision));
}

/** Returns 1 if the key existed at that revision, 0 if it did not, and null if the revision has been compacted. */
async function countAt(
  etcd: Reader,
  key: Uint8Array,
  revision: number,
  options: CallOptions,
): Promise<number | null> {
  const request = { key: Buffer.from(key), revision, countOnly: true };
  return etcd.range(request, options).then(({ count }) => count, fallbackOn('Compacted', null));
}

/** The hash is short, because it is saved to a file and the value may be a secret. */
export function valueHash(value: Uint8Array): string {
  return createHash('sha256').update(value).digest('hex').slice(0, 8);
}

function versionOf(row: KeyValue | undefined): KeyVersion | null {
  if (row === undefined) return null;
  return { key: row.key, modRevision: row.modRevision, valueHash: valueHash(row.value) };
}
