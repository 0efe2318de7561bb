import { type ContractClient, errorText } from '#api/client.ts';
import type { CallInput } from '#contract/calls.ts';

/** Hashing a database of several gigabytes takes longer than the default time limit. */
const COMPARE_WITHIN_MS = 60_000;

export type CheckRunKind = 'all' | 'compare';

const PLANS: Readonly<Record<CheckRunKind, Omit<CallInput<'diagnosis.run'>, 'clusterId'>>> = {
  all: { depth: 'full' },
  compare: { depth: 'full', hash: true, withinMs: COMPARE_WITHIN_MS },
};

/** Runs a full diagnosis on request. Its findings arrive through the overview stream. */
export class CheckRun {
  running = $state<CheckRunKind | null>(null);
  finishedAtMs = $state<number | null>(null);
  failure = $state<string | null>(null);
  readonly #client: Pick<ContractClient, 'call'>;
  readonly #clusterId: string;

  constructor(client: Pick<ContractClient, 'call'>, clusterId: string) {
    this.#client = client;
    this.#clusterId = clusterId;
  }

  async start(kind: CheckRunKind): Promise<void> {
    if (this.running !== null) return;
    this.running = kind;
    this.finishedAtMs = null;
    this.failure = null;
    try {
      const input = { clusterId: this.#clusterId, ...PLANS[kind] };
      this.finishedAtMs = (await this.#client.call('diagnosis.run', input)).atMs;
    } catch (error) {
      this.failure = errorText(error);
    } finally {
      this.running = null;
    }
  }
}
