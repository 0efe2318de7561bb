import { ContractCallError, type ContractClient, errorText, isPortTaken } from '#api/client.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { type Outage, outageOf } from './outage.ts';

/** Actions that bring a node online. All other actions take it offline. */
type StartAction = 'start' | 'resume';
type StopAction = 'stop' | 'kill' | 'restart' | 'pause';
export type NodeAction = StartAction | StopAction;

/** The overview after a new probe of every member, or the reason why there is none. */
type Evidence = ClusterOverview | { error: string };

/** An action awaiting confirmation: it may lose quorum, stops the cluster, or may have been chosen by mistake. */
export type Pending =
  | { kind: 'node'; action: StopAction; node: string; evidence: Evidence }
  | { kind: 'cluster' };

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

/** Starts and stops nodes, and requires confirmation unless fresh evidence shows that the cluster keeps serving. */
export class NodeActions {
  pending = $state.raw<Pending | null>(null);
  /** The action in progress, by node name. `check` collects the evidence for an action. */
  running = $state.raw<ReadonlyMap<string, NodeAction | 'check'>>(new Map());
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
   * Runs the action, or leaves it pending if it may lose quorum. With `isTyped` (the command palette), any action
   * that takes a node offline needs confirmation, because a name is easily mistyped.
   */
  async request(action: NodeAction, node: string, isTyped = false): Promise<void> {
    if (this.running.has(node)) return;
    if (action === 'start' || action === 'resume') return this.run(action, node);
    this.pending = null;
    this.#setRunning(node, 'check');
    const evidence: Evidence = await this.#client
      .call('diagnosis.run', { clusterId: this.#clusterId, depth: 'progress' })
      .catch((error: unknown) => ({ error: errorText(error) }));
    this.#setRunning(node, null);
    const isSafe = !('error' in evidence) && this.outageOf(evidence, node).kind === 'survives';
    if (isSafe && !isTyped) await this.run(action, node);
    else this.pending = { kind: 'node', action, node, evidence };
  }

  /** Returns the effect of taking a node out of service, in addition to those that are being stopped. */
  outageOf(overview: ClusterOverview, node: string): Outage {
    const leaving = [...this.running]
      .filter(([, action]) => action !== 'check' && action !== 'start' && action !== 'resume')
      .map(([name]) => name);
    return outageOf(overview, node, leaving);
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
    this.#setRunning(node, action);
    try {
      await this.#client.call(`nodes.${action}`, { clusterId: this.#clusterId, node });
    } catch (error) {
      this.#failed(action, error);
    } finally {
      this.#setRunning(node, null);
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

  #setRunning(node: string, action: NodeAction | 'check' | null): void {
    const running = new Map(this.running);
    if (action === null) running.delete(node);
    else running.set(node, action);
    this.running = running;
  }

  #failed(action: NodeAction, error: unknown): void {
    this.failure = failureOf(action, error);
  }
}
