import { readFile, rm } from 'node:fs/promises';
import { Sequencer } from '../../base/sequencer.ts';
import { ROOT } from '../../contract/users/rights.ts';
import { certificateFiles, isSecure, userCertificate } from '../../supervisor/certificates.ts';
import type { ClusterSupervisor } from '../../supervisor/cluster-supervisor.ts';
import { failure } from '../shared/errors.ts';
import { disableAccess, enableAccess } from '../users/auth-switch.ts';
import { prepareRoot, setPassword } from '../users/user-changes.ts';
import { checkLogin, isEnabled, type Login } from '../users/users.ts';
import type { Cluster } from './cluster.ts';
import type { RemoteProfiles } from './profiles.ts';

/** Whom the app is in each cluster: it must never lock itself out. */
export class ClusterLogins {
  readonly #profiles: RemoteProfiles;
  readonly #get: (clusterId: string) => Cluster;
  /** Keeps root's password from changing between the steps that switch access control on. */
  readonly #queues = new WeakMap<Cluster, Sequencer>();

  constructor(profiles: RemoteProfiles, get: (clusterId: string) => Cluster) {
    this.#profiles = profiles;
    this.#get = get;
  }

  /** Throws Unauthenticated, and then goes on as before. */
  async logIn(id: string, login: Login): Promise<void> {
    await checkLogin(this.#get(id).etcd, login);
    await this.#goOnAs(id, login);
  }

  /** By its certificate, whoever it was before. Throws FailedPrecondition where none names root. */
  async goOnAsRoot(id: string): Promise<void> {
    this.#secured(id);
    await this.forget(id);
  }

  /** For programs that log in without a password. Throws FailedPrecondition. */
  async certificate(id: string, name: string): Promise<{ path: string }> {
    return { path: await userCertificate(this.#secured(id).clusterDir, name) };
  }

  #secured(id: string): ClusterSupervisor {
    const { supervisor } = this.#get(id);
    if (supervisor !== null && isSecure(supervisor.definition)) return supervisor;
    throw failure('FailedPrecondition', 'Raftdeck makes no certificates for this cluster');
  }

  /** Saves root's login before it switches access control on, so that the app gets in whatever the outcome. */
  enableAccess(id: string, password: string, expectOff = false): Promise<void> {
    const root = { name: ROOT, password };
    return this.#exclusively(id, async (cluster) => {
      const { etcd } = cluster;
      const wasOn = await isEnabled(etcd);
      if (wasOn && expectOff) {
        const message = 'another client has switched access control on, so nothing was changed';
        throw failure('Conflict', message, 'Log in with the password that was set there.');
      }
      await (wasOn ? setPassword(etcd, root) : prepareRoot(etcd, password));
      await removeStalePasswordFile(cluster, root);
      await this.#profiles.logIn(id, root);
      try {
        if (!wasOn) await enableAccess(etcd, password);
      } finally {
        this.enter(id);
      }
    });
  }

  /** Afterwards nobody needs a user in a local cluster; a remote one keeps what its profile says. */
  async disableAccess(id: string): Promise<void> {
    const { etcd, kind } = this.#get(id);
    await disableAccess(etcd);
    if (kind === 'local') await this.forget(id);
  }

  /** A local cluster with TLS knows the app by its certificate, as root. */
  async forget(id: string): Promise<void> {
    await this.#profiles.forgetLogin(id);
    this.enter(id);
  }

  /** Switches the app's own login to the new password only after that password is known to work. */
  setPassword(id: string, login: Login): Promise<void> {
    return this.#exclusively(id, async (cluster) => {
      await setPassword(cluster.etcd, login);
      await removeStalePasswordFile(cluster, login);
      if (cluster.user === login.name) await this.#goOnAs(id, login);
    });
  }

  #exclusively(id: string, action: (cluster: Cluster) => Promise<void>): Promise<void> {
    const cluster = this.#get(id);
    const queue = this.#queues.get(cluster) ?? new Sequencer();
    this.#queues.set(cluster, queue);
    return queue.take(() => action(cluster));
  }

  /** To a local cluster that has the other one's users. */
  async copy(from: string, to: string): Promise<void> {
    const { user } = this.#profiles.localSettings(from);
    if (user !== undefined) await this.#goOnAs(to, user);
  }

  async #goOnAs(id: string, login: Login): Promise<void> {
    await this.#profiles.logIn(id, login);
    this.enter(id);
  }

  /** As it is reached now. */
  enter(id: string): void {
    const cluster = this.#get(id);
    const isLocal = cluster.kind === 'local';
    cluster.enter(isLocal ? this.#profiles.localSettings(id) : this.#profiles.settings(id));
  }
}

/** Deletes a secured cluster's `root-password` file once root has another password, which is not written to disk. */
async function removeStalePasswordFile({ supervisor }: Cluster, login: Login): Promise<void> {
  if (supervisor === null || login.name !== ROOT) return;
  const file = certificateFiles(supervisor.clusterDir).password;
  const stored = await readFile(file, 'utf8').catch(() => '');
  if (stored.trim() !== login.password) await rm(file, { force: true });
}
