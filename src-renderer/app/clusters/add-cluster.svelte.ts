import { Call } from '#api/call.svelte.ts';
import type { ContractClient } from '#api/client.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { MAX_CLUSTER_NAME_CHARS } from '#lib/limits.ts';
import { LocalOptions } from './local-options.svelte.ts';

export type NameProblem = 'errName' | 'errNameLong' | 'errNameTaken';
export type PortProblem = 'errPort';
export type NodeCount = '1' | '3' | '5' | '7';

export function nameProblem(name: string, others: readonly ClusterSummary[]): NameProblem | null {
  const trimmed = name.trim();
  if (trimmed === '') return 'errName';
  if (trimmed.length > MAX_CLUSTER_NAME_CHARS) return 'errNameLong';
  return others.some((other) => other.name === trimmed || other.id === trimmed)
    ? 'errNameTaken'
    : null;
}

/** Returns an unused name: "dev", "dev-2", and so on. */
export function freeName(base: string, others: readonly ClusterSummary[]): string {
  const taken = new Set(others.flatMap(({ id, name }) => [id, name]));
  let name = base;
  for (let i = 2; taken.has(name); i++) name = `${base}-${i}`;
  return name;
}

/** Returns an unused name for a duplicate. It leaves space for a number. */
export function nameOfCopy(name: string, others: readonly ClusterSummary[]): string {
  return freeName(`${name.slice(0, MAX_CLUSTER_NAME_CHARS - 10)}-copy`, others);
}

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
