import type { BulkScope } from '../../../src-main/contract/keys/bulk.ts';
import type { KeyDetail, KeyRow } from '../../../src-main/contract/keys/rows.ts';
import { asCallError, type ContractClient } from '../../api/client.ts';
import { displayBytes, typedBytes } from '../../lib/bytes.ts';
import type { ViewParams, ViewProps } from '../../lib/view.ts';
import { type BulkKind, BulkModel } from './bulk/bulk-model.svelte.ts';
import { folderAround } from './bulk/common-folder.ts';
import { CreateForm } from './create-form.svelte.ts';
import { DeletePlan } from './delete-plan.svelte.ts';
import type { ViewKind } from './detail/content.ts';
import { browserStorage } from './detail/preferences.svelte.ts';
import { KeyBrowser } from './key-browser.svelte.ts';
import { KeyTree } from './list/key-tree.svelte.ts';
import { ListMode } from './list/list-mode.svelte.ts';
import { isEveryKey } from './list/listed.ts';
import { OperationsModel } from './operations/operations-model.svelte.ts';
import { PastModel } from './past/past-model.svelte.ts';
import { RestorePlan } from './past/restore-plan.svelte.ts';
import { KeyFinder } from './search/key-finder.svelte.ts';
import { ExportRun } from './transfer/export-run.svelte.ts';
import { ImportRun } from './transfer/import-run.svelte.ts';
import { TrashModel } from './trash/trash-model.svelte.ts';
import { TxnDraft } from './txn/txn-draft.svelte.ts';
import { RecentTxns } from './txn/txn-recent.svelte.ts';

/** The delay before the list is reloaded after a transient error. */
export const RETRY_MS = 3_000;

/** The dialogs of the Keys view. Only one is open at a time. */
export type KeysDialog =
  | { kind: 'create'; form: CreateForm }
  | { kind: 'delete'; plan: DeletePlan }
  | { kind: 'restore'; plan: RestorePlan }
  | { kind: 'export'; run: ExportRun; scope: BulkScope }
  | { kind: 'import'; run: ImportRun }
  | { kind: 'bulk'; model: BulkModel };

function isTransient(error: unknown): boolean {
  return error !== null && ['Unavailable', 'NoLeader', 'Timeout'].includes(asCallError(error).code);
}

/** The reasons that writes can be disabled. */
export type Refusal = 'stopped' | 'readOnly' | 'noQuorum' | 'noDatabase' | 'unreachable' | 'past';

/** The state of the Keys view for one cluster: the browser, the other panels and the open dialog. */
export class KeysModel {
  readonly browser: KeyBrowser;
  readonly tree: KeyTree;
  readonly finder: KeyFinder;
  readonly mode: ListMode;
  readonly operations: OperationsModel;
  readonly txnDraft = new TxnDraft();
  readonly recentTxns: RecentTxns;
  dialog = $state.raw<KeysDialog | null>(null);
  /** The visible panel. */
  place = $state<'list' | 'txn' | 'trash' | 'operations'>('list');
  trash = $state.raw<TrashModel | null>(null);
  /** The revision picker, or null while the latest revision is shown. */
  past = $state.raw<PastModel | null>(null);
  /** The first constructor arguments of every model created here. */
  readonly #source: readonly [client: ContractClient, clusterId: string];
  readonly #cluster: () => ViewProps['cluster'];
  #newKey: CreateForm | null = null;
  /** The value from the previous call to `follow`. */
  #outage: KeysModel['outage'] | undefined;

  constructor(client: ContractClient, cluster: () => ViewProps['cluster']) {
    const { id } = cluster();
    this.#source = [client, id];
    this.#cluster = cluster;
    this.browser = new KeyBrowser(client, id);
    this.tree = new KeyTree(client, id);
    this.finder = new KeyFinder(client, id);
    this.mode = new ListMode(browserStorage(), id);
    this.operations = new OperationsModel(client, id, () => void this.reload());
    this.recentTxns = new RecentTxns(browserStorage(), id);
  }

  /** The cluster's outage state. `stale` means that there is no quorum, but a member can still serve its local data. */
  readonly outage: 'stopped' | 'stale' | 'gone' | null = $derived.by(() => {
    const { health, upCount } = this.#cluster();
    if (health === 'stopped') return 'stopped';
    if (health === 'noQuorum') return upCount > 0 ? 'stale' : 'gone';
    return health === 'unreachable' || health === 'noDatabase' ? 'gone' : null;
  });

  /** The reason that writes are disabled, ignoring whether a past revision is shown. */
  readonly presentRefusal: Refusal | null = $derived.by(() => {
    const { health, readOnly } = this.#cluster();
    if (health === 'stopped') return 'stopped';
    if (readOnly) return 'readOnly';
    const isLost = health === 'noQuorum' || health === 'noDatabase' || health === 'unreachable';
    return isLost ? health : null;
  });

  readonly refusal: Refusal | null = $derived.by(() =>
    this.browser.past === null ? this.presentRefusal : 'past',
  );

  /** Applies route parameters: lists a prefix, opens a key, creates a key on a lease, or starts a search. */
  async go({ prefix, key, lease, find }: ViewParams): Promise<void> {
    const { browser } = this;
    if (find !== undefined) {
      await this.findAnywhere(find);
      return;
    }
    if (prefix !== undefined || !browser.pages.loaded) await browser.start(prefix ?? '');
    if (key !== undefined) browser.openKey(typedBytes(key));
    if (lease !== undefined) this.create(lease);
  }

  /** Searches the names of all keys for a text, regardless of the listed prefix. */
  async findAnywhere(text: string): Promise<void> {
    const { browser, finder } = this;
    this.place = 'list';
    browser.clearMarks();
    Object.assign(finder, { text, mode: 'contains', isOpen: true });
    const isListed = browser.pages.loaded && isEveryKey(browser.pages.listed);
    const listing = isListed ? undefined : browser.start('');
    finder.run(browser.pages.listed, browser.past);
    await listing;
  }

  /** Reloads the list and repeats the search after a bulk change. */
  async reload(): Promise<void> {
    const { browser, finder } = this;
    if (finder.ran !== null) finder.run(browser.pages.listed, browser.past);
    await browser.refresh();
  }

  /** Reloads when the cluster recovers, or when an empty view can at least get stale data from one member. */
  follow(outage: KeysModel['outage']): void {
    const isChanged = this.#outage !== undefined && this.#outage !== outage;
    const isReadable = outage === null || (outage === 'stale' && !this.browser.pages.loaded);
    if (isChanged && isReadable) void this.browser.refresh();
    this.#outage = outage;
  }

  /** Schedules a reload after a transient error, such as during startup or an election. Returns a cancel function. */
  retryLater(): (() => void) | undefined {
    const { pages, opened } = this.browser;
    const failed = opened.state.kind === 'failed' ? opened.state.error : null;
    if (this.outage === 'stopped' || !(isTransient(pages.problem) || isTransient(failed)))
      return undefined;
    const timer = setTimeout(() => void this.browser.refresh(), RETRY_MS);
    return () => clearTimeout(timer);
  }

  /** Opens the New key dialog, optionally with a lease preselected. */
  create(lease?: string): void {
    if (this.refusal !== null) return;
    // Reuse the form if the dialog was closed with unsaved input.
    if (this.#newKey?.isUnfinished !== true) {
      const prefix = displayBytes(this.browser.pages.prefix);
      this.#newKey = new CreateForm(...this.#source, prefix, lease);
    } else if (lease !== undefined) this.#newKey.lease = lease;
    this.dialog = { kind: 'create', form: this.#newKey };
  }

  delete(row: KeyRow): void {
    if (this.refusal !== null) return;
    this.dialog = { kind: 'delete', plan: new DeletePlan(...this.#source, row) };
  }

  /** Opens the bulk dialog. Deleting a single key uses the simpler delete dialog. */
  change(kind: BulkKind, scope: BulkScope): void {
    if (this.refusal !== null) return;
    const [only, ...others] = scope.kind === 'keys' ? scope.keys : [];
    const isOne = only !== undefined && others.length === 0;
    if (kind === 'delete' && isOne) {
      const row = this.browser.rowOf(only) ?? this.finder.rowOf(only);
      if (row !== undefined) {
        this.delete(row);
        return;
      }
    }
    const folder = () => folderAround(scope, typedBytes(this.mode.separator));
    const from = displayBytes(isOne ? only : folder());
    this.dialog = { kind: 'bulk', model: new BulkModel(...this.#source, { scope, kind, from }) };
  }

  /** Opens the bulk dialog for the selection, or for all listed keys if nothing is selected. */
  changeMany(): void {
    const { browser } = this;
    this.change('move', browser.markedCount > 0 ? browser.markedScope : this.listedScope);
  }

  /** Opens the dialog that restores a past value, with the diff formatted as `view`. */
  restore(detail: KeyDetail, view: ViewKind): void {
    const plan = new RestorePlan(...this.#source, detail, this.browser.past ?? 0, view);
    this.dialog = { kind: 'restore', plan };
  }

  export(scope: BulkScope): void {
    this.dialog = { kind: 'export', run: new ExportRun(...this.#source), scope };
  }

  /** Opens the import dialog, which prompts for a file if none is given. */
  import(file?: File): void {
    if (this.refusal !== null) return;
    const run = new ImportRun(...this.#source);
    this.dialog = { kind: 'import', run };
    if (file !== undefined) void run.take(file);
  }

  get listedScope(): BulkScope {
    return this.browser.typedScope();
  }

  /** Opens the transaction builder. An empty draft is prefilled with the open key. */
  openTxn(): void {
    this.#leavePast();
    this.place = 'txn';
    if (!this.txnDraft.isEmpty) return;
    const { detail } = this.browser.opened;
    const key = detail === null ? '' : displayBytes(detail.key);
    this.txnDraft.addCompare(key);
    this.txnDraft.addOperation('success', 'put', key);
  }

  openTrash(): void {
    this.#leavePast();
    this.trash = new TrashModel(...this.#source);
    this.place = 'trash';
  }

  openOperations(): void {
    this.#leavePast();
    this.dialog = null;
    this.place = 'operations';
  }

  /** Opens the revision picker at the revision of the current listing. */
  openPast(): void {
    const { pages } = this.browser;
    if (!pages.loaded || pages.revision === 0) return;
    this.place = 'list';
    const showRevision = (revision: number) => void this.browser.showRevision(revision);
    this.past = new PastModel(...this.#source, () => pages.prefix, showRevision);
    void this.past.begin(pages.revision);
    showRevision(pages.revision);
  }

  /** Returns to the key list at the latest revision. */
  leave(): void {
    this.place = 'list';
    if (this.past === null) void this.browser.refresh();
    else this.#leavePast();
  }

  dispose(): void {
    this.browser.dispose();
    this.tree.dispose();
    this.finder.dispose();
    this.operations.dispose();
  }

  #leavePast(): void {
    if (this.past === null) return;
    this.past = null;
    void this.browser.showRevision(null);
  }
}
