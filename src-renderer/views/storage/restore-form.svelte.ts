import { Call } from '#api/call.svelte.ts';
import type { ContractClient } from '#api/client.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { nameOfCopy, nameProblem } from '#lib/cluster-names.ts';

export type RestoreProblem = 'restoreNoFile' | 'restoreRelative' | 'restoreNoConsent';

/** The form that restores a snapshot into a new local cluster. */
export class RestoreForm {
  name = $state('');
  file = $state('');
  nodes = $state<'1' | '3' | '5'>('3');
  readonly call = new Call();
  /** The user has agreed to restore a file that cannot be verified. */
  consent = $state(false);
  /** The path of a file that was found to have no checksum. */
  #unchecked = $state<string | null>(null);
  /** The database that the user chose from an archive with several. */
  #chosen = $state.raw<{ file: string; entry: string } | null>(null);
  readonly #client: Pick<ContractClient, 'call'>;
  readonly #clusters: () => readonly ClusterSummary[];

  constructor(
    client: Pick<ContractClient, 'call'>,
    clusterName: string,
    clusters: () => readonly ClusterSummary[],
  ) {
    this.#client = client;
    this.#clusters = clusters;
    this.name = nameOfCopy(clusterName, clusters(), 'restored');
  }

  /** The new cluster is listed before the restore has ended. */
  readonly nameProblem = $derived.by(() =>
    this.call.isRunning ? null : nameProblem(this.name, this.#clusters()),
  );

  readonly entry: string | null = $derived.by(() =>
    this.#chosen?.file === this.file.trim() ? this.#chosen.entry : null,
  );

  readonly isUnchecked = $derived(this.#unchecked === this.file.trim());

  readonly problem: RestoreProblem | null = $derived.by(() => {
    const file = this.file.trim();
    if (file === '') return 'restoreNoFile';
    if (!/^(\/|[A-Za-z]:[\\/]|\\\\)/.test(file)) return 'restoreRelative';
    return this.isUnchecked && !this.consent ? 'restoreNoConsent' : null;
  });

  /** The restore was rejected because the file has no checksum. */
  get needsConsent(): boolean {
    return this.call.error?.code === 'Conflict';
  }

  choose(entry: string): void {
    this.#chosen = { file: this.file.trim(), entry };
    this.call.reset();
  }

  /** Returns the new cluster, or null if the restore failed (see `call`) or needs the user's consent. */
  async submit(): Promise<ClusterSummary | null> {
    if (this.problem !== null || this.nameProblem !== null) return null;
    const file = this.file.trim();
    const input = {
      name: this.name.trim(),
      nodes: Number(this.nodes) as 1 | 3 | 5,
      restoreFrom: file,
      ...(this.entry !== null && { restoreEntry: this.entry }),
      checkedOnly: !(this.isUnchecked && this.consent),
    };
    const write = { action: 'snapshots.restore', clusterId: null, subject: input.name } as const;
    const result = await this.call.write(write, () =>
      this.#client.call('clusters.createLocal', input),
    );
    if (result.ok) return result.value;
    if (this.needsConsent) {
      this.#unchecked = file;
      this.consent = false;
    } else if (result.error !== null) this.#chosen = null;
    return null;
  }
}
