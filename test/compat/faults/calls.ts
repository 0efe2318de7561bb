/** One request of every kind, as a client sends it to a member during a fault. */
import { AuthService } from '#proto/etcd/auth.ts';
import {
  AlarmRequest,
  ClusterService,
  DeleteRangeRequest,
  KVService,
  LeaseService,
  MaintenanceService,
  PutRequest,
  RangeRequest,
  TxnRequest,
  WatchCreateRequest,
  WatchRequest,
  WatchService,
} from '#proto/etcd/rpc.ts';
import { ElectionService, LeaderRequest } from '#proto/etcd/v3election.ts';
import { LockService } from '#proto/etcd/v3lock.ts';
import type { AnyCaller, Method } from '../access/caller.ts';
import { bytes } from '../support/ops.ts';

export const REQUIRE_LEADER = { hasleader: 'true' };
export const KEY = bytes('k');
/** A lease that outlives the trial. */
export const LONG_LEASE = 1n;
// Requests with these have the same outcome each time.
const UNKNOWN_LEASE = 99n;
const FUTURE_REVISION = 1_000_000;

/** Resolves with "ok", or with the status and its message. */
type Call = (caller: AnyCaller) => Promise<string>;

function call<Request, Response>(
  method: Method<Request, Response>,
  request: Request,
  headers?: Record<string, string>,
): Call {
  return (caller) => caller.outcome(method, request, undefined, headers);
}

const RANGE = RangeRequest.fromPartial({ key: KEY });
const PUT = PutRequest.fromPartial({ key: bytes('written') });
const READ_TXN = TxnRequest.fromPartial({
  success: [{ request: { $case: 'requestRange', value: RANGE } }],
});
const WRITE_TXN = TxnRequest.fromPartial({
  success: [{ request: { $case: 'requestPut', value: PUT } }],
});
const WATCH = WatchRequest.fromPartial({
  requestUnion: { $case: 'createRequest', value: WatchCreateRequest.fromPartial({ key: KEY }) },
});

/** etcd fails only its oldest reads when a leader is elected, so this one is sent before the others. */
export const FIRST_CALL = 'range';

export const CALLS: Readonly<Record<string, Call>> = {
  range: call(KVService.range, RANGE),
  put: call(KVService.put, PUT),
  delete: call(KVService.deleteRange, DeleteRangeRequest.fromPartial({ key: bytes('absent') })),
  'writing transaction': call(KVService.txn, WRITE_TXN),
  compaction: call(KVService.compact, { revision: FUTURE_REVISION, physical: false }),
  'streamed range': call(KVService.rangeStream, RANGE),
  'read-only transaction': call(KVService.txn, READ_TXN),
  'serializable range': call(KVService.range, { ...RANGE, serializable: true }),
  'new watch': call(WatchService.watch, WATCH),
  'lease grant': call(LeaseService.leaseGrant, { ID: 0n, TTL: 600 }),
  'lease revocation': call(LeaseService.leaseRevoke, { ID: UNKNOWN_LEASE }),
  'lease renewal': call(LeaseService.leaseKeepAlive, { ID: LONG_LEASE }),
  'time to live': call(LeaseService.leaseTimeToLive, { ID: LONG_LEASE, keys: false }),
  'list of leases': call(LeaseService.leaseLeases, {}),
  lock: call(LockService.lock, { name: bytes('lock'), lease: LONG_LEASE }),
  "election's leader": call(ElectionService.leader, LeaderRequest.fromPartial({ name: KEY })),
  'member list': call(ClusterService.memberList, { linearizable: false }),
  'linearizable member list': call(ClusterService.memberList, { linearizable: true }),
  status: call(MaintenanceService.status, {}),
  alarms: call(MaintenanceService.alarm, AlarmRequest.fromPartial({})),
  hash: call(MaintenanceService.hashKv, { revision: 0 }),
  snapshot: call(MaintenanceService.snapshot, {}),
  login: call(AuthService.authenticate, { name: 'ann', password: 'secret' }),
  'authentication status': call(AuthService.authStatus, {}),
  'list of users': call(AuthService.userList, {}),
  'put that requires a leader': call(KVService.put, PUT, REQUIRE_LEADER),
  'range that requires a leader': call(KVService.range, RANGE, REQUIRE_LEADER),
  'new watch that requires a leader': call(WatchService.watch, WATCH, REQUIRE_LEADER),
};
