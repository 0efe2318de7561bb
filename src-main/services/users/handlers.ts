import type { EtcdConnection } from '#remote/connection.ts';
import { type ClusterLookup, done, type FeatureHandlers } from '../session/feature-handlers.ts';
import { type ClusterAccess, knownOrThrow } from './access.ts';
import { removeRole, setRole } from './role-changes.ts';
import { addUser, removeUser, setRoles } from './user-changes.ts';
import { userTable } from './users.ts';

/** The calls that also change the app's own login are in clusters/handlers.ts. */
type Names =
  `users.${'table' | 'current' | 'add' | 'setRoles' | 'remove' | 'setRole' | 'removeRole'}`;

export function userHandlers(
  cluster: ClusterLookup<{ etcd: EtcdConnection; user: string | null; access: ClusterAccess }>,
): FeatureHandlers<Names> {
  const etcd: ClusterLookup<EtcdConnection> = (input) => cluster(input).etcd;
  /** Any edit, even a failed one, may have changed the app's own permissions. */
  const edit = (input: { clusterId: string }, work: Promise<void>) => {
    const { access } = cluster(input);
    return done(work.finally(() => access.expire()));
  };
  return {
    calls: {
      'users.table': (input) => userTable(etcd(input), cluster(input).access.name),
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
