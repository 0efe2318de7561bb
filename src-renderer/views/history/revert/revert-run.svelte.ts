import type { ContractClient } from '#api/client.ts';
import { CallCheckedRun } from '#components/operations/call-checked-run.ts';
import {
  type ChangeCheck,
  ChangeRun,
  type Handlers,
} from '#components/operations/change-run.svelte.ts';
import type {
  ChangeKind,
  HistoryFilter,
  RevertCheck,
  SelectedRevision,
} from '#contract/history/history.ts';
import type { BulkProgress, UndoCheck } from '#contract/keys/bulk.ts';
import type { KeyOperation } from '#contract/keys/operations.ts';

export interface RevisionTarget {
  /** The newest revision. */
  revision: number;
  filter: HistoryFilter;
  /** The verb of the button that opened the dialog. */
  verb: 'revert' | 'restore';
  /** Set instead of `selection` to revert only these keys of the revision. */
  keys?: HistoryFilter['prefix'][];
  /** Newest first. */
  selection?: SelectedRevision[];
  /** The folders in which unselected changes are reported. In the parent folder, only those of the same `kind` are. */
  folders?: Partial<Record<'before' | 'among' | 'after' | 'parent', string | undefined>>;
  /** What all changes did, if there are several. */
  kind?: ChangeKind | undefined;
  /** The selection comes from net changes, which may have missed similar ones. */
  isNet?: boolean;
  /** Describes the matches that Select all has left out. */
  omission?: string;
  /** The compact revision, if similar changes may have preceded it. */
  cutAt?: number;
}

export type RevertTarget = RevisionTarget | { operation: KeyOperation; title: string };

/** Reverts revisions from the server's history. */
export class RevertRun extends ChangeRun<ChangeCheck & RevertCheck> {
  includesLeased = $state(false);
  skipsUnwritable = $state(false);
  skipsTerminating: true | undefined;
  protected override readonly writeAction = 'history.revert';
  readonly #target: RevisionTarget;

  constructor(client: ContractClient, clusterId: string, target: RevisionTarget) {
    super(client, clusterId);
    this.#target = target;
  }

  includeLeased(isOn: boolean): void {
    this.includesLeased = isOn;
    this.startCheck();
  }

  skipUnwritable(isOn: boolean): void {
    this.skipsUnwritable = isOn;
    this.startCheck();
  }

  protected get writes(): number {
    return keysWritten(this.check);
  }

  protected openCheck({ onItems, onEnd }: Handlers<ChangeCheck & RevertCheck>): void {
    const input = { ...this.#input, acceptsDenial: true };
    this.task.run(this.client, 'history.revertCheck', input, {
      onItems: (checks) =>
        onItems(checks.map((check) => ({ ...check, revision: check.checkedAt }))),
      onEnd,
    });
  }

  protected openRun(checkedAt: number, handlers: Handlers<BulkProgress>): void {
    const input = { ...this.#input, checkedAt, digest: this.check?.digest ?? '', stays: true };
    this.task.run(this.client, 'history.revert', input, handlers);
  }

  get #input() {
    const { clusterId, includesLeased, skipsUnwritable, skipsTerminating } = this;
    const { revision, filter, keys, selection } = this.#target;
    const rules = { includesLeased, attachesLeases: true, skipsUnwritable, skipsTerminating };
    return { clusterId, revision, filter, keys, selection, ...rules };
  }
}

/** Undoes an operation from its journal. */
export class UndoRun extends CallCheckedRun<UndoCheck> {
  protected override readonly writeAction = 'keys.bulkUndo';
  readonly #operation: KeyOperation;

  constructor(client: ContractClient, clusterId: string, operation: KeyOperation) {
    super(client, clusterId);
    this.#operation = operation;
  }

  override get writesPerKey(): number {
    return this.#operation.writesPerKey;
  }

  protected get writes(): number {
    return keysWritten(this.check) * this.writesPerKey;
  }

  protected readPreview(signal: AbortSignal): Promise<UndoCheck> {
    return this.client.call('keys.undoCheck', { ...this.#input, acceptsDenial: true }, { signal });
  }

  protected openRun(_revision: number, handlers: Handlers<BulkProgress>): void {
    this.task.run(this.client, 'keys.bulkUndo', { ...this.#input, stays: true }, handlers);
  }

  /** A call cannot show the progress of a download, so an undo omits a check that needs one, and reports that. */
  get #input() {
    return { clusterId: this.clusterId, id: this.#operation.id, ifExpensive: 'skip' } as const;
  }
}

function keysWritten(check: UndoCheck | null): number {
  return check === null ? 0 : check.restores + check.deletes + check.uncertain;
}
