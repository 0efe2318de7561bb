import { Call } from '#api/call.svelte.ts';
import type { ContractClient } from '#api/client.ts';
import type { KeyDetail } from '#contract/keys/rows.ts';
import { equalBytes } from '#lib/bytes.ts';

export type Present =
  | { kind: 'reading' }
  | { kind: 'ready'; detail: KeyDetail | null }
  | { kind: 'failed'; error: unknown };

/** Restores the past value of one key, with a diff against its current value. */
export class RestorePlan {
  readonly old: KeyDetail;
  readonly revision: number;
  present = $state.raw<Present>({ kind: 'reading' });
  readonly call = new Call();
  /** The operation that undoes the restore. */
  undoId: string | undefined;
  readonly client: ContractClient;
  readonly clusterId: string;

  constructor(client: ContractClient, clusterId: string, old: KeyDetail, revision: number) {
    this.client = client;
    this.clusterId = clusterId;
    this.old = old;
    this.revision = revision;
  }

  readonly isSame: boolean = $derived.by(() => {
    const { present } = this;
    const detail = present.kind === 'ready' ? present.detail : null;
    return detail !== null && equalBytes(detail.value, this.old.value);
  });

  readonly canRun: boolean = $derived(this.present.kind === 'ready' && !this.isSame);

  /** Whether the key changed between the preview and the write. */
  get hasConflict(): boolean {
    return this.call.error?.code === 'Conflict';
  }

  /** Reads the current value. */
  async read(): Promise<void> {
    this.present = { kind: 'reading' };
    try {
      const input = { clusterId: this.clusterId, key: this.old.key };
      const detail = await this.client.call('keys.get', input);
      this.present = { kind: 'ready', detail };
    } catch (error) {
      this.present = { kind: 'failed', error };
    }
  }

  /** Writes the past value and returns whether that succeeded. */
  async run(): Promise<boolean> {
    const { present } = this;
    if (present.kind !== 'ready' || !this.canRun) return false;
    const { clusterId } = this;
    const { key, value } = this.old;
    const result = await this.call.write({ action: 'keys.restore', clusterId, subject: key }, () =>
      this.client.call('keys.put', {
        clusterId,
        key,
        value,
        expectModRevision: present.detail?.modRevision ?? 0,
        expectValue: present.detail?.value,
        undoable: true,
      }),
    );
    if (result.ok) this.undoId = result.value.undoId;
    else if (this.hasConflict) await this.read();
    return result.ok;
  }
}
