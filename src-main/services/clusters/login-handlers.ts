/** The calls on users that also read or change the app's own login. */
import { USER_CALLS } from '#contract/users/users.ts';
import { done, type FeatureHandlers } from '../session/feature-handlers.ts';
import type { ClusterLogins } from './cluster-logins.ts';

type LoginCall = 'logIn' | 'certificate' | 'switchToRoot' | 'setPassword' | 'enable' | 'disable';

export function loginHandlers(logins: ClusterLogins): FeatureHandlers<`users.${LoginCall}`> {
  return {
    declared: USER_CALLS,
    calls: {
      'users.logIn': ({ clusterId, ...user }) => done(logins.logIn(clusterId, user)),
      'users.certificate': ({ clusterId, name }) => logins.certificate(clusterId, name),
      'users.switchToRoot': ({ clusterId }) => done(logins.switchToRoot(clusterId)),
      'users.setPassword': ({ clusterId, ...user }) => done(logins.setPassword(clusterId, user)),
      'users.enable': ({ clusterId, password, expectOff }) =>
        done(logins.enableAuth(clusterId, password, expectOff)),
      'users.disable': ({ clusterId }) => done(logins.disableAuth(clusterId)),
    },
    streams: {},
  };
}
