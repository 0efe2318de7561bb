import { Call } from '#api/call.svelte.ts';
import type { ContractClient } from '#api/client.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { nameProblem } from '#lib/cluster-names.ts';
import { LocalOptions } from './local-options.svelte.ts';

export type PortProblem = 'errPort';
export type NodeCount = '1' | '3' | '5' | '7';

/** The form that creates and starts a local cluster. */
export class LocalForm {
  name = $state('');
  nodes = $state<NodeCount>('3');
  /** Empty selects free ports. */
  port = $state('');
  readonly call = new Call();
  readonly options: LocalOptions;
  readonly portProblem = $derived.by((): PortProblem | null => {
    const text = this.port.trim();
    if (text === '') return null;
    const port = /^\d+$/.test(text) ? Number(text) : 0;
    return port >= 1_024 && port <= 65_000 ? null : 'errPort';
  });
  readonly #client: Pick<ContractClient, 'call'>;

  constructor(client: Pick<ContractClient, 'call'>, name: string) {
    this.#client = client;
    this.options = new LocalOptions(client);
    this.name = name;
  }

  /** Returns the new cluster. Returns null if a field is invalid or the call failed. */
  async submit(others: readonly ClusterSummary[]): Promise<ClusterSummary | null> {
    const isInvalid = this.portProblem !== null || this.options.isInvalid;
    if (nameProblem(this.name, others) !== null || isInvalid) return null;
    const [name, port] = [this.name.trim(), this.port.trim()];
    const write = { action: 'clusters.createLocal', clusterId: null, subject: name } as const;
    const result = await this.call.write(write, () =>
      this.#client.call('clusters.createLocal', {
        name,
        nodes: Number(this.nodes) as 1 | 3 | 5 | 7,
        ...(port === '' ? {} : { basePort: Number(port) }),
        ...this.options.input(),
      }),
    );
    return result.ok ? result.value : null;
  }
}
