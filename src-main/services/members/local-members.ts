import { type Clock, sleep } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import type { Sequencer } from '#base/sequencer.ts';
import { featuresMessage } from '#messages/features.ts';
import type { Member } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import type { ClusterSupervisor } from '#supervisor/cluster-supervisor.ts';
import type { NodeDefinition } from '#supervisor/definition.ts';
import { clientUrl, peerUrl } from '#supervisor/layout.ts';
import { nextNode } from '#supervisor/node-data.ts';
import type { ClusterMonitor } from '../overview/cluster-monitor.ts';
import { failure } from '../shared/errors.ts';
import { restartAlone } from './force-new-cluster.ts';
import type { MemberChanger } from './member-change.ts';

/** How often to retry resolving an interrupted change, until the cluster can report its outcome. */
const SETTLE_EVERY_MS = 1_000;
/** How long a forced new cluster may take to serve, before the call fails and the change completes in the background. */
const FORCE_TIMEOUT_MS = 60_000;
const FORCE_POLL_MS = 250;

export interface LocalMembersOptions {
  etcd: EtcdConnection;
  monitor: ClusterMonitor;
  supervisor: ClusterSupervisor;
  clock: Clock;
  changer: MemberChanger;
  /** Orders all membership changes. The caller holds it during `add`, `remove` and `force`. */
  sequencer: Sequencer;
}

/**
 * Keeps the nodes of a local cluster consistent with its member list. A node is marked in the cluster definition before
 * the request is sent. If a mark is found later, the member list decides whether the change is completed or rolled back.
 */
export class LocalMembers implements Disposable {
  readonly #options: LocalMembersOptions;
  readonly #supervisor: ClusterSupervisor;
  #cancelSettle: () => void = () => {};
  #disposed = false;

  constructor(options: LocalMembersOptions) {
    this.#options = options;
    this.#supervisor = options.supervisor;
    this.#settleLater();
  }

  /** The nodes whose change is in progress or was interrupted. */
  get unsettled(): NodeDefinition[] {
    return this.#nodes.filter((node) => node.change !== undefined);
  }

  /** Creates and starts a node. `request` adds the member and returns its ID. */
  async add(request: (peerUrl: string) => Promise<string>): Promise<{ id: string; name: string }> {
    const { clusterDir, definition } = this.#supervisor;
    const next = await nextNode(clusterDir, definition);
    const node: NodeDefinition = { ...next, joins: true, change: 'adding' };
    await this.#supervisor.setNodes([...definition.nodes, node]);
    let id: string;
    try {
      id = await request(peerUrl(node));
    } catch (error) {
      // The change may have been applied despite the error, so check the member list.
      await this.#settleNow();
      throw error;
    }
    await this.#startNode(node.name);
    return { id, name: node.name };
  }

  /** Stops and removes a node, after `request` has removed its member. */
  async remove(name: string, deleteData: boolean, request: () => Promise<unknown>): Promise<void> {
    await this.#mark(name, deleteData ? 'removingWithData' : 'removing');
    try {
      await request();
    } catch (error) {
      // The change may have been applied despite the error, so check the member list.
      await this.#settleNow();
      if (this.#nodes.every((node) => node.name !== name)) return;
      throw error;
    }
    await this.#removeNode(name, deleteData);
  }

  /** Makes a node the only member, and removes the others. */
  async force(name: string): Promise<void> {
    try {
      await restartAlone(this.#supervisor, this.#options.monitor, name);
    } finally {
      this.#settleLater();
    }
    await this.#settleForced(name);
  }

  /** Completes an interrupted `force`, if there is one. */
  async resumeForced(): Promise<void> {
    const forced = this.unsettled.find(({ change }) => change === 'forcing');
    if (forced !== undefined)
      await this.#options.sequencer.take(() => this.#settleForced(forced.name));
  }

  /** Updates the endpoints and the overview after a change. */
  async followMembers(): Promise<void> {
    this.useVoterEndpoints(await this.#members().catch(() => []));
    this.#options.monitor.poke();
  }

  /** Restricts the endpoints to voting members if there are any, because a learner rejects most requests. */
  useVoterEndpoints(members: readonly Member[]): void {
    const urls = members.filter(({ isLearner }) => !isLearner).flatMap((one) => one.peerURLs);
    const voters = this.#nodes.filter((node) => urls.includes(peerUrl(node)));
    this.#options.etcd.setEndpoints((voters.length > 0 ? voters : this.#nodes).map(clientUrl));
  }

  dispose(): void {
    this.#disposed = true;
    this.#cancelSettle();
  }

  get #nodes(): readonly NodeDefinition[] {
    return this.#supervisor.definition.nodes;
  }

  /** Requests the member list from the nodes that are members whatever the outcome of an interrupted change. */
  #members(): Promise<readonly Member[]> {
    const certain = this.#nodes.filter(
      ({ change }) => change === undefined || change === 'forcing',
    );
    return this.#options.changer.membersNow(certain.map(clientUrl));
  }

  #mark(name: string, change: NodeDefinition['change']): Promise<void> {
    const nodes = this.#nodes.map((node): NodeDefinition => {
      if (node.name !== name) return node;
      const { change: _, ...rest } = node;
      return change === undefined ? rest : { ...rest, change };
    });
    return this.#supervisor.setNodes(nodes);
  }

  async #startNode(name: string): Promise<void> {
    await this.#mark(name, undefined);
    await this.followMembers();
    await this.#supervisor.startNode(name);
  }

  async #removeNode(name: string, deleteData: boolean): Promise<void> {
    await this.#supervisor.removeNode(name, deleteData);
    await this.followMembers();
  }

  async #settleForced(name: string): Promise<void> {
    const { clock } = this.#options;
    const deadlineMs = clock.nowMs() + FORCE_TIMEOUT_MS;
    while (this.unsettled.length > 0) {
      if (this.#disposed || clock.nowMs() >= deadlineMs) {
        const hint = featuresMessage('checkSurvivorLog');
        throw failure('Timeout', featuresMessage('survivorNotServing', { name }), hint);
      }
      await sleep(FORCE_POLL_MS, clock);
      await this.#settleNow();
    }
  }

  #settleLater(): void {
    if (this.#disposed || this.#supervisor.isObserver || this.unsettled.length === 0) return;
    const { clock, sequencer } = this.#options;
    this.#cancelSettle();
    this.#cancelSettle = clock.setTimer(SETTLE_EVERY_MS, () => {
      void sequencer.take(() => this.#settleNow());
    });
  }

  /**
   * Completes or rolls back interrupted changes according to the member list. Retries later if the list is unavailable.
   */
  async #settleNow(): Promise<void> {
    const { unsettled } = this;
    if (this.#disposed || unsettled.length === 0) return;
    try {
      const urls = new Set((await this.#members()).flatMap((member) => member.peerURLs));
      for (const node of unsettled) await this.#settleNode(node, urls.has(peerUrl(node)));
    } catch {
      // The outcome cannot be determined without a quorum.
      this.#settleLater();
    }
  }

  #settleNode({ name, change }: NodeDefinition, isMember: boolean): Promise<void> {
    if (change === 'adding') return isMember ? this.#startNode(name) : this.#removeNode(name, true);
    if (isMember) return this.#mark(name, undefined);
    return this.#removeNode(name, change === 'removingWithData');
  }
}
