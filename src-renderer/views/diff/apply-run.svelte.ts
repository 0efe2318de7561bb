import type { ContractClient, StreamHandle, StreamHandlers } from '#api/client.ts';
import type { DiffPreview, DiffSelection, SideName } from '#contract/diff/diff.ts';
import { DIFF_KINDS, type DiffKind } from '#contract/diff/kinds.ts';
import type { BulkProgress } from '#contract/keys/bulk.ts';

const SAMPLE_KEYS = 50;

export type Effect = 'create' | 'overwrite' | 'delete';

export interface ApplyChoice {
  to: SideName;
  selection: DiffSelection;
  /** The effects that are offered, and whether each is ticked at first. */
  effects: Partial<Record<Effect, boolean>>;
  includesLeased: boolean;
}

/** Previews, applies and undoes differences. Once writing has started, the main process continues without the UI. */
export class ApplyRun {
  phase = $state<'preview' | 'running' | 'ended' | 'undoing' | 'undone'>('preview');
  preview = $state.raw<DiffPreview | null>(null);
  progress = $state.raw<BulkProgress | null>(null);
  error = $state.raw<unknown>(null);
  effects = $state<ApplyChoice['effects']>({});
  includesLeased = $state(false);
  hasWritten = false;
  readonly #client: ContractClient;
  readonly #target: { id: string; clusterId: string; to: SideName; selection: DiffSelection };
  #stream: StreamHandle | null = null;
  #appliedId = '';

  /** `id` is the comparison, and `clusterId` the cluster that is written. */
  constructor(client: ContractClient, id: string, clusterId: string, choice: ApplyChoice) {
    const { to, selection } = choice;
    this.#client = client;
    this.#target = { id, clusterId, to, selection };
    this.effects = choice.effects;
    this.includesLeased = choice.includesLeased;
    client.call('diff.preview', { id, selection, limit: SAMPLE_KEYS }).then(
      (preview) => {
        this.preview = preview;
      },
      (error: unknown) => {
        this.error = error;
      },
    );
  }

  effectOf(kind: DiffKind): Effect {
    if (kind === 'changed') return 'overwrite';
    return kind === this.#target.to ? 'delete' : 'create';
  }

  /** The kinds of differences that will be applied. */
  get kinds(): DiffKind[] {
    return DIFF_KINDS.filter((kind) => this.effects[this.effectOf(kind)] === true);
  }

  get leased(): number {
    return this.kinds.reduce((sum, kind) => sum + (this.preview?.[kind].leased ?? 0), 0);
  }

  get writes(): number {
    const keys = this.kinds.reduce((sum, kind) => sum + (this.preview?.[kind].keys ?? 0), 0);
    return this.includesLeased ? keys : keys - this.leased;
  }

  get isWriting(): boolean {
    return this.phase === 'running' || this.phase === 'undoing';
  }

  get canUndo(): boolean {
    if (this.phase === 'undone') return this.progress?.ended !== 'done';
    return this.phase === 'ended' && this.progress?.canUndo === true;
  }

  run(): void {
    if (this.phase !== 'preview' || this.writes === 0) return;
    const { kinds } = this;
    const input = { ...this.#target, kinds, skipsLeased: !this.includesLeased, stays: true };
    this.#stream = this.#client.open('diff.apply', input, this.#follow('running', 'ended'));
  }

  undo(): void {
    if (!this.canUndo) return;
    if (this.phase === 'ended') this.#appliedId = this.progress?.id ?? '';
    const input = { clusterId: this.#target.clusterId, id: this.#appliedId, stays: true };
    this.#stream = this.#client.open('keys.bulkUndo', input, this.#follow('undoing', 'undone'));
  }

  /** Stops after the current transaction. */
  stop(): void {
    if (this.progress === null) return;
    const input = { clusterId: this.#target.clusterId, id: this.progress.id };
    this.#client.call('keys.bulkCancel', input).catch(() => {});
  }

  dispose(): void {
    this.#stream?.close();
  }

  #follow(during: ApplyRun['phase'], after: ApplyRun['phase']): StreamHandlers<'diff.apply'> {
    const former = { phase: this.phase, progress: this.progress };
    this.phase = during;
    this.progress = null;
    this.error = null;
    return {
      onItems: (items) => {
        this.progress = items.at(-1) ?? this.progress;
        this.hasWritten = true;
      },
      onEnd: (error) => {
        this.error = error;
        // Without any progress the operation was rejected, and can be tried again.
        Object.assign(this, this.progress === null ? former : { phase: after });
      },
    };
  }
}
