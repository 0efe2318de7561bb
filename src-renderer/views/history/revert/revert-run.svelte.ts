import type { ContractClient } from '#api/client.ts';
import type { ContractCallError } from '#api/errors.ts';
import { CallCheckedRun } from '#components/operations/call-checked-run.ts';
import { ChangeRun, type Handlers } from '#components/operations/change-run.svelte.ts';
import type {
  HistoryFilter,
  RevertCheck,
  RevertedKey,
  SelectedRevision,
} from '#contract/history/history.ts';
import type { BulkProgress } from '#contract/keys/bulk.ts';
import type { KeyOperation } from '#contract/keys/operations.ts';
import type { PlanPreview } from '#contract/keys/plan.ts';
import { equalBytes } from '#lib/bytes.ts';

export interface RevisionTarget {
  /** The newest revision. */
  revision: number;
  filter: HistoryFilter;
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
export class RevertRun extends ChangeRun<RevertCheck> {
  /** The user has confirmed that the selection is meant to leave out the unlisted changes of its keys. */
  acceptsUnlisted = $state(false);
  protected override readonly writeAction = 'history.revert';
  readonly #target: RevisionTarget;

  constructor(client: ContractClient, clusterId: string, target: RevisionTarget) {
    super(client, clusterId);
    this.#target = target;
  }

  /** The number of selected changes whose previous value may be from the middle of the accident. */
  get hidingCount(): number {
    return (this.#target.hidingCount ?? 0) + (this.check?.intermediate?.count ?? 0);
  }

  overwrites({ key }: RevertedKey): boolean {
    return this.rules.except?.some((other) => equalBytes(other, key)) ?? false;
  }

  /** Updates the totals without a new preview, so that the write is conditional on the value that the user has seen. */
  choose(reverted: RevertedKey, overwrites: boolean): void {
    const [{ check, rules }, { key, ifOverwritten, losesLease }] = [this, reverted];
    if (check === null || overwrites === this.overwrites(reverted)) return;
    const others = rules.except?.filter((other) => !equalBytes(other, key)) ?? [];
    this.rules = { ...rules, except: overwrites ? [...others, new Uint8Array(key)] : others };
    const step = overwrites ? 1 : -1;
    const total = ifOverwritten === 'delete' ? 'deletes' : 'writes';
    const permanent = check.permanent + (losesLease ? step : 0);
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
    return Boolean(this.check?.unwritable) && !this.rules.skipsUnwritable;
  }

  override get writes(): number {
    const isUnconfirmed = this.hidingCount > 0 && !this.acceptsUnlisted;
    return this.#hasUnwritable || isUnconfirmed ? 0 : super.writes;
  }

  protected openCheck(handlers: Handlers<RevertCheck>): void {
    this.task.run(this.client, 'history.revertCheck', this.#input, handlers);
  }

  protected openRun(checkedAt: number, handlers: Handlers<BulkProgress>): void {
    const input = { ...this.#input, checkedAt, digest: this.check?.digest ?? '', stays: true };
    this.task.run(this.client, 'history.revert', input, handlers);
  }

  get #input() {
    const { revision, filter, keys, selection } = this.#target;
    return { clusterId: this.clusterId, revision, filter, keys, selection, rules: this.rules };
  }
}

/** Undoes an operation from its journal. */
export class UndoRun extends CallCheckedRun<PlanPreview> {
  protected override readonly writeAction = 'keys.bulkUndo';
  readonly #operation: KeyOperation;

  constructor(client: ContractClient, clusterId: string, operation: KeyOperation) {
    super(client, clusterId);
    this.#operation = operation;
  }

  override get writesPerKey(): number {
    return this.#operation.writesPerKey;
  }

  protected readPreview(signal: AbortSignal): Promise<PlanPreview> {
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
