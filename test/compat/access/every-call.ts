/** One request for every gRPC method, JSON route and area of the v2 API, classified by the state that it needs. */
import { protoToJson } from '#node/gateway/json/from-proto.ts';
import { messageOf } from '#node/gateway/json/schema.ts';
import { HTTP_ROUTES } from '#proto/etcd/http.ts';
import { ClusterService, KVService, RangeRequest, TxnRequest } from '#proto/etcd/rpc.ts';
import { FaultLabService, FaultSet } from '#proto/raftdeck/inspect.ts';
import type { TestMember } from '../../support/cluster.ts';
import { AnyCaller } from './caller.ts';
import { bytes } from './people.ts';
import { OWN_ROWS, ROWS, type Row, row } from './rows.ts';

/**
 * - `probe`, `login`: need no permission.
 * - `status`: needs a user, and only the cluster's configuration.
 * - `stale`: reads the member's local state.
 * - `running`: uses the local state of a member that has caught up at least once.
 * - `open`: like `running`, but only if that state has never had users.
 * - `current`: needs a quorum.
 */
export type Kind = 'probe' | 'status' | 'login' | 'stale' | 'running' | 'open' | 'current';

const METHODS: Readonly<Record<Kind, string>> = {
  probe: 'Health/Check Health/Watch',
  status: 'Maintenance/Status',
  login: 'Auth/Authenticate Auth/AuthStatus',
  stale: 'Maintenance/Defragment Inspect/Raft FaultLab/Get FaultLab/Watch FaultLab/Set',
  running: 'Recorder/Requests Recorder/Clients',
  open: 'Maintenance/Snapshot Maintenance/Hash Maintenance/HashKV Lease/LeaseLeases Watch/Watch',
  current: `KV/Range KV/RangeStream KV/Put KV/DeleteRange KV/Txn KV/Compact
    Lease/LeaseGrant Lease/LeaseRevoke Lease/LeaseKeepAlive Lease/LeaseTimeToLive
    Cluster/MemberAdd Cluster/MemberRemove Cluster/MemberUpdate Cluster/MemberPromote Cluster/MemberList
    Maintenance/Alarm Maintenance/MoveLeader
    Maintenance/Downgrade FaultLab/Step Auth/AuthEnable Auth/AuthDisable
    Auth/UserAdd Auth/UserGet Auth/UserList Auth/UserDelete Auth/UserChangePassword Auth/UserGrantRole Auth/UserRevokeRole
    Auth/RoleAdd Auth/RoleGet Auth/RoleList Auth/RoleDelete Auth/RoleGrantPermission Auth/RoleRevokePermission
    Lock/Lock Lock/Unlock Election/Campaign Election/Proclaim Election/Leader Election/Observe Election/Resign`,
};

const KINDS = new Map(
  Object.entries(METHODS).flatMap(([kind, names]) =>
    names.split(/\s+/).map((name) => [name, kind as Kind] as const),
  ),
);

export interface Login {
  token?: string | undefined;
  /** `user:password`, for the v2 API. */
  basic?: string;
}

export interface Call {
  name: string;
  kind: Kind;
  /** The gRPC method, for a call over gRPC. */
  path?: string;
  /** Resolves with "ok", or with the error. */
  send(member: TestMember, login: Login, timeoutMs: number): Promise<string>;
}

const STALE_RANGE = RangeRequest.fromPartial({ key: bytes('k'), serializable: true });
const STALE_TXN = TxnRequest.fromPartial({
  success: [{ request: { $case: 'requestRange', value: STALE_RANGE } }],
});
/** Targets a member that does not exist, so it has no effect. */
const HARMLESS_FAULT = FaultSet.fromPartial({ links: [{ peer: 1n, delayMs: 1 }] });

const CLASSIFIED: readonly (readonly [Row, Kind])[] = [
  ...[...ROWS, ...OWN_ROWS].flatMap((one, i, all) => {
    const kind = KINDS.get(one.path.replace(/.*\./, ''));
    const isFirst = all.findIndex(({ path }) => path === one.path) === i;
    return kind !== undefined && isFirst ? [[one, kind] as const] : [];
  }),
  [row('serializable', KVService.range, STALE_RANGE), 'stale'],
  [row('serializable', KVService.rangeStream, STALE_RANGE), 'stale'],
  [row('serializable', KVService.txn, STALE_TXN), 'stale'],
  [row('serializable', ClusterService.memberList, { linearizable: false }), 'stale'],
  [row('with a fault', FaultLabService.set, HARMLESS_FAULT), 'running'],
];

function grpcCall([{ name, path, method, request }, kind]: readonly [Row, Kind]): Call {
  const send: Call['send'] = (member, { token }, timeoutMs) => {
    const caller = new AnyCaller(member.address, undefined, timeoutMs);
    return caller.outcome(method, request(0), token).finally(() => caller.close());
  };
  return { name, kind, path, send };
}

function jsonCalls([{ name, path, method, request }, kind]: readonly [Row, Kind]): Call[] {
  return HTTP_ROUTES.filter((route) => route[1] === path).map(([route, , input]) => {
    const body = protoToJson(messageOf(input), method.requestSerialize(request(0)));
    return httpCall(kind, 'POST', route, body, `${route} as ${name}`);
  });
}

function httpCall(kind: Kind, method: string, path: string, body?: string, name?: string): Call {
  const send: Call['send'] = async ({ clientUrl }, { token, basic }, timeoutMs) => {
    const headers = new Headers({ 'content-type': 'application/json' });
    const authorization = path.startsWith('/v2/') ? basic && `Basic ${btoa(basic)}` : token;
    if (authorization !== undefined) headers.set('authorization', authorization);
    const init = { method, headers, body: body ?? null, signal: AbortSignal.timeout(timeoutMs) };
    try {
      const response = await fetch(clientUrl + path, init);
      const reader = response.body?.getReader();
      // A v2 wait sends its headers and then nothing.
      const first = response.ok && path.includes('wait') ? undefined : await reader?.read();
      await reader?.cancel();
      const text = Buffer.from(first?.value ?? []).toString();
      const isError = !response.ok || /^\{"error"|"canceled":true/.test(text) || first?.done;
      return isError ? `${response.status} ${text}` : 'ok';
    } catch (error) {
      return String(error);
    }
  };
  return { name: name ?? `${method} ${path}`, kind, send };
}

const PEER_URLS = '{"peerURLs": ["nonsense"]}';

export const CALLS: readonly Call[] = [
  ...CLASSIFIED.map(grpcCall),
  ...CLASSIFIED.flatMap(jsonCalls),
  ...['/health?serializable=true', '/livez', '/version', '/metrics'].map((path) =>
    httpCall('probe', 'GET', path),
  ),
  ...['keys/', 'members', 'machines', 'stats/self'].map((path) =>
    httpCall('stale', 'GET', `/v2/${path}`),
  ),
  httpCall('running', 'GET', '/v2/keys/a?wait=true'),
  httpCall('current', 'GET', '/v2/keys/?quorum=true'),
  httpCall('current', 'PUT', '/v2/keys/a?value=1'),
  httpCall('current', 'DELETE', '/v2/keys/missing'),
  httpCall('current', 'POST', '/v2/members', PEER_URLS),
  httpCall('current', 'PUT', '/v2/members/5', PEER_URLS),
  httpCall('current', 'DELETE', '/v2/members/5'),
];
