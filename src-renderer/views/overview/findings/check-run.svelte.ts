import { Call } from '#api/call.svelte.ts';
import type { ContractClient } from '#api/client.ts';
import { ClusterModel } from '#api/cluster-model.ts';
import type { CallInput } from '#contract/calls.ts';

/** Hashing a database of several gigabytes takes longer than the default time limit. */
const COMPARE_WITHIN_MS = 60_000;

export type CheckRunKind = 'all' | 'compare';

const PLANS: Readonly<Record<CheckRunKind, Omit<CallInput<'diagnosis.run'>, 'clusterId'>>> = {
  all: { depth: 'full' },
  compare: { depth: 'full', hash: true, withinMs: COMPARE_WITHIN_MS },
};

/** Runs a full diagnosis on request. Its findings arrive through the overview stream. */
export class CheckRun extends ClusterModel<Pick<ContractClient, 'call'>> {
  readonly call = new Call();
  finishedAtMs = $state<number | null>(null);
  #kind = $state<CheckRunKind>('all');

  get running(): CheckRunKind | null {
    return this.call.isRunning ? this.#kind : null;
  }

  async start(kind: CheckRunKind): Promise<void> {
    if (this.call.isRunning) return;
    this.#kind = kind;
    this.finishedAtMs = null;
    const input = { clusterId: this.clusterId, ...PLANS[kind] };
    const result = await this.call.read(() => this.client.call('diagnosis.run', input));
    if (result.ok) this.finishedAtMs = result.value.atMs;
  }
}
