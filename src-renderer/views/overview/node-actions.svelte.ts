import type { ClusterSummary } from '../../../src-main/contract/clusters/summary.ts';
import type { ClusterOverview } from '../../../src-main/contract/overview/overview.ts';
import {
  ContractCallError,
  type ContractClient,
  errorText,
  isPortTaken,
} from '../../api/client.ts';

/** Actions that bring a node online. All other actions take it offline. */
type StartAction = 'start' | 'resume';
type StopAction = 'stop' | 'kill' | 'restart' | 'pause';
export type NodeAction = StartAction | StopAction;

/** An action awaiting confirmation: it would lose quorum, stops the cluster, or may have been chosen by mistake. */
export type Pending = { kind: 'node'; action: StopAction; node: string } | { kind: 'cluster' };

/** A failed action. */
export interface Failure {
  action: NodeAction;
  text: string;
  isPortTaken: boolean;
}

function failureOf(action: NodeAction, error: unknown): Failure {
  return { action, text: errorText(error), isPortTaken: isPortTaken(error) };
}

/** Returns the reason why a stopped cluster failed to start at app launch, if any. */
export function startFailureOf({ health, startFailure }: ClusterSummary): Failure | null {
  if (health !== 'stopped' || startFailure === undefined) return null;
  return failureOf('start', ContractCallError.from(startFailure));
}

/** Returns the number of voters that would remain online without this node. */
export function votersWithout(node: string, { nodes, voting }: ClusterOverview): number {
  const role = nodes.find(({ name }) => name === node)?.role;
  return voting.up - (role === 'leader' || role === 'follower' || role === 'serving' ? 1 : 0);
}

/** Starts and stops nodes, and requires confirmation if an action would lose quorum. */
export class NodeActions {
  pending = $state.raw<Pending | null>(null);
  /** The action in progress, by node name. */
  running = $state.raw<ReadonlyMap<string, NodeAction>>(new Map());
  clusterBusy = $state<'start' | 'stop' | null>(null);
  /** The last failure. It is cleared by the next action or when the user dismisses it. */
  failure = $state.raw<Failure | null>(null);
  readonly #client: Pick<ContractClient, 'call'>;
  readonly #clusterId: string;

  constructor(client: Pick<ContractClient, 'call'>, clusterId: string) {
    this.#client = client;
    this.#clusterId = clusterId;
  }

  /**
   * Runs the action, or leaves it pending if it would lose quorum. With `isTyped` (the command palette), any action
   * that takes a node offline needs confirmation, because a name is easily mistyped.
   */
  request(action: NodeAction, node: string, overview: ClusterOverview, isTyped = false): void {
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

  requestStopCluster(): void {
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

  /** Starts or stops the cluster. With `otherPorts`, a node whose ports are in use moves to free ones. */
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
