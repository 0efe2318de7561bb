import { Call, type Write } from '#api/call.svelte.ts';
import { ClusterModel } from '#api/cluster-model.ts';
import { ContractCallError } from '#api/errors.ts';
import { Task } from '#api/task.svelte.ts';
import type { CompareSummary } from '#contract/compare/compare.ts';
import type { BulkProgress } from '#contract/keys/bulk.ts';
import type { PlanPreview, PlanRules } from '#contract/keys/plan.ts';

/**
 * `form` waits for input, and `checked` shows the preview. `ended` and `undone` mean that the change or its undo has
 * stopped, whether or not it completed.
 */
export type ChangePhase =
  | 'form'
  /** A file is being uploaded to the main process. */
  | 'reading'
  | 'checking'
  | 'checked'
  | 'running'
  | 'ended'
  | 'undoing'
  | 'undone';

export type ChangeCheck = PlanPreview<CompareSummary>;

export interface Handlers<T> {
  onItems(items: readonly T[]): void;
  onEnd(error: unknown): void;
  write?: Write;
}

/**
 * Previews, runs and undoes a change to many keys. Once writing has started, the main process continues even if the UI
 * is closed.
 */
export abstract class ChangeRun<Check extends ChangeCheck> extends ClusterModel {
  phase = $state<ChangePhase>('form');
  check = $state.raw<Check | null>(null);
  rules = $state.raw<PlanRules>({});
  progress = $state.raw<BulkProgress | null>(null);
  error = $state.raw<unknown>(null);
  /** Whether `error` prevented the change from starting, so that it can be retried. */
  isRefused = $state(false);
  /** Whether the change or its undo may have written any keys. */
  hasWritten = $state(false);
  /** Runs the preview, the change or its undo. `openCheck` and `openRun` must start their streams with it. */
  protected readonly task = new Task();
  /** Attach it to the dialog. Without one, the failure of the change or its undo becomes a toast. */
  readonly shown = this.task.shown;
  /** Names the change in that toast. */
  protected readonly writeAction: Write['action'] = 'keys.bulkRun';
  /** The ID of the operation being undone. An undo may take several attempts. */
  #undoId: string | null = null;
  /** The preview that is being repeated with other rules. */
  #former = $state.raw<Check | null>(null);
  /** The user has cancelled an operation that has not reported its ID yet. */
  #isCancelPending = false;

  protected abstract openCheck(handlers: Handlers<Check>): void;
  protected abstract openRun(revision: number, handlers: Handlers<BulkProgress>): void;

  /** Called when a preview is complete. */
  protected checked(): void {}
  /** Called when the change or its undo has stopped. */
  protected ended(): void {}

  /** A move takes two writes per key: a put and a delete. */
  get writesPerKey(): number {
    return 1;
  }

  /** The number of writes in the preview, or 0 if the change cannot run. */
  get writes(): number {
    const { writes = 0, deletes = 0, uncertain = 0 } = this.preview ?? {};
    return (writes + deletes + uncertain) * this.writesPerKey;
  }

  /** The finished preview. It stays while another rule is being previewed, so that the rule's control keeps the focus. */
  get preview(): Check | null {
    if (this.phase === 'checking') return this.#former;
    return this.check?.isDone ? this.check : null;
  }

  get isWriting(): boolean {
    return this.phase === 'running' || this.phase === 'undoing';
  }

  get isOver(): boolean {
    return this.phase === 'ended' || this.phase === 'undone';
  }

  /** Whether the connection to the main process was lost. The operation continues there without progress updates. */
  get isLost(): boolean {
    return this.isOver && this.progress?.ended === null;
  }

  /** Whether a change that failed before it reported any progress may have been applied nevertheless. */
  get mayHaveStarted(): boolean {
    const outcome = this.task.error?.outcome;
    return outcome === 'unknown' || outcome === 'applied';
  }

  /** The text of the last write's error, with a warning about its outcome. */
  get writeErrorText(): string {
    return this.task.errorText;
  }

  /** Why the user's role does not permit the previewed change. */
  get denial(): ContractCallError | null {
    const error = this.check?.denial?.error;
    return error === undefined ? null : ContractCallError.from(error);
  }

  get canRun(): boolean {
    return this.phase === 'checked' && this.writes > 0 && this.denial === null;
  }

  /** The undo action on offer: undo the change, or resume an incomplete undo. */
  get undoAction(): 'undo' | 'undoRest' | null {
    const { phase, progress } = this;
    if (progress === null || this.isLost) return null;
    if (phase === 'ended') return progress.canUndo ? 'undo' : null;
    return phase === 'undone' && progress.ended !== 'done' ? 'undoRest' : null;
  }

  /** The progress of the current phase, from 0 to 1. */
  get share(): number {
    const { check, progress, writes } = this;
    if (check === null) return 0;
    if (this.phase === 'checking') return check.total === 0 ? 0 : check.scanned / check.total;
    return progress === null || writes === 0 ? 0 : (progress.changed + progress.conflicts) / writes;
  }

  /** Starts the preview, which writes nothing. */
  startCheck(): void {
    if (this.isWriting || this.phase === 'checking') return;
    this.begin('checking');
    this.openCheck({
      onItems: (items) => {
        this.check = items.at(-1) ?? this.check;
      },
      onEnd: (error) => {
        this.error = error;
        this.phase = error === null && this.check?.isDone === true ? 'checked' : 'form';
        if (this.phase === 'checked') this.checked();
      },
    });
  }

  /** Changes some rules, and previews the change again. */
  setRules(rules: PlanRules): void {
    const { preview } = this;
    this.rules = { ...this.rules, ...rules };
    this.edited();
    this.startCheck();
    this.#former = preview;
  }

  /** Runs the previewed change. */
  run(): void {
    const { check } = this;
    if (!this.canRun || check === null) return;
    this.#follow('running', 'ended', (handlers) => this.openRun(check.revision, handlers));
  }

  /** Undoes the change, or resumes an incomplete undo. */
  undo(): void {
    if (this.undoAction === 'undo') this.#undoId = this.progress?.id ?? null;
    if (this.undoAction === null || this.#undoId === null) return;
    const input = {
      clusterId: this.clusterId,
      id: this.#undoId,
      stays: true,
      ifExpensive: 'skip',
    } as const;
    this.#follow('undoing', 'undone', (handlers) =>
      this.task.run(this.client, 'keys.bulkUndo', input, handlers),
    );
  }

  /** Discards the preview because the form has changed. */
  edited(): void {
    if (!this.isWriting && !this.isOver) this.begin('form');
  }

  /**
   * Cancels the preview, or stops the change after its current transaction. The final progress shows how far it got.
   */
  cancel(): void {
    this.#isCancelPending = this.isWriting && this.progress === null;
    if (!this.isWriting) this.edited();
    else if (this.progress !== null) {
      const input = { clusterId: this.clusterId, id: this.progress.id };
      const write = { action: 'keys.bulkCancel', clusterId: this.clusterId } as const;
      void new Call().write(write, () => this.client.call('keys.bulkCancel', input));
    }
  }

  /** Cancels the preview. A running change is followed to its end, so that its failure is reported. */
  dispose(): void {
    this.task.cancelUnlessWriting();
  }

  /** Closes the current stream, discards the preview and enters `phase`. */
  protected begin(phase: ChangePhase): void {
    this.task.cancel();
    this.check = null;
    this.#former = null;
    this.error = null;
    this.isRefused = false;
    this.phase = phase;
  }

  #follow(
    during: ChangePhase,
    after: ChangePhase,
    open: (handlers: Handlers<BulkProgress>) => void,
  ): void {
    const former = { phase: this.phase, progress: this.progress };
    this.progress = null;
    this.error = null;
    this.isRefused = false;
    this.#isCancelPending = false;
    this.phase = during;
    const action = during === 'undoing' ? 'keys.bulkUndo' : this.writeAction;
    open({
      write: { action, clusterId: this.clusterId },
      onItems: (items) => {
        this.progress = items.at(-1) ?? this.progress;
        if (this.progress?.canUndo) this.hasWritten = true;
        if (this.#isCancelPending) this.cancel();
      },
      onEnd: (error) => {
        this.error = error;
        this.phase = after;
        this.isRefused = this.progress === null;
        if (this.isRefused) Object.assign(this, former);
        else this.ended();
      },
    });
  }
}
