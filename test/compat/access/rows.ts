import { AuthService } from '#proto/etcd/auth.ts';
import {
  AlarmRequest,
  ClusterService,
  Compare,
  DeleteRangeRequest,
  KVService,
  LeaseService,
  MaintenanceService,
  PutRequest,
  RangeRequest,
  type RequestOp,
  TxnRequest,
  WatchRequest,
  WatchService,
} from '#proto/etcd/rpc.ts';
import { ElectionService } from '#proto/etcd/v3election.ts';
import { LockService } from '#proto/etcd/v3lock.ts';
import { HealthService } from '#proto/grpc/health.ts';
import { FaultLabService, FaultSet, InspectService, StepRequest } from '#proto/raftdeck/inspect.ts';
import { RecorderService } from '#proto/raftdeck/recorder.ts';
import type { Method } from './caller.ts';
import { bytes, KEYLESS, PASSWORD } from './people.ts';

/** One request to test. `i` is the caller's index, for requests that need a separate resource per caller. */
export interface Row {
  name: string;
  path: string;
  method: Method<unknown, unknown>;
  request: (i: number) => unknown;
}

export function row<Request>(
  name: string,
  method: Method<Request, unknown>,
  request: Request | ((i: number) => Request),
): Row {
  const make = typeof request === 'function' ? (request as (i: number) => Request) : () => request;
  const { path } = method;
  return {
    name: `${path} ${name}`,
    path,
    method: method as Method<unknown, unknown>,
    request: make,
  };
}

/** Keys and ranges at the boundaries of the users' permissions. */
const RANGES: readonly (readonly [key: string, rangeEnd: string])[] = [
  ['k', ''],
  ['k', 'k\0'],
  ['k', 'l'],
  ['b', ''],
  ['d', ''],
  ['b', 'd'],
  ['b', 'd\0'],
  ['a\xff', 'd'],
  ['p/', 'p0'],
  ['p/a', 'p/b'],
  ['p', 'q'],
  ['x', '\0'],
  ['y', '\0'],
  ['w', '\0'],
  ['\0', '\0'],
  ['c', 'b'],
];
/** One range per kind of permission, and one that extends one key too far. */
const FEW_RANGES = [RANGES[0], RANGES[5], RANGES[6], RANGES[8], RANGES[11]] as typeof RANGES;

const describeRange = ([key, end]: readonly [string, string]) =>
  JSON.stringify(end === '' ? key : [key, end]);
const spanOf = ([key, end]: readonly [string, string]) => ({
  key: bytes(key),
  rangeEnd: bytes(end),
});

function rangeRows(ranges: typeof RANGES): Row[] {
  return ranges.flatMap((range) => {
    const span = spanOf(range);
    const watch = { requestUnion: { $case: 'createRequest' as const, value: span } };
    return [
      row(describeRange(range), KVService.range, RangeRequest.fromPartial(span)),
      row(describeRange(range), KVService.rangeStream, RangeRequest.fromPartial(span)),
      row(
        `${describeRange(range)} from this member`,
        KVService.range,
        RangeRequest.fromPartial({ ...span, serializable: true }),
      ),
      row(describeRange(range), KVService.deleteRange, DeleteRangeRequest.fromPartial(span)),
      row(
        `${describeRange(range)} and the old values`,
        KVService.deleteRange,
        DeleteRangeRequest.fromPartial({ ...span, prevKv: true }),
      ),
      row(describeRange(range), WatchService.watch, WatchRequest.fromPartial(watch)),
      row(
        `comparing ${describeRange(range)}`,
        KVService.txn,
        TxnRequest.fromPartial({ compare: [Compare.fromPartial(span)] }),
      ),
    ];
  });
}

/**
 * Base ids of leases that hold a root-only key, a key under p/, or nothing, plus one lease per key that never holds
 * another key. Permission to use a lease depends on the keys attached to it.
 */
export const LEASES = { foreign: 1_000n, prefix: 2_000n, free: 3_000n, key: 4_000n } as const;
export const leaseOf = (kind: keyof typeof LEASES, i: number): bigint => LEASES[kind] + BigInt(i);

function operations(keys: readonly string[]): [name: string, op: RequestOp][] {
  const puts = keys.flatMap((key, i): [string, Partial<PutRequest>][] => [
    [`put ${key}`, { key: bytes(key) }],
    [`put ${key} for its old value`, { key: bytes(key), prevKv: true }],
    [`put ${key} with a lease`, { key: bytes(key), lease: leaseOf('key', i) }],
    [`put ${key} with a lease of other keys`, { key: bytes(key), lease: leaseOf('foreign', 0) }],
  ]);
  const spans = FEW_RANGES.map((range) => [describeRange(range), spanOf(range)] as const);
  return [
    ...puts.map(([name, value]): [string, RequestOp] => [
      name,
      { request: { $case: 'requestPut', value: PutRequest.fromPartial(value) } },
    ]),
    ...spans.map(([name, value]): [string, RequestOp] => [
      `range ${name}`,
      { request: { $case: 'requestRange', value: RangeRequest.fromPartial(value) } },
    ]),
    ...spans.map(([name, value]): [string, RequestOp] => [
      `delete ${name}`,
      { request: { $case: 'requestDeleteRange', value: DeleteRangeRequest.fromPartial(value) } },
    ]),
  ];
}

/** The positions of an operation in a transaction. Permissions are also checked on the branch that is not taken. */
const POSITIONS: Record<string, (op: RequestOp) => Partial<TxnRequest>> = {
  success: (op) => ({ success: [op] }),
  failure: (op) => ({ failure: [op] }),
  nested: (op) => ({ success: [nested({ failure: [op] })] }),
  'nested twice': (op) => ({ failure: [nested({ success: [nested({ success: [op] })] })] }),
};

function nested(txn: Partial<TxnRequest>): RequestOp {
  return { request: { $case: 'requestTxn', value: TxnRequest.fromPartial(txn) } };
}

function operationRows(keys: readonly string[], positions: readonly string[]): Row[] {
  return operations(keys).flatMap(([name, op]) => {
    const alone =
      op.request?.$case === 'requestPut' ? [row(name, KVService.put, op.request.value)] : [];
    const within = positions.map((position) => {
      const txn = TxnRequest.fromPartial(POSITIONS[position]?.(op) ?? {});
      return row(`${position}: ${name}`, KVService.txn, txn);
    });
    return [...alone, ...within];
  });
}

const NAME = bytes('p/queue');
/** An election that already has a leader. */
export const CHAIR: Buffer = bytes('p/chair');

function leaseRows(): Row[] {
  const kinds = ['foreign', 'prefix', 'free'] as const;
  return [
    row('', LeaseService.leaseGrant, { ID: 0n, TTL: 60 }),
    row('', LeaseService.leaseLeases, {}),
    ...kinds.flatMap((kind) => [
      row(kind, LeaseService.leaseKeepAlive, (i) => ({ ID: leaseOf(kind, i) })),
      row(kind, LeaseService.leaseTimeToLive, (i) => ({ ID: leaseOf(kind, i), keys: false })),
      row(`${kind} with keys`, LeaseService.leaseTimeToLive, (i) => ({
        ID: leaseOf(kind, i),
        keys: true,
      })),
      row(kind, LeaseService.leaseRevoke, (i) => ({ ID: leaseOf(kind, i) })),
    ]),
    row('none', LeaseService.leaseRevoke, { ID: 9n }),
    row('none', LeaseService.leaseKeepAlive, { ID: 9n }),
  ];
}

function queueRows(): Row[] {
  const leader = { name: NAME, key: bytes('p/queue/none'), rev: 1, lease: 0n };
  const lease = (i: number) => leaseOf('free', i);
  return [
    row('', LockService.lock, (i) => ({ name: bytes(`p/lock${i}`), lease: 0n })),
    row('', LockService.unlock, (i) => ({ key: bytes(`p/lock${i}`) })),
    row('', ElectionService.campaign, (i) => ({
      name: bytes(`p/vote${i}`),
      lease: lease(i),
      value: bytes('v'),
    })),
    row('', ElectionService.leader, { name: CHAIR }),
    row('', ElectionService.observe, { name: CHAIR }),
    row('', ElectionService.proclaim, { leader, value: bytes('v') }),
    row('', ElectionService.resign, { leader }),
  ];
}

function clusterRows(): Row[] {
  return [
    row('', ClusterService.memberList, { linearizable: true }),
    row('', ClusterService.memberAdd, { peerURLs: ['nonsense'], isLearner: false }),
    row('', ClusterService.memberRemove, { ID: 5n }),
    row('', ClusterService.memberUpdate, { ID: 5n, peerURLs: ['http://127.0.0.1:1'] }),
    row('', ClusterService.memberPromote, { ID: 5n }),
    row('', MaintenanceService.status, {}),
    row('list', MaintenanceService.alarm, AlarmRequest.fromPartial({})),
    row('disarm', MaintenanceService.alarm, AlarmRequest.fromPartial({ action: 2, alarm: 1 })),
    row('', MaintenanceService.defragment, {}),
    row('', MaintenanceService.hash, {}),
    row('', MaintenanceService.hashKv, { revision: 0 }),
    row('', MaintenanceService.snapshot, {}),
    row('', MaintenanceService.moveLeader, { targetID: 5n }),
    row('', MaintenanceService.downgrade, { action: 0, version: '3.4' }),
    row('', KVService.compact, { revision: 1_000_000, physical: false }),
    row('', HealthService.check, { service: '' }),
    row('', HealthService.watch, { service: '' }),
  ];
}

/** None of these requests changes another user's permissions. */
function userRows(): Row[] {
  const [name, role] = ['reader of a key', 'reader of a key'];
  const perm = { permType: 0 as const, key: bytes('k'), rangeEnd: bytes('') };
  return [
    row('', AuthService.authStatus, {}),
    row('', AuthService.authEnable, {}),
    row('right password', AuthService.authenticate, { name, password: PASSWORD }),
    row('wrong password', AuthService.authenticate, { name, password: 'guess' }),
    row('unknown user', AuthService.authenticate, { name: 'ghost', password: 'guess' }),
    row('no password', AuthService.authenticate, { name: KEYLESS, password: 'guess' }),
    row('', AuthService.userGet, { name }),
    row('unknown', AuthService.userGet, { name: 'ghost' }),
    row('', AuthService.userList, {}),
    row('', AuthService.roleGet, { role }),
    row('root', AuthService.roleGet, { role: 'root' }),
    row('', AuthService.roleList, {}),
    row('again', AuthService.userAdd, {
      name,
      password: 'x',
      hashedPassword: '',
      options: { noPassword: false },
    }),
    row('unknown', AuthService.userDelete, { name: 'ghost' }),
    row('root', AuthService.userDelete, { name: 'root' }),
    row('unknown', AuthService.userChangePassword, {
      name: 'ghost',
      password: 'x',
      hashedPassword: '',
    }),
    row('again', AuthService.userGrantRole, { user: name, role }),
    row('not granted', AuthService.userRevokeRole, { name, role: 'ghost' }),
    row('again', AuthService.roleAdd, { name: role }),
    row('unknown', AuthService.roleDelete, { role: 'ghost' }),
    row('unknown', AuthService.roleGrantPermission, { name: 'ghost', perm }),
    row('reversed', AuthService.roleGrantPermission, {
      name: role,
      perm: { ...perm, rangeEnd: bytes('a') },
    }),
    row('not granted', AuthService.roleRevokePermission, {
      role,
      key: bytes('q'),
      rangeEnd: bytes(''),
    }),
  ];
}

/** Methods that only our nodes implement. */
export const OWN_ROWS: readonly Row[] = [
  row('', InspectService.raft, { afterEvent: 0, newestEntries: 8 }),
  row('', RecorderService.requests, { reader: 'test', holdMs: 0, from: 0 }),
  row('', RecorderService.clients, { key: bytes('') }),
  row('', FaultLabService.get, {}),
  row('', FaultLabService.watch, {}),
  row('', FaultLabService.set, FaultSet.fromPartial({})),
  row('', FaultLabService.step, StepRequest.create()),
];

/** The order matters: some requests delete keys, and the last one disables authentication. */
const inOrder = (...aboutKeys: Row[]): readonly Row[] => [
  ...leaseRows(),
  ...queueRows(),
  ...aboutKeys,
  ...clusterRows(),
  ...userRows(),
  row('', AuthService.authDisable, {}),
];

/** Every method, with the most important boundary cases. */
export const ROWS: readonly Row[] = inOrder(
  ...rangeRows(FEW_RANGES),
  ...operationRows(['k'], ['success', 'nested']),
);
/** Every boundary case in every position. */
export const ALL_ROWS: readonly Row[] = inOrder(
  ...rangeRows(RANGES),
  ...operationRows(['k', 'b', 'd', 'p/x', 'x'], Object.keys(POSITIONS)),
);
