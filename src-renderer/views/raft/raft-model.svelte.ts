import { Call } from '#api/call.svelte.ts';
import { ClusterModel } from '#api/cluster-model.ts';
import { Task } from '#api/task.svelte.ts';
import { type Failure, type FailureResult, takesPrefix } from '#contract/raft/failures.ts';
import type { RaftView } from '#contract/raft/raft.ts';
import {
  type ActiveFault,
  amountOf,
  type FaultKind,
  type FaultRequest,
  isLinkKind,
  isProcessKind,
  planOf,
} from './fault-plan.ts';

export const DURATIONS = { for10: 10_000, for30: 30_000, for60: 60_000, forEver: null } as const;
export type Duration = keyof typeof DURATIONS;
export const LAB_TABS = ['faults', 'clients', 'scenarios', 'reads'] as const;
export type LabTab = (typeof LAB_TABS)[number];

/** The live Raft state of a cluster, and the fault lab's form and actions. */
export class RaftModel extends ClusterModel {
  readonly #task = new Task<'raft.follow'>();
  view = $state.raw<RaftView | null>(null);
  readonly problem = $derived(this.#task.error);
  /** Injects or heals a fault. */
  readonly call = new Call();
  #doing = $state<'inject' | 'heal'>('inject');

  kind = $state<FaultKind>('isolate');
  node = $state('');
  peer = $state('');
  amount = $state(0);
  duration = $state<Duration>('for30');

  failure = $state<Failure>('leader-dies');
  prefix = $state('');

  followRaft(): void {
    const input = { clusterId: this.clusterId };
    this.#task.follow(this.client, 'raft.follow', input, {
      onLatest: (view) => this.applyView(view),
    });
  }

  applyView(view: RaftView): void {
    this.view = view;
    const names = view.members.map(({ name }) => name);
    // The leader is the default target, because its failure is the most instructive.
    if (!names.includes(this.node)) this.node = view.leader ?? names[0] ?? '';
    this.#keepPeer();
  }

  chooseKind(kind: FaultKind): void {
    this.kind = kind;
    this.amount = amountOf(kind)?.start ?? 0;
    this.#clearError();
  }

  chooseFailure(failure: Failure): void {
    this.failure = failure;
    this.#clearError();
  }

  chooseNode(node: string): void {
    this.node = node;
    this.#keepPeer();
  }

  get busy(): 'inject' | 'heal' | null {
    return this.call.isRunning ? this.#doing : null;
  }

  get request(): FaultRequest {
    const { kind, node, peer, amount, duration } = this;
    return { kind, node, peer, amount, durationMs: DURATIONS[duration] };
  }

  /** Whether the form describes a valid fault. */
  get isReady(): boolean {
    const limits = amountOf(this.kind);
    if (this.node === '' || (isLinkKind(this.kind) && this.peer === '')) return false;
    return limits === null || (this.amount >= 1 && this.amount <= limits.max);
  }

  /** Injects the selected fault. Returns whether it succeeded. */
  inject(): Promise<boolean> {
    return this.#do('inject', async () => {
      const { kind, node, durationMs } = this.request;
      const { clusterId } = this;
      if (isProcessKind(kind)) {
        await this.client.call(`nodes.${kind}`, { clusterId, node });
        return;
      }
      const nodes = planOf(this.view?.members ?? [], this.request);
      const duration = durationMs === null ? {} : { durationMs };
      await this.client.call('faults.set', { clusterId, nodes, mode: 'add', ...duration });
    });
  }

  /** Triggers the selected failure for clients. Returns null if that failed. */
  async trigger(): Promise<FailureResult | null> {
    const { failure } = this;
    const prefix = takesPrefix(failure) ? this.prefix : '';
    const input = { clusterId: this.clusterId, failure, prefix };
    let result: FailureResult | null = null;
    await this.#do('inject', async () => {
      result = await this.client.call('faults.trigger', input);
    });
    return result;
  }

  /** Removes one fault. */
  undo(fault: ActiveFault): Promise<boolean> {
    return this.#do('heal', async () => {
      const { clusterId } = this;
      const { kind, node } = fault;
      if (kind === 'paused' || kind === 'down') {
        const call = kind === 'paused' ? 'nodes.resume' : 'nodes.start';
        await this.client.call(call, { clusterId, node });
        return;
      }
      const nodes = planOf(this.view?.members ?? [], fault);
      await this.client.call('faults.set', { clusterId, nodes, mode: 'remove' });
    });
  }

  heal(): Promise<boolean> {
    return this.#do('heal', async () => {
      await this.client.call('faults.heal', { clusterId: this.clusterId });
    });
  }

  dispose(): void {
    this.#task.cancel();
  }

  async #do(what: 'inject' | 'heal', work: () => Promise<void>): Promise<boolean> {
    if (this.call.isRunning) return false;
    this.#doing = what;
    const action = what === 'inject' ? 'faults.set' : 'faults.heal';
    return (await this.call.write({ action, clusterId: this.clusterId }, work)).ok;
  }

  #clearError(): void {
    if (!this.call.isRunning) this.call.reset();
  }

  #keepPeer(): void {
    const others = (this.view?.members ?? []).filter(({ name }) => name !== this.node);
    if (!others.some(({ name }) => name === this.peer)) this.peer = others[0]?.name ?? '';
  }
}
