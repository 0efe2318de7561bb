import { Call } from '#api/call.svelte.ts';
import { ContractCallError, type ContractClient, errorText, isPortTaken } from '#api/client.ts';
import { ClusterModel } from '#api/cluster-model.ts';
import type { Withdrawal } from '#contract/clusters/lease-holders.ts';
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
  { kind: 'node'; action: StopAction; node: string; evidence: Evidence } | { kind: 'cluster' };

/** A failed action. */
export interface Failure {
  action: NodeAction;
  text: string;
  isPortTaken: boolean;
}

/** Returns the reason why a stopped cluster failed to start at app launch, if any. */
export function startFailureOf({ health, startFailure }: ClusterSummary): Failure | null {
  if (health !== 'stopped' || startFailure === undefined) return null;
  const error = ContractCallError.from(startFailure);
  return { action: 'start', text: errorText(error), isPortTaken: isPortTaken(error) };
}

/** Starts and stops nodes, and requires confirmation unless fresh evidence shows that the cluster keeps serving. */
export class NodeActions extends ClusterModel<Pick<ContractClient, 'call'>> {
  pending = $state.raw<Pending | null>(null);
  /** The action in progress, by node name. `check` collects the evidence for an action. */
  running = $state.raw<ReadonlyMap<string, NodeAction | 'check'>>(new Map());
  readonly #powerCall = new Call();
  #powerAction = $state<'start' | 'stop'>('start');
  /** Nodes are acted on concurrently, each with its own call. This is the last one that failed. */
  #failed = $state.raw<{ action: NodeAction; call: Call } | null>(null);
  readonly #onStopped: (result: Withdrawal) => void;

  constructor(
    client: Pick<ContractClient, 'call'>,
    clusterId: string,
    onStopped: (result: Withdrawal) => void = () => {},
  ) {
    super(client, clusterId);
    this.#onStopped = onStopped;
  }

  get clusterBusy(): 'start' | 'stop' | null {
    return this.#powerCall.isRunning ? this.#powerAction : null;
  }

  /** The last failure. It is cleared by the next action or when the user dismisses it. */
  get failure(): Failure | null {
    if (this.#failed === null) return null;
    const { action, call } = this.#failed;
    return call.error && { action, text: call.errorText, isPortTaken: isPortTaken(call.error) };
  }

  /** Marks `failure` as displayed, for as long as the calling effect lasts. */
  showFailure(): (() => void) | undefined {
    return this.#failed?.call.shown();
  }

  dismissFailure(): void {
    this.#failed = null;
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
    const evidence: Evidence = await this.client
      .call('diagnosis.run', { clusterId: this.clusterId, depth: 'progress' })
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
    const { clusterId } = this;
    const name = `nodes.${action}` as const;
    const call = new Call();
    this.dismissFailure();
    this.#setRunning(node, action);
    const result = await call.write({ action: name, clusterId, subject: node }, () =>
      this.client.call(name, { clusterId, node }),
    );
    this.#setRunning(node, null);
    if (!result.ok) this.#failed = { action, call };
  }

  /** Starts or stops the cluster. With `otherPorts`, a node whose ports are in use moves to free ones. */
  async power(on: boolean, otherPorts = false): Promise<void> {
    if (this.clusterBusy !== null) return;
    const { clusterId } = this;
    const action = on ? 'start' : 'stop';
    this.dismissFailure();
    this.#powerAction = action;
    const result = await this.#powerCall.write<unknown>(
      { action: `clusters.${action}`, clusterId },
      () =>
        on
          ? this.client.call('clusters.start', { clusterId, otherPorts })
          : this.client.call('clusters.stop', { clusterId }).then(this.#onStopped),
    );
    if (!result.ok) this.#failed = { action, call: this.#powerCall };
  }

  #setRunning(node: string, action: NodeAction | 'check' | null): void {
    const running = new Map(this.running);
    if (action === null) running.delete(node);
    else running.set(node, action);
    this.running = running;
  }
}
