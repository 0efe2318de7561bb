import {
  AuthEnableRequest,
  AuthenticateRequest,
  AuthenticateResponse,
  AuthRoleAddRequest,
  AuthRoleGrantPermissionRequest,
  AuthUserAddRequest,
  AuthUserGrantRoleRequest,
} from '#proto/etcd/auth.ts';
import { Permission_Type } from '#proto/etcd/authpb.ts';
import { type Address, callOnce } from './client/call.ts';
import { framed } from './client/messages.ts';
import { Histogram } from './measure/histogram.ts';
import type { Group, Workload } from './workloads.ts';

const PASSWORD = 'secret';
const call = (address: Address, method: string, message: { finish(): Uint8Array }) =>
  callOnce(address, `/etcdserverpb.Auth/${method}`, framed(message.finish()));

/** Enables authentication and gives each address the token of a user who can read and write the keys. */
export async function logIn(addresses: readonly Address[]): Promise<void> {
  const first = addresses[0] as Address;
  for (const [name, role] of [
    ['root', 'root'],
    ['client', 'keys'],
  ] as const) {
    const user = AuthUserAddRequest.fromPartial({ name, password: PASSWORD });
    await call(first, 'UserAdd', AuthUserAddRequest.encode(user));
    await call(first, 'RoleAdd', AuthRoleAddRequest.encode({ name: role }));
    await call(first, 'UserGrantRole', AuthUserGrantRoleRequest.encode({ user: name, role }));
  }
  const perm = {
    permType: Permission_Type.READWRITE,
    key: Buffer.from('a'),
    rangeEnd: Buffer.from('z'),
  };
  const grant = AuthRoleGrantPermissionRequest.encode({ name: 'keys', perm });
  await call(first, 'RoleGrantPermission', grant);
  await call(first, 'AuthEnable', AuthEnableRequest.encode({}));
  for (const address of addresses) address.token = await tokenOf(address, 'client');
}

async function tokenOf(address: Address, name: string): Promise<string> {
  const login = AuthenticateRequest.encode({ name, password: PASSWORD });
  return AuthenticateResponse.decode(await call(address, 'Authenticate', login)).token;
}

const LOGINS = 50;

/** Requires authentication to be enabled. */
export const BESIDE_LOGINS: Group = {
  id: 'logins',
  nodes: 1,
  workloads: [
    pauses('pause', '1 node, longest put of 1 client', 0),
    pauses('pause-logins', `the same while ${LOGINS} users log in`, LOGINS),
  ],
};

function pauses(id: string, title: string, logins: number): Workload {
  return {
    id,
    title,
    unit: 'ms',
    async run(cluster, generator, { keys, warmupMs, durationMs }, round) {
      const address = await cluster.leader();
      // Use new users, because a node may cache a recently verified password.
      const names = Array.from({ length: logins }, (_, i) => `user-${round}-${i}`);
      await addUsers(address, names);
      const load = {
        kind: 'closedLoop' as const,
        operation: 'put' as const,
        clients: 1,
        connections: 1,
        addresses: [address],
        keys,
        spanKeys: 1,
        seed: round,
      };
      await generator.run({ ...load, warmupMs, durationMs: 1 });
      const others = Promise.all(names.map((name) => tokenOf(address, name)));
      const { buckets } = await generator.run({ ...load, warmupMs: 0, durationMs });
      await others;
      const latencies = new Histogram(buckets);
      const of = (share: number) => latencies.percentile(share);
      return { value: of(1), p50Ms: of(0.5), p99Ms: of(0.99) };
    },
  };
}

/** Adds the users sequentially, because etcd fails if many are added concurrently. */
async function addUsers(address: Address, names: readonly string[]): Promise<void> {
  const root = { ...address, token: await tokenOf(address, 'root') };
  for (const name of names) {
    const user = AuthUserAddRequest.fromPartial({ name, password: PASSWORD });
    await call(root, 'UserAdd', AuthUserAddRequest.encode(user));
  }
}
