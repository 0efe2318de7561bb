import { asCallError, type ContractClient } from '#api/client.ts';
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
  isRunning = $state(false);
  /** Whether the key changed between the preview and the write. */
  hasConflict = $state(false);
  error = $state.raw<unknown>(null);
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
    if (present.kind !== 'ready' || !this.canRun || this.isRunning) return false;
    this.isRunning = true;
    this.hasConflict = false;
    this.error = null;
    try {
      const written = await this.client.call('keys.put', {
        clusterId: this.clusterId,
        key: this.old.key,
        value: this.old.value,
        expectModRevision: present.detail?.modRevision ?? 0,
        expectValue: present.detail?.value,
        undoable: true,
      });
      this.undoId = written.undoId;
      return true;
    } catch (error) {
      if (asCallError(error).code === 'Conflict') {
        this.hasConflict = true;
        await this.read();
      } else {
        this.error = error;
      }
      return false;
    } finally {
      this.isRunning = false;
    }
  }
}
