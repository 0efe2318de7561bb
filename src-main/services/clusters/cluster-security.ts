import { errorMessage } from '#base/errors.ts';
import type { Logger } from '#base/logger.ts';
import { isServed } from '#common/overview/served.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { clustersMessage } from '#messages/clusters.ts';
import { isSecure, markSecured, removeCertificates } from '#supervisor/certificates.ts';
import type { ClusterSupervisor } from '#supervisor/cluster-supervisor.ts';
import type { NodeDefinition } from '#supervisor/definition.ts';
import { hasSecurePeers, peerUrl } from '#supervisor/layout.ts';
import { rootPassword } from '#supervisor/root-password.ts';
import { failure } from '../shared/errors.ts';
import { disableAccess, enableAccess } from '../users/auth-switch.ts';
import { prepareRoot } from '../users/user-changes.ts';
import { isEnabled, isRoot } from '../users/users.ts';
import type { Cluster } from './cluster.ts';
import type { ClusterLogins } from './cluster-logins.ts';

const READY_WITHIN_MS = 60_000;
/** Grace period per node. etcd waits several seconds for connected clients, which are disconnected anyway. */
const STOP_WITHIN_MS = 1_000;

export interface SecurityOptions {
  logins: ClusterLogins;
  get: (clusterId: string) => Cluster;
  /** Starts the nodes of a cluster that are not running. */
  start: (clusterId: string) => Promise<void>;
  logger: Logger;
}

/**
 * Enables and disables TLS and authentication on a local cluster. Nodes with and without TLS cannot communicate, so
 * each node is first registered under both peer URLs and then all restart together. The change in progress is recorded
 * in the cluster definition, and every step can be repeated.
 */
export class ClusterSecurity {
  readonly #options: SecurityOptions;
  readonly #busy = new Set<string>();

  constructor(options: SecurityOptions) {
    this.#options = options;
  }

  /** Throws FailedPrecondition, Unavailable. */
  async set(id: string, isOn: boolean): Promise<void> {
    const cluster = this.#options.get(id);
    const supervisor = cluster.requireSupervisor();
    if (this.#busy.has(id)) {
      throw failure('FailedPrecondition', clustersMessage('securityBusy'));
    }
    this.#busy.add(id);
    try {
      await supervisor.setSecuring(isOn ? 'on' : 'off');
      await this.#change(cluster, supervisor, isOn);
      if (!isOn) await removeCertificates(supervisor.clusterDir);
      await supervisor.setSecuring(undefined);
      // A cluster without TLS skips the steps above, but may still have authentication enabled.
      if (!isOn && (await isEnabled(cluster.etcd))) await this.#options.logins.disableAuth(id);
    } catch (error) {
      // Nothing has changed for clients before the nodes restart, so the pending change can be dropped.
      if (isSecure(supervisor.definition) !== isOn) await supervisor.setSecuring(undefined);
      throw error;
    } finally {
      this.#busy.delete(id);
    }
  }

  /** Completes a change that a crash or an error interrupted. Call it once the cluster has started. Throws like `set`. */
  async resume(id: string): Promise<void> {
    const securing = this.#options.get(id).supervisor?.definition.securing;
    if (securing === undefined || this.#busy.has(id)) return;
    try {
      await this.set(id, securing === 'on');
    } catch (error) {
      const fields = { cluster: id, securing, error: errorMessage(error) };
      this.#options.logger.error('cannot complete the change of TLS and authentication', fields);
      throw error;
    }
  }

  async #change(cluster: Cluster, supervisor: ClusterSupervisor, isOn: boolean): Promise<void> {
    const { id, members } = await cluster.equipped();
    // The logged-in user may lack the permissions, whereas the app's certificate identifies it as root.
    if (!isOn && isSecure(supervisor.definition)) await this.#options.logins.forget(id);
    await this.#untilReady(cluster);
    if (isOn && !isSecure(supervisor.definition) && !(await isRoot(cluster.etcd))) {
      // The cluster's data came with authentication enabled. The user owns its files, so a root certificate gives
      // access.
      await this.#options.logins.forget(id);
      await this.#restart(cluster, supervisor, 'clients');
    }
    const isDone = (node: NodeDefinition) => (isOn ? hasSecurePeers(node) : node.secure !== true);
    if (!supervisor.definition.nodes.every(isDone)) {
      await members.readdress(bothUrls);
      if (!isOn && (await isEnabled(cluster.etcd))) await disableAccess(cluster.etcd);
      await this.#restart(cluster, supervisor, isOn ? 'all' : 'nobody');
    }
    await members.readdress((node) => [peerUrl(node)]);
    if (isOn) await this.#enableAuth(cluster, supervisor);
  }

  async #restart(
    cluster: Cluster,
    supervisor: ClusterSupervisor,
    tls: 'all' | 'clients' | 'nobody',
  ): Promise<void> {
    await supervisor.stop(STOP_WITHIN_MS);
    await supervisor.setSecure(tls);
    this.#options.logins.reconnect(cluster.id);
    await this.#untilReady(cluster);
  }

  async #untilReady({ id, monitor }: Cluster): Promise<void> {
    await this.#options.start(id);
    const overview = await monitor.until(isReady, READY_WITHIN_MS);
    if (isReady(overview)) return;
    const unreachable = overview.nodes.filter((node) => !isServing(node)).map(({ name }) => name);
    const message =
      unreachable.length === 0
        ? clustersMessage('securityNoLeader')
        : clustersMessage('securityNodesMissing', { names: unreachable.join(', ') });
    throw failure('Unavailable', message, clustersMessage('checkLogs'));
  }

  /** Enables authentication. If it is already enabled the login stays; otherwise the app uses its root certificate. */
  async #enableAuth({ id, etcd }: Cluster, { clusterDir }: ClusterSupervisor): Promise<void> {
    await markSecured(clusterDir);
    if (await isEnabled(etcd)) return this.#options.logins.checkPasswordFile(id);
    const password = await rootPassword(clusterDir);
    await prepareRoot(etcd, password);
    await this.#options.logins.forget(id);
    await enableAccess(etcd, password);
  }
}

function bothUrls(node: NodeDefinition): string[] {
  return [true, false].map((secure) => peerUrl({ ...node, secure, plainPeers: false }));
}

/** Newer etcd versions reject Status from unauthenticated clients, which only shows that they are running. */
function isReady(overview: ClusterOverview): boolean {
  const { nodes } = overview;
  if (nodes.every(({ reach }) => reach === 'refuses')) return true;
  return isServed(overview) && nodes.every(isServing);
}

function isServing({ version, error }: ClusterOverview['nodes'][number]): boolean {
  return version !== null && error === null;
}
