import type { ClusterSummary } from '../../../src-main/contract/clusters/summary.ts';
import type { ClusterOverview } from '../../../src-main/contract/overview/overview.ts';
import {
  ContractCallError,
  type ContractClient,
  errorText,
  isPortTaken,
} from '../../api/client.ts';

/** These give a node back; the others take it away. */
type Giving = 'start' | 'resume';
type Taking = 'stop' | 'kill' | 'restart' | 'pause';
export type NodeAction = Giving | Taking;

/** An action that must be confirmed: it ends the quorum or stops the cluster, or may be a slip. */
export type Pending = { kind: 'node'; action: Taking; node: string } | { kind: 'cluster' };

/** An action that was refused. */
export interface Failure {
  action: NodeAction;
  text: string;
  isPortTaken: boolean;
}

function failureOf(action: NodeAction, error: unknown): Failure {
  return { action, text: errorText(error), isPortTaken: isPortTaken(error) };
}

/** Why a cluster that is stopped did not start with the app. */
export function startFailureOf({ health, startFailure }: ClusterSummary): Failure | null {
  if (health !== 'stopped' || startFailure === undefined) return null;
  return failureOf('start', ContractCallError.from(startFailure));
}

/** How many members could vote if this one were away. */
export function votersWithout(node: string, { nodes, voting }: ClusterOverview): number {
  const role = nodes.find(({ name }) => name === node)?.role;
  return voting.up - (role === 'leader' || role === 'follower' || role === 'serving' ? 1 : 0);
}

/** Starts and stops nodes; asks first where that breaks the quorum. */
export class NodeActions {
  pending = $state.raw<Pending | null>(null);
  /** node -> what runs on it. */
  running = $state.raw<ReadonlyMap<string, NodeAction>>(new Map());
  clusterBusy = $state<'start' | 'stop' | null>(null);
  /** The last action that was refused, until the next one or until it is closed. */
  failure = $state.raw<Failure | null>(null);
  readonly #client: Pick<ContractClient, 'call'>;
  readonly #clusterId: string;

  constructor(client: Pick<ContractClient, 'call'>, clusterId: string) {
    this.#client = client;
    this.#clusterId = clusterId;
  }

  /**
   * Runs it, or leaves it pending if fewer nodes than a quorum would be up; with `isTyped` also
   * where the others go on, since a name is soon mistyped.
   */
  ask(action: NodeAction, node: string, overview: ClusterOverview, isTyped = false): void {
    if (this.running.has(node)) return;
    if (action !== 'start' && action !== 'resume') {
      if (isTyped || votersWithout(node, overview) < overview.voting.quorum) {
        this.pending = { kind: 'node', action, node };
        return;
      }
    }
    this.pending = null;
    void this.run(action, node);
  }

  askStopCluster(): void {
    this.pending = { kind: 'cluster' };
  }

  cancel(): void {
    this.pending = null;
  }

  confirm(): void {
    const { pending } = this;
    this.pending = null;
    if (pending === null) return;
    if (pending.kind === 'cluster') void this.power(false);
    else void this.run(pending.action, pending.node);
  }

  async run(action: NodeAction, node: string): Promise<void> {
    if (this.running.has(node)) return;
    this.failure = null;
    this.running = new Map(this.running).set(node, action);
    try {
      await this.#client.call(`nodes.${action}`, { clusterId: this.#clusterId, node });
    } catch (error) {
      this.#failed(action, error);
    } finally {
      const running = new Map(this.running);
      running.delete(node);
      this.running = running;
    }
  }

  /** `otherPorts`: where another program has a node's, it gets free ones. */
  async power(on: boolean, otherPorts = false): Promise<void> {
    if (this.clusterBusy !== null) return;
    this.failure = null;
    this.clusterBusy = on ? 'start' : 'stop';
    try {
      const clusterId = this.#clusterId;
      if (on) await this.#client.call('clusters.start', { clusterId, otherPorts });
      else await this.#client.call('clusters.stop', { clusterId });
    } catch (error) {
      this.#failed(on ? 'start' : 'stop', error);
    } finally {
      this.clusterBusy = null;
    }
  }

  #failed(action: NodeAction, error: unknown): void {
    this.failure = failureOf(action, error);
  }
}
