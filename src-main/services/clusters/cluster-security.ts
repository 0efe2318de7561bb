import { errorMessage } from '../../base/errors.ts';
import type { Logger } from '../../base/logger.ts';
import type { ClusterOverview } from '../../contract/overview/overview.ts';
import { isServed } from '../../contract/overview/served.ts';
import { isSecure, removeCertificates, rootPassword } from '../../supervisor/certificates.ts';
import type { ClusterSupervisor } from '../../supervisor/cluster-supervisor.ts';
import type { NodeDefinition } from '../../supervisor/definition.ts';
import { hasSecurePeers, peerUrl } from '../../supervisor/layout.ts';
import { failure } from '../shared/errors.ts';
import { disableAccess, enableAccess } from '../users/auth-switch.ts';
import { prepareRoot } from '../users/user-changes.ts';
import { isEnabled, isRoot } from '../users/users.ts';
import type { Cluster } from './cluster.ts';
import type { ClusterLogins } from './cluster-logins.ts';

const READY_WITHIN_MS = 60_000;
/** Of each node: etcd waits for connected programs for seconds, and they are cut off all the same. */
const STOP_WITHIN_MS = 1_000;

export interface SecurityOptions {
  logins: ClusterLogins;
  get: (clusterId: string) => Cluster;
  /** What does not run of a cluster. */
  start: (clusterId: string) => Promise<void>;
  logger: Logger;
}

/**
 * Switches TLS and access control of a local cluster on and off. Nodes with and without TLS do not hear each other, so all
 * of them change at once; before, each is made known under both URLs. What is under way is in the definition, and each
 * step can be done again.
 */
export class ClusterSecurity {
  readonly #options: SecurityOptions;
  readonly #busy = new Set<string>();

  constructor(options: SecurityOptions) {
    this.#options = options;
  }

  /** Throws Unsupported for a remote cluster, FailedPrecondition, Unavailable. */
  async set(id: string, isOn: boolean): Promise<void> {
    const cluster = this.#options.get(id);
    const { supervisor } = cluster;
    if (supervisor === null) {
      throw failure('Unsupported', 'a remote cluster is secured where its members run');
    }
    if (this.#busy.has(id)) {
      throw failure('FailedPrecondition', 'it is being secured or opened already');
    }
    this.#busy.add(id);
    try {
      await supervisor.setSecuring(isOn ? 'on' : 'off');
      await this.#change(cluster, supervisor, isOn);
      if (!isOn) await removeCertificates(supervisor.clusterDir);
      await supervisor.setSecuring(undefined);
      // A cluster without TLS skips the steps above, but may still have access control on.
      if (!isOn && (await isEnabled(cluster.etcd))) await this.#options.logins.disableAccess(id);
    } catch (error) {
      // Until the nodes were stopped nothing had changed for anybody.
      if (isSecure(supervisor.definition) !== isOn) await supervisor.setSecuring(undefined);
      throw error;
    } finally {
      this.#busy.delete(id);
    }
  }

  /** What a crash or an error cut short is done once the cluster is started. */
  async goOn(id: string): Promise<void> {
    const securing = this.#options.get(id).supervisor?.definition.securing;
    if (securing === undefined || this.#busy.has(id)) return;
    try {
      await this.set(id, securing === 'on');
    } catch (error) {
      const fields = { cluster: id, securing, error: errorMessage(error) };
      this.#options.logger.error('a cluster is secured or opened only in part', fields);
    }
  }

  async #change(cluster: Cluster, supervisor: ClusterSupervisor, isOn: boolean): Promise<void> {
    const { id, members } = cluster;
    // Whoever the app is there may lack the rights; its certificate names root.
    if (!isOn && isSecure(supervisor.definition)) await this.#options.logins.forget(id);
    await this.#untilReady(cluster);
    if (isOn && !isSecure(supervisor.definition) && !(await isRoot(cluster.etcd))) {
      // Its data came with access control. The files are the user's own, so root's certificate is the way in.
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
    if (isOn) await this.#close(cluster, supervisor);
  }

  async #restart(
    cluster: Cluster,
    supervisor: ClusterSupervisor,
    tls: 'all' | 'clients' | 'nobody',
  ): Promise<void> {
    await supervisor.stop(STOP_WITHIN_MS);
    await supervisor.setSecure(tls);
    this.#options.logins.enter(cluster.id);
    await this.#untilReady(cluster);
  }

  async #untilReady({ id, monitor }: Cluster): Promise<void> {
    await this.#options.start(id);
    const overview = await monitor.until(isReady, READY_WITHIN_MS);
    if (isReady(overview)) return;
    const silent = overview.nodes.filter((node) => !isServing(node)).map(({ name }) => name);
    const who = silent.length === 0 ? 'a leader' : silent.join(', ');
    throw failure('Unavailable', `all nodes are needed, and there is no ${who}`, 'see the logs');
  }

  /** Whoever was logged in before stays so; else the certificate of the app names root. */
  async #close({ id, etcd }: Cluster, { clusterDir }: ClusterSupervisor): Promise<void> {
    if (await isEnabled(etcd)) return;
    const password = await rootPassword(clusterDir);
    await prepareRoot(etcd, password);
    await this.#options.logins.forget(id);
    await enableAccess(etcd, password);
  }
}

function bothUrls(node: NodeDefinition): string[] {
  return [true, false].map((secure) => peerUrl({ ...node, secure, plainPeers: false }));
}

/** Newer etcds tell strangers no more than that they live. */
function isReady(overview: ClusterOverview): boolean {
  const { nodes } = overview;
  if (nodes.every(({ reach }) => reach === 'refuses')) return true;
  return isServed(overview) && nodes.every(isServing);
}

function isServing({ version, error }: ClusterOverview['nodes'][number]): boolean {
  return version !== null && error === null;
}
