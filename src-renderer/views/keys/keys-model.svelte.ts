import { asCallError, type ContractClient } from '#api/client.ts';
import { spansWith } from '#common/users/spans.ts';
import { OperationsModel } from '#components/operations/operations-model.svelte.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { BulkScope } from '#contract/keys/bulk.ts';
import type { KeyDetail, KeyRow } from '#contract/keys/rows.ts';
import { UserAccess } from '#lib/access.svelte.ts';
import { displayBytes, equalBytes, prefixRangeEnd, typedBytes } from '#lib/bytes.ts';
import { commonFolder } from '#lib/common-folder.ts';
import { Scheduler } from '#lib/scheduler.ts';
import { memoryStorage, type TextStorage } from '#lib/text-storage.ts';
import type { ViewParams, ViewProps } from '#lib/view.ts';
import { storageIdOf } from '#lib/workspace/storage-id.ts';
import { type BulkKind, BulkModel } from './bulk/bulk-model.svelte.ts';
import { folderAround } from './bulk/folder-around.ts';
import { OneKeyChange } from './bulk/one-key-change.svelte.ts';
import { ChangeReview } from './changes/change-review.svelte.ts';
import { CreateForm } from './create-form.svelte.ts';
import { DeletePlan } from './delete-plan.svelte.ts';
import { KeyBrowser } from './key-browser.svelte.ts';
import { KeyBookmarks } from './list/key-bookmarks.svelte.ts';
import { KeyPreviews } from './list/key-previews.svelte.ts';
import { KeyTree } from './list/key-tree.svelte.ts';
import { type ListKind, ListMode } from './list/list-mode.svelte.ts';
import { END_OF_KEYS, isEveryKey, type Listed, listedText } from './list/listed.ts';
import { PastModel } from './past/past-model.svelte.ts';
import { RestorePlan } from './past/restore-plan.svelte.ts';
import { KeyTabs } from './tabs/key-tabs.svelte.ts';
import { ExportRun } from './transfer/export-run.svelte.ts';
import { ImportRun } from './transfer/import-run.svelte.ts';
import { TxnDraft } from './txn/txn-draft.svelte.ts';
import { RecentTxns } from './txn/txn-recent.svelte.ts';

/** The delay before the list is reloaded after a transient error. */
export const RETRY_MS = 3_000;

/** The dialogs of the Keys view. Only one is open at a time. */
export type KeysDialog =
  | { kind: 'create'; form: CreateForm }
  | { kind: 'review'; review: ChangeReview }
  | { kind: 'delete'; plan: DeletePlan }
  | { kind: 'restore'; plan: RestorePlan }
  | { kind: 'export'; run: ExportRun; scope: BulkScope; hasMore: boolean; isAllReadable: boolean }
  | { kind: 'import'; run: ImportRun }
  | { kind: 'bulk'; model: BulkModel }
  | { kind: 'oneKey'; change: OneKeyChange };

function isTransient(error: unknown): boolean {
  return error !== null && ['Unavailable', 'NoLeader', 'Timeout'].includes(asCallError(error).code);
}

/** The reasons that writes can be disabled. */
export type Refusal =
  'stopped' | 'readOnly' | 'noQuorum' | 'noDatabase' | 'unreachable' | 'login' | 'denied' | 'past';

/** The state of the Keys view for one cluster: the browser, the other panels and the open dialog. */
export class KeysModel {
  readonly browser: KeyBrowser;
  readonly tabs: KeyTabs;
  readonly tree: KeyTree;
  readonly bookmarks: KeyBookmarks;
  readonly previews: KeyPreviews;
  readonly access: UserAccess;
  readonly mode: ListMode;
  readonly operations: OperationsModel;
  readonly txnDraft = new TxnDraft();
  readonly recentTxns: RecentTxns;
  dialog = $state.raw<KeysDialog | null>(null);
  /** The visible panel. */
  panel = $state<'list' | 'txn'>('list');
  /** The revision picker, or null while the latest revision is shown. */
  past = $state.raw<PastModel | null>(null);
  /** When the user left the view, until the rows of that visit have been read again. Otherwise null. */
  leftAtMs = $state<number | null>(null);
  /** The value of `leftAtMs` before a refresh that failed, after which the rows are no newer. */
  #staleSinceMs: number | null = null;
  /** How often the user has left the view. */
  #departures = 0;
  /** The first constructor arguments of every model created here. */
  readonly #source: readonly [client: ContractClient, clusterId: string];
  readonly #cluster: () => ViewProps['cluster'];
  #newKey: (KeysDialog & { kind: 'create' }) | null = null;
  /** The key that the user chose last, in display form. */
  #chosen: string | undefined;
  #hasListed = false;
  #hasChosenRange = false;
  /** The value from the previous call to `reloadOnRecovery`. */
  #outage: KeysModel['outage'] | undefined;

  constructor(
    client: ContractClient,
    cluster: () => ViewProps['cluster'],
    access = new UserAccess(),
    workspace: TextStorage = memoryStorage(),
    browserStorage: TextStorage = memoryStorage(),
  ) {
    const { id } = cluster();
    this.#source = [client, id];
    this.#cluster = cluster;
    this.access = access;
    this.bookmarks = new KeyBookmarks(workspace, id);
    this.previews = new KeyPreviews(client, id);
    this.browser = new KeyBrowser(client, id, {
      readable: () => this.#readableRanges(),
      separator: () => this.mode.separator,
      readsLevels: () => this.readsLevels,
      onchosen: (key) => {
        this.#chosen = displayBytes(key);
        this.browser.opened.afterSwitch(() => this.bookmarks.visit(key));
      },
      ontyped: () => this.tabs.noteSearch(),
      onopened: (key) => this.tabs.opened(key),
      onclosed: (key) => this.tabs.closed(key),
    });
    this.browser.pages.whenFirstShown = async () => {
      await this.browser.results.whenPaused();
      await this.previews.whenRead();
    };
    this.tabs = new KeyTabs(this.browser, workspace, id);
    this.tree = new KeyTree(client, id);
    this.mode = new ListMode(workspace, id, can(cluster(), 'etcd') ? 'flat' : 'tree');
    this.operations = new OperationsModel(
      client,
      id,
      () => void this.reload(),
      can(cluster(), 'etcd'),
    );
    // Transactions contain values, which do not belong in the data folder.
    this.recentTxns = new RecentTxns(browserStorage, storageIdOf(cluster()));
  }

  /** The cluster's outage state. `stale` means that there is no quorum, but a member can still serve its local data. */
  readonly outage: 'stopped' | 'stale' | 'gone' | 'login' | null = $derived.by(() => {
    const { health, upCount, needsLogin } = this.#cluster();
    if (needsLogin) return 'login';
    if (health === 'stopped') return 'stopped';
    if (health === 'noQuorum') return upCount > 0 ? 'stale' : 'gone';
    return health === 'unreachable' || health === 'noDatabase' ? 'gone' : null;
  });

  /** Returns whether the cluster has etcd v2 keys, which are never listed. */
  async hasV2Keys(): Promise<boolean> {
    const [client, clusterId] = this.#source;
    return (await client.call('keys.hasV2', { clusterId }).catch(() => null))?.hasKeys === true;
  }

  /** The reason that writes are disabled, ignoring whether a past revision is shown. */
  readonly presentRefusal: Refusal | null = $derived.by(() => {
    const { health, readOnly, needsLogin } = this.#cluster();
    if (health === 'stopped') return 'stopped';
    if (readOnly || !can(this.#cluster(), 'write')) return 'readOnly';
    if (needsLogin) return 'login';
    if (!this.access.canWriteSome()) return 'denied';
    const isLost = health === 'noQuorum' || health === 'noDatabase' || health === 'unreachable';
    return isLost ? health : null;
  });

  readonly refusal: Refusal | null = $derived.by(() =>
    this.browser.past === null ? this.presentRefusal : 'past',
  );

  /** Whether write controls are shown. They are absent for a snapshot, and for a user who can write no key. */
  readonly isWritable: boolean = $derived.by(
    () => can(this.#cluster(), 'write') && this.access.canWriteSome(),
  );

  /** False for ZooKeeper and Consul. */
  readonly hasRevisions: boolean = $derived.by(() => can(this.#cluster(), 'history'));

  /** Whether an etcd server serves the keys. False for a snapshot too. */
  readonly isLive: boolean = $derived.by(() => can(this.#cluster(), 'watch'));

  /** Whether the tree shows ZooKeeper's own levels, each of which is read only when it is opened. */
  readonly readsLevels: boolean = $derived.by(() => {
    const { kind, separator } = this.mode;
    return this.#cluster().product === 'zookeeper' && kind === 'tree' && separator === '/';
  });

  /** Whether the tree is shown. A range, matches and sorted keys have no folders, so they are always shown flat. */
  readonly isTree: boolean = $derived.by(() => {
    const { pages, results } = this.browser;
    const hasFolders =
      pages.listed.rangeEnd === undefined &&
      results.order === null &&
      results.scan.hits.length === 0;
    return this.mode.kind === 'tree' && hasFolders;
  });

  /** Switches between the list and the tree, which is always in key order. */
  setKind(kind: ListKind): void {
    this.mode.setKind(kind);
    const { results } = this.browser;
    if (kind === 'tree' && results.order !== null) void this.browser.sort(null);
    else this.listIfNeeded();
  }

  /** Lists the keys when the tree no longer reads them by level. Another window can cause that too. */
  listIfNeeded(): void {
    const { results } = this.browser;
    if (results.pages.isUnlisted && !this.readsLevels) void results.show(results.query);
  }

  /** Returns whether a bulk action is offered, which it is unless it must fail. A copy only reads its scope. */
  offers(kind: BulkKind, scope: BulkScope | null): boolean {
    const { access } = this;
    if (!this.isWritable) return false;
    if (kind === 'copy' || scope === null) return true;
    const keys = scope.kind === 'prefix' ? [] : scope.keys;
    const ranges = scope.kind === 'keys' ? [] : scope.kind === 'prefix' ? [scope] : scope.ranges;
    return (
      keys.every((key) => access.canWrite(key)) &&
      ranges.every(({ prefix, rangeEnd }) => rangeEnd !== undefined || access.canWriteSome(prefix))
    );
  }

  /** The route parameters that lead to the current search, key and panel. */
  get params(): ViewParams {
    const { results, opened } = this.browser;
    const { text, isRegex, inValues } = results.query;
    const params: Record<string, string> = {};
    if (text !== '') params.search = text;
    if (text !== '' && isRegex) params.regex = '1';
    if (text !== '' && inValues) params.values = '1';
    if (opened.key !== null) params.key = displayBytes(opened.key);
    if (this.tabs.compared !== null) params.compare = displayBytes(this.tabs.compared);
    if (this.panel !== 'list') params.panel = this.panel;
    return params;
  }

  /** Returns whether the user has chosen another key than that of the route, as opposed to passing it with the cursor. */
  isStepFrom(route: ViewParams): boolean {
    const { key, compare } = this.params;
    if (compare !== undefined && compare !== route.compare) return true;
    return key !== undefined && key !== route.key && key === this.#chosen;
  }

  /** Shows the view. Rows from an earlier visit stay until they have been read again. */
  async activateView(params: ViewParams): Promise<void> {
    const departures = this.#departures;
    const refreshed = (this.#hasListed ? this.browser.refresh() : Promise.resolve()).then(() => {
      // The user may have left again.
      if (this.#departures !== departures) return;
      this.#staleSinceMs = this.browser.pages.problem === null ? null : this.leftAtMs;
      this.leftAtMs = null;
    });
    await Promise.all([refreshed, this.applyParams(params)]);
  }

  /** Takes over the unfinished forms of the model that this one replaces after a login, but nothing that it has read. */
  takeFormsOf(previous: KeysModel): void {
    this.#newKey = previous.#newKey;
    this.txnDraft.load(previous.txnDraft.text);
    const { dialog } = previous;
    if (dialog?.kind === 'review') this.reviewChanges();
    else if (dialog?.kind !== 'delete' && dialog?.kind !== 'restore') this.dialog = dialog;
    // A preview shows keys that the previous user could read.
    const run = dialog?.kind === 'bulk' ? dialog.model : dialog?.kind === 'import' && dialog.run;
    if (run && run.phase === 'checked') run.startCheck();
  }

  /** Stops what must not outlast the view. The search, the selection and unfinished forms stay. */
  deactivateView(): void {
    this.browser.search.flush();
    this.browser.finishSwitch();
    this.#leavePast();
    this.browser.results.scan.cancel();
    this.previews.dispose();
    this.dialog = null;
    this.#outage = undefined;
    this.#departures += 1;
    // Rows that have not been read again are still as old as they were.
    const { loaded, problem } = this.browser.pages;
    const staleSinceMs = this.leftAtMs ?? (problem === null ? null : this.#staleSinceMs);
    this.leftAtMs = loaded ? (staleSinceMs ?? Date.now()) : null;
  }

  /**
   * Shows the search, key and panel of a route, and changes only what differs. Besides `params`, a link may list a `prefix`, `find` a
   * text even in a large cluster, create a key on a `lease`, or show the past revision `rev`.
   */
  async applyParams(params: ViewParams): Promise<void> {
    const { browser } = this;
    const { search, prefix, find, panel, lease, rev } = params;
    const now = this.params;
    const isLink = find !== undefined || prefix !== undefined;
    const isSame = ['search', 'regex', 'values'].every((name) => params[name] === now[name]);
    let listing: Promise<void> | undefined;
    if (isLink || !isSame || !this.#hasListed) {
      this.#hasListed = true;
      browser.search.options = { isRegex: params.regex === '1', inValues: params.values === '1' };
      browser.results.order = null;
      listing = browser.search.start(
        search ?? find ?? prefix ?? this.#firstReadableRange,
        find !== undefined,
      );
    }
    this.#openKeys(params);
    if (panel === 'txn' && this.panel !== 'txn') this.openTxn();
    else if (panel !== 'txn' && this.panel !== 'list') this.returnToList();
    await listing;
    if (listing !== undefined) browser.locate();
    if (lease !== undefined) this.create({ lease });
    if (/^[1-9]\d{0,14}$/.test(rev ?? '')) this.openPast(Number(rev));
  }

  #openKeys({ key, compare }: ViewParams): void {
    const now = this.params;
    if (key !== undefined && key === now.key && compare === now.compare) return;
    this.tabs.compared = null;
    if (!key) this.tabs.showDefault();
    else if (compare) this.tabs.compare(typedBytes(key), typedBytes(compare));
    else if (key !== now.key) this.browser.openKey(typedBytes(key));
    this.#chosen = undefined;
  }

  /** Shows a restricted user the keys that they can read, once their permissions are known. */
  listReadableKeys(): void {
    const { browser } = this;
    if (this.#firstReadableRange === '') return;
    // From then on, an empty text is the user's choice of all readable keys.
    const text = browser.search.text || (this.#hasChosenRange ? '' : this.#firstReadableRange);
    this.#hasChosenRange = true;
    if (text !== '' && !browser.pages.loaded) void browser.search.start(text);
  }

  get #firstReadableRange(): string {
    const [first] = this.access.readable;
    return first === undefined ? '' : listedText({ prefix: first.key, rangeEnd: first.rangeEnd });
  }

  /** Returns the prefix itself, or another one if the user can create no key under it. */
  #writablePrefix(prefix: Uint8Array): Uint8Array {
    const { access } = this;
    if (access.canWriteSome(prefix)) return prefix;
    return access.readable.find(({ key }) => access.canWriteSome(key))?.key ?? new Uint8Array();
  }

  #readableRanges(): Listed[] {
    const { readable, user } = this.access;
    const spans = readable.length === 0 ? [] : spansWith(user?.permissions ?? [], 'read');
    return spans.map(({ start: prefix, end }) => {
      const rangeEnd = end ?? END_OF_KEYS;
      return equalBytes(rangeEnd, prefixRangeEnd(prefix)) ? { prefix } : { prefix, rangeEnd };
    });
  }

  /** Reloads the list and repeats its search, as after a bulk change. */
  async reload(): Promise<void> {
    this.previews.clear();
    await this.browser.refresh(true);
  }

  /** Reloads when the cluster recovers, or when an empty view can at least get stale data from one member. */
  reloadOnRecovery(outage: KeysModel['outage']): void {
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
    const retry = new Scheduler(() => void this.browser.refresh(), RETRY_MS);
    retry.schedule();
    return () => retry.cancel();
  }

  /** The folder of the row with the cursor, or that row itself if it is a folder. Null without a cursor or a folder. */
  get cursorFolder(): Uint8Array | null {
    const { browser, tree, isTree } = this;
    const entry = isTree ? tree.rows[tree.cursor] : undefined;
    if (entry?.kind === 'folder') return entry.folder.prefix;
    const row = isTree ? entry?.kind === 'key' && entry.row : browser.results.row(browser.cursor);
    const folder = row && commonFolder([row.key], typedBytes(this.mode.separator));
    return folder && folder.length > 0 ? folder : null;
  }

  /** Whether the cursor is on a folder of the tree, rather than on a key. */
  get isCursorOnFolder(): boolean {
    return this.isTree && this.tree.rows[this.tree.cursor]?.kind === 'folder';
  }

  /** Opens the New key dialog, by default in the cursor's folder or at the typed prefix. A `lease` is preselected. */
  create({ lease, folder }: { lease?: string; folder?: Uint8Array } = {}): void {
    if (this.refusal !== null) return;
    const { prefix: typed } = this.browser.search.typed();
    const prefix = displayBytes(this.#writablePrefix(folder ?? this.cursorFolder ?? typed));
    // Reuse the form if the dialog was closed with unsaved input.
    if (this.#newKey?.form.isUnfinished !== true) {
      this.#newKey = { kind: 'create', form: new CreateForm(...this.#source, prefix, lease) };
    } else if (lease !== undefined) this.#newKey.form.lease = lease;
    else if (folder !== undefined) this.#newKey.form.moveTo(prefix);
    this.dialog = this.#newKey;
  }

  delete(row: KeyRow): void {
    if (this.refusal !== null || !this.access.canWrite(row.key)) return;
    this.dialog = { kind: 'delete', plan: new DeletePlan(...this.#source, row) };
  }

  /** Collects deletions for the next review. Returns false, and collects none, if there would be too many changes. */
  deleteLater(rows: readonly KeyRow[]): boolean {
    return this.refusal === null && this.browser.editor.deleteLater(rows);
  }

  reviewChanges(): void {
    const { editor } = this.browser;
    if (this.dialog !== null || editor.changed.length === 0) return;
    this.dialog = { kind: 'review', review: new ChangeReview(...this.#source, editor) };
  }

  /** Opens the dialog for a change. A single key has simpler dialogs than several. */
  change(kind: BulkKind, scope: BulkScope): void {
    if (this.refusal !== null) return;
    const key = scope.kind === 'keys' && scope.keys.length === 1 ? scope.keys[0] : undefined;
    const row = key && this.browser.rowOf(key);
    if (key !== undefined && kind !== 'delete') {
      this.dialog = { kind: 'oneKey', change: new OneKeyChange(...this.#source, kind, key) };
    } else if (row !== undefined) this.delete(row);
    else {
      const from = displayBytes(folderAround(scope, typedBytes(this.mode.separator)));
      const options = { scope, kind, from, ...this.browser.selection.matchesIn(scope) };
      this.dialog = { kind: 'bulk', model: new BulkModel(...this.#source, options) };
    }
  }

  /** The selection or, without one, the keys of the search box. Null if those are not a definite set. */
  get currentScope(): BulkScope | null {
    const { browser } = this;
    return browser.selection.count > 0 ? browser.selection.scope : browser.search.typed().scope;
  }

  /** Opens the dialog that restores a past value. */
  restore(detail: KeyDetail, revision = this.browser.past ?? detail.modRevision): void {
    const plan = new RestorePlan(...this.#source, detail, revision);
    this.dialog = { kind: 'restore', plan };
  }

  /** For a restricted user, all keys are those that the user can read. */
  export(wanted: BulkScope): void {
    const { hasMore = false } = this.browser.selection.matchesIn(wanted);
    const ranges = wanted.kind === 'prefix' && isEveryKey(wanted) ? this.#readableRanges() : [];
    const isAllReadable = ranges.length > 0;
    const scope: BulkScope = isAllReadable ? { kind: 'several', ranges, keys: [] } : wanted;
    this.dialog = {
      kind: 'export',
      run: new ExportRun(...this.#source),
      scope,
      hasMore,
      isAllReadable,
    };
  }

  /** Opens the import dialog, which prompts for a file if none is given. */
  import(file?: File): void {
    if (this.refusal !== null) return;
    const run = new ImportRun(...this.#source);
    run.listedPrefix = this.browser.results.pages.listed.prefix;
    this.dialog = { kind: 'import', run };
    if (file !== undefined) void run.uploadFile(file);
  }

  /** Opens the transaction builder. An empty draft is prefilled with the open key. */
  openTxn(): void {
    if (!can(this.#cluster(), 'transactions')) return;
    this.#leavePast();
    this.panel = 'txn';
    if (this.txnDraft.isEmpty) this.txnDraft.preset(this.browser.opened.detail);
  }

  /** Opens the revision picker, by default at the revision of the current listing. */
  openPast(at = this.browser.pages.revision): void {
    const { pages, results } = this.browser;
    if (!this.hasRevisions || !pages.loaded || pages.revision === 0) return;
    this.panel = 'list';
    const showRevision = (revision: number) => void this.browser.showRevision(revision);
    this.past = new PastModel(...this.#source, () => results.prefix, showRevision);
    void this.past.startAt(at);
    showRevision(at);
  }

  /** Returns to the key list at the latest revision. */
  returnToList(): void {
    this.panel = 'list';
    if (this.past === null) void this.browser.refresh();
    else this.#leavePast();
  }

  dispose(): void {
    this.browser.dispose();
    this.tree.dispose();
    this.previews.dispose();
    this.operations.dispose();
  }

  #leavePast(): void {
    if (this.past === null) return;
    this.past = null;
    void this.browser.showRevision(null);
  }
}
