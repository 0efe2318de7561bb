import { SvelteMap } from 'svelte/reactivity';
import type { ContractClient } from '#api/client.ts';
import type { ContractCallError } from '#api/errors.ts';
import { CallCheckedRun } from '#components/operations/call-checked-run.ts';
import {
  type ChangeCheck,
  ChangeRun,
  type Handlers,
} from '#components/operations/change-run.svelte.ts';
import type {
  HistoryFilter,
  RevertCheck,
  RevertedKey,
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
  /** The selection comes from net changes, which may have missed similar ones. */
  isNet?: boolean;
  /** The number of selected revisions whose keys may have earlier changes that the list lacks. */
  hidingCount?: number;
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
  /** The user has confirmed that the selection is meant to leave out the unlisted changes of its keys. */
  acceptsUnlisted = $state(false);
  skipsTerminating: true | undefined;
  protected override readonly writeAction = 'history.revert';
  readonly #target: RevisionTarget;
  readonly #overwrites = new SvelteMap<string, HistoryFilter['prefix']>();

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

  /** The number of selected changes whose previous value may be from the middle of the accident. */
  get hidingCount(): number {
    return (this.#target.hidingCount ?? 0) + (this.check?.intermediate?.count ?? 0);
  }

  get overwrittenKeys(): HistoryFilter['prefix'][] {
    return [...this.#overwrites.values()];
  }

  overwrites({ key }: RevertedKey): boolean {
    return this.#overwrites.has(key.join());
  }

  /** Updates the totals without a new preview, so that the write is conditional on the value that the user has seen. */
  choose({ key, ifOverwritten, losesLease }: RevertedKey, overwrites: boolean): void {
    const { check } = this;
    if (check === null || overwrites === this.#overwrites.has(key.join())) return;
    if (overwrites) this.#overwrites.set(key.join(), new Uint8Array(key));
    else this.#overwrites.delete(key.join());
    const step = overwrites ? 1 : -1;
    const total = ifOverwritten === 'delete' ? 'deletes' : 'restores';
    const permanent = (check.permanent ?? 0) + (losesLease ? step : 0);
    this.check = {
      ...check,
      [total]: check[total] + step,
      skipped: check.skipped - step,
      permanent,
    };
  }

  /** The dialog explains keys that the role may not write, next to the choice to leave them out. */
  override get denial(): ContractCallError | null {
    return this.#hasUnwritable ? null : super.denial;
  }

  get #hasUnwritable(): boolean {
    return Boolean(this.check?.unwritable) && !this.skipsUnwritable;
  }

  protected get writes(): number {
    const isUnconfirmed = this.hidingCount > 0 && !this.acceptsUnlisted;
    return this.#hasUnwritable || isUnconfirmed ? 0 : keysWritten(this.check);
  }

  protected openCheck({ onItems, onEnd }: Handlers<ChangeCheck & RevertCheck>): void {
    this.task.run(this.client, 'history.revertCheck', this.#input, {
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
    const rules = { includesLeased, skipsUnwritable, skipsTerminating };
    const overwrites = this.overwrittenKeys;
    return { clusterId, revision, filter, keys, selection, overwrites, ...rules };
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
    return this.client.call('keys.undoCheck', this.#input, { signal });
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
