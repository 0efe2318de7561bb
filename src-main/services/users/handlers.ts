import { USER_CALLS, type UserTable } from '#contract/users/users.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { type ClusterLookup, done, type FeatureHandlers } from '../session/feature-handlers.ts';
import { type ClusterAccess, knownOrThrow } from './access.ts';
import { removeRole, setRole } from './role-changes.ts';
import { addUser, removeUser, setRoles } from './user-changes.ts';
import { allowsAnonymous, canBeEnabled, userTable } from './users.ts';

/** The calls that also change the app's own login are in clusters/login-handlers.ts. */
type Names =
  `users.${'table' | 'current' | 'add' | 'setRoles' | 'remove' | 'setRole' | 'removeRole'}`;

export function userHandlers(
  cluster: ClusterLookup<{ etcd: EtcdConnection; user: string | null; access: ClusterAccess }>,
): FeatureHandlers<Names> {
  const etcd: ClusterLookup<EtcdConnection> = (input) => cluster(input).etcd;
  const lastTables = new WeakMap<ClusterAccess, { table: UserTable; isRecent(): boolean }>();
  /** Any edit, even a failed one, may have changed the app's own permissions. */
  const edit = (input: { clusterId: string }, work: Promise<void>) => {
    const { access } = cluster(input);
    return done(work.finally(() => access.expire()));
  };
  return {
    declared: USER_CALLS,
    calls: {
      'users.table': async (input) => {
        const { access } = cluster(input);
        const last = lastTables.get(access);
        if (input.isPoll && last?.isRecent()) {
          // Enabling authentication is the only change that does not raise etcd's auth revision.
          if (!canBeEnabled(last.table) || (await allowsAnonymous(etcd(input)))) return last.table;
          access.expire();
        }
        lastTables.delete(access);
        const isRecent = access.markRead();
        const table = await userTable(etcd(input), access.name);
        lastTables.set(access, { table, isRecent });
        return table;
      },
      'users.current': async (input) => {
        const { access } = cluster(input);
        const reading = input.isPoll ? access.current(input.maxAgeMs) : access.fresh();
        return knownOrThrow(await reading)?.user ?? null;
      },
      'users.add': (input) => edit(input, addUser(etcd(input), input)),
      'users.setRoles': (input) => edit(input, setRoles(etcd(input), input)),
      'users.remove': (input) =>
        edit(input, removeUser(etcd(input), input.name, cluster(input).user)),
      'users.setRole': (input) => edit(input, setRole(etcd(input), input)),
      'users.removeRole': (input) => edit(input, removeRole(etcd(input), input.name)),
    },
    streams: {},
  };
}
