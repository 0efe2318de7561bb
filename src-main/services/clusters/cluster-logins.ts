import { readFile } from 'node:fs/promises';
import { cleanUp } from '#base/fs/clean-up.ts';
import { Sequencer } from '#base/sequencer.ts';
import { ROOT } from '#contract/users/rights.ts';
import { clustersMessage } from '#messages/clusters.ts';
import { certificateFiles, isSecure, userCertificate } from '#supervisor/certificates.ts';
import type { ClusterSupervisor } from '#supervisor/cluster-supervisor.ts';
import { failure } from '../shared/errors.ts';
import { disableAccess, enableAccess } from '../users/auth-switch.ts';
import { prepareRoot, setPassword } from '../users/user-changes.ts';
import { checkLogin, isEnabled, type Login, tryLogin } from '../users/users.ts';
import type { Cluster } from './cluster.ts';
import type { RemoteProfiles } from './connections/profiles.ts';

/** Manages the app's own login to each cluster, so that a change of users never locks the app out. */
export class ClusterLogins {
  readonly #profiles: RemoteProfiles;
  readonly #get: (clusterId: string) => Cluster;
  /** Keeps root's password from changing between the steps that enable authentication. */
  readonly #queues = new WeakMap<Cluster, Sequencer>();

  constructor(profiles: RemoteProfiles, get: (clusterId: string) => Cluster) {
    this.#profiles = profiles;
    this.#get = get;
  }

  /** Switches to this user. Throws Unauthenticated, and then keeps the previous login. */
  async logIn(id: string, login: Login): Promise<void> {
    await checkLogin(this.#get(id).etcd, login);
    await this.switchTo(id, login);
  }

  /** Drops the login and uses the root certificate instead. Throws FailedPrecondition if the cluster has none. */
  async switchToRoot(id: string): Promise<void> {
    this.#secured(id);
    await this.forget(id);
  }

  /** Issues a client certificate for a user, for clients that log in without a password. Throws FailedPrecondition. */
  async certificate(id: string, name: string): Promise<{ path: string }> {
    return { path: await userCertificate(this.#secured(id).clusterDir, name) };
  }

  #secured(id: string): ClusterSupervisor {
    const { supervisor } = this.#get(id);
    if (supervisor !== null && isSecure(supervisor.definition)) return supervisor;
    throw failure('FailedPrecondition', clustersMessage('noCertificates'));
  }

  /** Saves root's login before it enables authentication, so that the app can connect whatever the outcome. */
  enableAuth(id: string, password: string, expectOff = false): Promise<void> {
    const root = { name: ROOT, password };
    return this.#exclusively(id, async (cluster) => {
      const { etcd } = cluster;
      const wasOn = await isEnabled(etcd);
      if (wasOn && expectOff) {
        throw failure(
          'Conflict',
          clustersMessage('authEnabledByOther'),
          clustersMessage('authEnabledByOtherHint'),
        );
      }
      await (wasOn ? setPassword(etcd, root) : prepareRoot(etcd, password));
      await removeStalePasswordFile(cluster, root);
      await this.#profiles.logIn(id, root);
      try {
        if (!wasOn) await enableAccess(etcd, password);
      } finally {
        this.reconnect(id);
      }
    });
  }

  /** Disables authentication. A local cluster's saved login is dropped; a remote cluster keeps its profile. */
  async disableAuth(id: string): Promise<void> {
    const { etcd, kind } = this.#get(id);
    await disableAccess(etcd);
    if (kind !== 'remote') await this.forget(id);
  }

  /** Drops the saved login. A local cluster with TLS then identifies the app as root by its certificate. */
  async forget(id: string): Promise<void> {
    await this.#profiles.forgetLogin(id);
    this.reconnect(id);
  }

  /** Switches the app's own login to the new password only after that password is known to work. */
  setPassword(id: string, login: Login): Promise<void> {
    return this.#exclusively(id, async (cluster) => {
      await setPassword(cluster.etcd, login);
      await removeStalePasswordFile(cluster, login);
      if (cluster.user === login.name) await this.switchTo(id, login);
    });
  }

  /** Deletes the `root-password` file if the cluster rejects it, as after a reset to a snapshot with its own users. */
  async checkPasswordFile(id: string): Promise<void> {
    const file = certificateFiles(this.#secured(id).clusterDir).password;
    const stored = await readFile(file, 'utf8').catch(() => null);
    if (stored === null) return;
    const login = { name: ROOT, password: stored.trim() };
    const result = await tryLogin(this.#get(id).etcd, login).catch(() => 'unknown');
    if (result === 'refused') await cleanUp(file);
  }

  #exclusively(id: string, action: (cluster: Cluster) => Promise<void>): Promise<void> {
    const cluster = this.#get(id);
    const queue = this.#queues.getOrInsertComputed(cluster, () => new Sequencer());
    return queue.take(() => {
      cluster.monitor.setChangingLogin(true);
      return action(cluster).finally(() => cluster.monitor.setChangingLogin(false));
    });
  }

  /** Copies the saved login to a local cluster that has the same users. */
  async copy(from: string, to: string): Promise<void> {
    const { user } = this.#profiles.localSettings(from);
    if (user !== undefined) await this.switchTo(to, user);
  }

  /** Like `logIn`, for a login that is known to work. */
  async switchTo(id: string, login: Login): Promise<void> {
    await this.#profiles.logIn(id, login);
    this.reconnect(id);
  }

  /** Reconnects the cluster with its currently saved credentials. */
  reconnect(id: string): void {
    const cluster = this.#get(id);
    const isLocal = cluster.folder !== null;
    cluster.replaceCredentials(
      isLocal ? this.#profiles.localSettings(id) : this.#profiles.settings(id),
    );
  }
}

/** Deletes a secured cluster's `root-password` file once root has another password, which is not written to disk. */
async function removeStalePasswordFile({ supervisor }: Cluster, login: Login): Promise<void> {
  if (supervisor === null || login.name !== ROOT) return;
  const file = certificateFiles(supervisor.clusterDir).password;
  const stored = await readFile(file, 'utf8').catch(() => null);
  if (stored !== null && stored.trim() !== login.password) await cleanUp(file);
}
