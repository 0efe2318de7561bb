import type { ContractClient } from '#api/client.ts';
import { displayBytes } from '#lib/bytes.ts';
import { type BulkKind, BulkModel } from './bulk-model.svelte.ts';

/** Why a change that was submitted has not been made, although no request has failed. */
export type Obstacle =
  'exists' | 'forbidden' | 'same' | 'leased' | 'missing' | 'modified' | 'leaseEnded' | 'tooLarge';

/**
 * Renames or duplicates one key, or sets its lease. It is the bulk operation, with its conditions and its undo, but the
 * preview leads straight to the write unless that would overwrite another key.
 */
export class OneKeyChange extends BulkModel {
  readonly key: Uint8Array;
  /** Called when the write has changed or skipped the key, even if its dialog has been closed. */
  onend: (skipped: Obstacle | null) => void = () => {};
  /** What kept the last write from changing the key. */
  #skipped = $state<Obstacle | null>(null);

  constructor(
    client: ContractClient,
    clusterId: string,
    kind: Exclude<BulkKind, 'delete'>,
    key: Uint8Array,
  ) {
    super(client, clusterId, {
      scope: { kind: 'keys', keys: [key] },
      kind,
      from: displayBytes(key),
    });
    this.key = key;
  }

  override get places(): BulkModel['places'] {
    return super.places.map(({ key }) => ({ key, isPrefix: false }));
  }

  get isBusy(): boolean {
    return this.phase === 'checking' || this.isWriting;
  }

  get obstacle(): Obstacle | null {
    const { check, phase } = this;
    if (phase !== 'checked' || check === null) return this.#skipped;
    if (this.denial !== null) return check.forbidden && this.kind !== 'lease' ? 'forbidden' : null;
    if (check.replaces > 0) return 'exists';
    if (check.writes > 0) return null;
    if (check.leased) return 'leased';
    return check.missing ? 'missing' : 'same';
  }

  /** Makes the change, or stops at an obstacle. Only `run` overwrites a key, and only the version that was found here. */
  submit(): void {
    if (this.isBusy || this.isOver || this.obstacle === 'exists') return;
    this.edited();
    this.startCheck();
  }

  override edited(): void {
    if (this.isWriting || this.isOver) return;
    this.rules = { ...this.rules, overwrite: false };
    this.#skipped = null;
    super.edited();
  }

  protected override checked(): void {
    if (this.check?.kept && !this.rules.overwrite) {
      this.rules = { ...this.rules, overwrite: true };
      this.startCheck();
    } else if (this.obstacle === null) this.run();
  }

  protected override ended(): void {
    const { progress, error } = this;
    // The dialog shows the outcome of the operation if that is unknown.
    if (progress?.ended == null || progress.uncertain > 0 || progress.unverified) return;
    if (progress.changed > 0) {
      if (error === null) this.onend(null);
      return;
    }
    this.begin('form');
    this.error = error;
    if (error !== null) return;
    this.#skipped =
      progress.leaseEnded > 0 ? 'leaseEnded' : progress.tooLarge ? 'tooLarge' : 'modified';
    this.onend(this.#skipped);
  }
}
