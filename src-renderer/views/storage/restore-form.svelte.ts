import { ContractCallError, type ContractClient } from '#api/client.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { MAX_CLUSTER_NAME_CHARS } from '#lib/limits.ts';

export type RestoreProblem =
  | 'restoreNoName'
  | 'restoreNoFile'
  | 'restoreRelative'
  | 'restoreNoConsent';

/** The form that restores a snapshot into a new local cluster. */
export class RestoreForm {
  name = $state('');
  file = $state('');
  nodes = $state<'1' | '3' | '5'>('3');
  running = $state(false);
  error = $state.raw<unknown>(null);
  /** The user has agreed to restore a file that cannot be verified. */
  consent = $state(false);
  /** The path of a file that was found to have no checksum. */
  #unchecked = $state<string | null>(null);
  /** The database that the user chose from an archive with several. */
  #chosen = $state.raw<{ file: string; entry: string } | null>(null);
  readonly #client: Pick<ContractClient, 'call'>;

  constructor(client: Pick<ContractClient, 'call'>, clusterName: string) {
    this.#client = client;
    this.name = `${clusterName}-restored`.slice(0, MAX_CLUSTER_NAME_CHARS);
  }

  readonly entry: string | null = $derived.by(() =>
    this.#chosen?.file === this.file.trim() ? this.#chosen.entry : null,
  );

  readonly isUnchecked = $derived(this.#unchecked === this.file.trim());

  readonly problem: RestoreProblem | null = $derived.by(() => {
    const name = this.name.trim();
    if (name === '' || name.length > MAX_CLUSTER_NAME_CHARS) return 'restoreNoName';
    const file = this.file.trim();
    if (file === '') return 'restoreNoFile';
    if (!/^(\/|[A-Za-z]:[\\/]|\\\\)/.test(file)) return 'restoreRelative';
    return this.isUnchecked && !this.consent ? 'restoreNoConsent' : null;
  });

  choose(entry: string): void {
    this.#chosen = { file: this.file.trim(), entry };
    this.error = null;
  }

  /** Returns the new cluster, or null if the restore failed (see `error`) or needs the user's consent. */
  async submit(): Promise<ClusterSummary | null> {
    if (this.running || this.problem !== null) return null;
    this.running = true;
    this.error = null;
    const file = this.file.trim();
    try {
      return await this.#client.call('clusters.createLocal', {
        name: this.name.trim(),
        nodes: Number(this.nodes) as 1 | 3 | 5,
        restoreFrom: file,
        ...(this.entry !== null && { restoreEntry: this.entry }),
        checkedOnly: !(this.isUnchecked && this.consent),
      });
    } catch (error) {
      if (error instanceof ContractCallError && error.code === 'Conflict') {
        this.#unchecked = file;
        this.consent = false;
      } else {
        this.error = error;
        this.#chosen = null;
      }
      return null;
    } finally {
      this.running = false;
    }
  }
}
