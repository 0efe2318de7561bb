import type { EtcdConnection } from '#remote/connection.ts';
import { type ClusterLookup, done, type FeatureHandlers } from '../session/feature-handlers.ts';
import { removeRole, setRole } from './role-changes.ts';
import { addUser, removeUser, setRoles } from './user-changes.ts';
import { currentUser, userTable } from './users.ts';

/** The calls that also change the app's own login are in clusters/handlers.ts. */
type Names =
  `users.${'table' | 'current' | 'add' | 'setRoles' | 'remove' | 'setRole' | 'removeRole'}`;

export function userHandlers(
  cluster: ClusterLookup<{
    etcd: EtcdConnection;
    user: string | null;
    certificateUser: string | null;
  }>,
): FeatureHandlers<Names> {
  const etcd: ClusterLookup<EtcdConnection> = (input) => cluster(input).etcd;
  return {
    calls: {
      'users.table': (input) => userTable(etcd(input), cluster(input).user),
      'users.current': (input) =>
        currentUser(etcd(input), cluster(input).user ?? cluster(input).certificateUser),
      'users.add': (input) => done(addUser(etcd(input), input)),
      'users.setRoles': (input) => done(setRoles(etcd(input), input)),
      'users.remove': (input) => done(removeUser(etcd(input), input.name, cluster(input).user)),
      'users.setRole': (input) => done(setRole(etcd(input), input)),
      'users.removeRole': (input) => done(removeRole(etcd(input), input.name)),
    },
    streams: {},
  };
}
