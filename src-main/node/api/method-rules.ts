/** For each gRPC method: who may call it, and how recent this node's users and roles must be to decide that. */
import { MemberListRequest, RangeRequest, TxnRequest } from '#proto/etcd/rpc.ts';
import { FaultSet } from '#proto/raftdeck/inspect.ts';
import type { NodeErrorCode } from '../errors.ts';
import { isSerializable } from './local-reads.ts';

/**
 * Who may call a method while authentication is enabled. With `keys` the handler checks the keys or names in the
 * request.
 */
export type Callers = 'anybody' | 'keys' | 'users' | 'root';

/**
 * What a call waits for before its permissions are checked. A read barrier is `Backend.linearizableRead`.
 *
 * - `nothing`: the method is a probe.
 * - `configuration`: a joining member must have received its first snapshot.
 * - `catchUp`: this run of the member must have caught up once. That is enough where permissions are checked again when
 *   the entry is applied, or after the handler's own read barrier.
 * - `barrierWithAuth`: a read barrier while authentication is enabled. Applying a lease request rejects an anonymous caller,
 *   but not a token that has been invalidated.
 * - `barrierOrNoUsers`: a read barrier. If that fails, a member that has never had users or roles serves its own copy,
 *   which holds nothing that an anonymous serializable read would not return.
 * - `barrier`: a read barrier.
 */
export type Freshness =
  'nothing' | 'configuration' | 'catchUp' | 'barrierWithAuth' | 'barrierOrNoUsers' | 'barrier';

export interface MethodRule {
  readonly callers: Callers;
  readonly needs: Freshness;
  /** etcd's error if the call arrives without a leader and times out. The default is Timeout, as for a read. */
  readonly withoutLeader?: NodeErrorCode;
  /** Returns true for an encoded request that asks for this member's own copy, and so works without a quorum. */
  readonly acceptsStale?: (request: Buffer) => boolean;
}

/** For methods that etcd serves through its log. */
const LOGGED = { needs: 'barrier', withoutLeader: 'DeadlineExceeded' } as const;
const PROBE: MethodRule = { callers: 'anybody', needs: 'nothing' };
const KEYS: MethodRule = { callers: 'keys', needs: 'catchUp' };
const RANGE: MethodRule = {
  ...KEYS,
  acceptsStale: (request) => RangeRequest.decode(request).serializable,
};
/** For methods that revoke a lease or may grant one. */
const LEASED_KEYS: MethodRule = { ...LOGGED, callers: 'keys', needs: 'barrierWithAuth' };

/**
 * Records hold keys and values, so a member must have caught up once and know the current users. After that it serves
 * them without a quorum, because the requests that fail in an outage are of most interest.
 */
const RECORDER: MethodRule = { callers: 'root', needs: 'catchUp' };

const RULES: Readonly<Record<string, MethodRule>> = {
  '/etcdserverpb.KV/Range': RANGE,
  '/etcdserverpb.KV/RangeStream': RANGE,
  '/etcdserverpb.KV/Put': KEYS,
  '/etcdserverpb.KV/DeleteRange': KEYS,
  '/etcdserverpb.KV/Txn': {
    ...KEYS,
    acceptsStale: (request) => isSerializable(TxnRequest.decode(request)),
  },
  // These two streams take their own read barriers, which their requests share.
  '/etcdserverpb.Watch/Watch': KEYS,
  '/etcdserverpb.Lease/LeaseKeepAlive': KEYS,
  '/etcdserverpb.Lease/LeaseGrant': { ...LEASED_KEYS, callers: 'users' },
  '/etcdserverpb.Lease/LeaseRevoke': LEASED_KEYS,
  '/etcdserverpb.Lease/LeaseTimeToLive': {
    callers: 'keys',
    needs: 'barrier',
    withoutLeader: 'NoLeader',
  },
  '/etcdserverpb.Lease/LeaseLeases': { callers: 'keys', needs: 'barrierOrNoUsers' },
  '/etcdserverpb.Cluster/MemberList': {
    callers: 'users',
    needs: 'barrier',
    acceptsStale: (request) => !MemberListRequest.decode(request).linearizable,
  },
  '/etcdserverpb.Maintenance/Status': { callers: 'users', needs: 'configuration' },
  // Changes of alarms are checked again when they are applied.
  '/etcdserverpb.Maintenance/Alarm': { ...LOGGED, callers: 'users' },
  // A snapshot of a surviving member is needed to recover from a lost quorum.
  '/etcdserverpb.Maintenance/Snapshot': { callers: 'root', needs: 'barrierOrNoUsers' },
  // A hash reveals less than a snapshot, and shows which survivor to take it from.
  '/etcdserverpb.Maintenance/Hash': { callers: 'root', needs: 'barrierOrNoUsers' },
  '/etcdserverpb.Maintenance/HashKV': { callers: 'root', needs: 'barrierOrNoUsers' },
  // A full disk may be why the quorum is lost, and defragmenting neither reveals nor changes a key.
  '/etcdserverpb.Maintenance/Defragment': {
    callers: 'root',
    needs: 'catchUp',
    acceptsStale: () => true,
  },
  '/etcdserverpb.Auth/Authenticate': { callers: 'anybody', needs: 'catchUp' },
  // Needs no login, but an invalid token is an error.
  '/etcdserverpb.Auth/AuthStatus': { ...LOGGED, callers: 'keys' },
  // Users may see their own roles.
  '/etcdserverpb.Auth/UserGet': { ...LOGGED, callers: 'keys' },
  '/etcdserverpb.Auth/RoleGet': { ...LOGGED, callers: 'keys' },
  '/v3lockpb.Lock/Lock': LEASED_KEYS,
  '/v3lockpb.Lock/Unlock': KEYS,
  '/v3electionpb.Election/Campaign': LEASED_KEYS,
  '/v3electionpb.Election/Proclaim': LEASED_KEYS,
  '/v3electionpb.Election/Leader': KEYS,
  '/v3electionpb.Election/Observe': KEYS,
  '/v3electionpb.Election/Resign': LEASED_KEYS,
  '/grpc.health.v1.Health/Check': PROBE,
  '/grpc.health.v1.Health/Watch': PROBE,
  // Inspection and fault injection exist for members that are cut off, so they cannot wait for a quorum.
  '/raftdeck.inspect.Inspect/Raft': {
    callers: 'users',
    needs: 'catchUp',
    acceptsStale: () => true,
  },
  '/raftdeck.recorder.Recorder/Requests': RECORDER,
  '/raftdeck.recorder.Recorder/Clients': RECORDER,
  '/raftdeck.inspect.FaultLab/Get': { callers: 'root', needs: 'catchUp', acceptsStale: () => true },
  '/raftdeck.inspect.FaultLab/Watch': {
    callers: 'root',
    needs: 'catchUp',
    acceptsStale: () => true,
  },
  '/raftdeck.inspect.FaultLab/Set': { callers: 'root', needs: 'catchUp', acceptsStale: onlyHeals },
};

/** A method that is not listed gets the strictest rule, so that nothing new is open by mistake. */
export function ruleOf(path: string): MethodRule {
  return RULES[path] ?? { ...LOGGED, callers: 'root' };
}

function onlyHeals(request: Buffer): boolean {
  const { links, disk } = FaultSet.decode(request);
  return links.length === 0 && disk === undefined;
}
