import { untrack } from 'svelte';
import { Call, type Write } from '#api/call.svelte.ts';
import { type ContractClient, errorText, isPortTaken } from '#api/client.ts';
import type { Shell } from '#common/shell/command.ts';
import { decoderOf } from '#components/values/decoder-client.svelte.ts';
import type { AppCommand, AppInfo } from '#contract/app/app.ts';
import { APP_SHORTCUTS } from '#contract/app/shared.ts';
import type { SecretsState } from '#contract/clusters/secrets.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { NodeFaults } from '#contract/raft/raft.ts';
import { choiceOf, shellOf, shellOn } from '#lib/code/command.ts';
import type { AppContext, FirstSteps, PaletteAction, RetainedState } from '#lib/context.ts';
import { I18n, resolveLanguage } from '#lib/i18n/i18n.svelte.ts';
import { Shortcuts } from '#lib/keyboard.ts';
import { isMacPlatform } from '#lib/keystroke.ts';
import { ownSettings } from '#lib/shared-protections.ts';
import { Toasts } from '#lib/toasts.svelte.ts';
import { warnOfUntold } from '#lib/untold-clients.ts';
import type { ViewParams } from '#lib/view.ts';
import { storageIdOf } from '#lib/workspace/storage-id.ts';
import { ClustersStore } from '#stores/clusters.svelte.ts';
import { ConnectionStore } from '#stores/connection.svelte.ts';
import { FaultsStore } from '#stores/faults.svelte.ts';
import { OverviewStore } from '#stores/overview.svelte.ts';
import { Router, type RouterHost } from '#stores/router.svelte.ts';
import { SettingsStore } from '#stores/settings.svelte.ts';
import { WorkspaceStore } from '#stores/workspace.svelte.ts';
import { BrowserDraftStore } from '#views/keys/detail/drafts/draft-store.ts';
import { BrowserData, type WebStorage } from './clusters/browser-data.ts';
import { Guard } from './clusters/guard.svelte.ts';
import { Leftovers } from './clusters/leftovers.svelte.ts';
import { SampleControls } from './clusters/samples.svelte.ts';
import { UnsavedChanges } from './clusters/unsaved-changes.svelte.ts';
import { expectedView, rememberView } from './expected-view.ts';
import { type AppDialog, type ClusterDialog, isAppDialog, type OpenDialog } from './open-dialog.ts';
import { OfferedActions } from './palette/offered-actions.svelte.ts';
import { removeRecent } from './palette/recents.ts';
import { RetainedStates } from './retained-states.svelte.ts';
import { viewOf } from './sections.ts';
import { SnapshotOpener } from './snapshots/snapshot-opener.svelte.ts';
import { SnapshotRestorer } from './snapshots/snapshot-restorer.svelte.ts';
import { troubleHost } from './trouble-host.ts';
import { TroubleNotifier } from './trouble-notifier.ts';
import { troubleMessages } from './trouble-texts.ts';
import { VIEW_NAMES } from './view-registry.ts';

/** Stands for the cluster ID in the state of a view that is shown without a cluster. */
export const NO_CLUSTER = '';

const ROW_PX = { compact: 26, comfortable: 32 } as const;

/** The parts of `window` that the app uses. */
export interface AppHost extends RouterHost {
  localStorage: WebStorage;
  sessionStorage: WebStorage;
  navigator: { platform: string; languages: readonly string[] };
}

/** The state of the shell, and the context of every component in it. */
export class AppState implements AppContext {
  readonly client: ContractClient;
  readonly i18n = new I18n();
  readonly toasts: Toasts = new Toasts((id) =>
    id === undefined ? this.cluster : this.clusters.byId(id),
  );
  readonly shortcuts: Shortcuts;
  readonly router: Router;
  readonly settings: SettingsStore;
  readonly workspace: WorkspaceStore;
  readonly clusters: ClustersStore;
  readonly overview: OverviewStore;
  readonly injected: FaultsStore;
  readonly samples: SampleControls;
  readonly connection: ConnectionStore;
  readonly guard = new Guard();
  readonly browserData: BrowserData;
  readonly leftovers: Leftovers;
  readonly unsaved: UnsavedChanges;
  readonly snapshotOpener: SnapshotOpener;
  readonly snapshotRestorer: SnapshotRestorer;
  readonly isMac: boolean;
  readonly trouble: TroubleNotifier;
  /** Reconnects immediately. Null if the transport has no retry delay. */
  readonly retryNow: (() => void) | null;

  #address = { text: '', name: '' };
  #field: 'metrics' | null = null;
  readonly #retained = new RetainedStates();
  readonly #actions = new OfferedActions();
  /** The ids of the clusters at the last `releaseRemoved`, by storage id. */
  #listed: ReadonlyMap<string, string> = new Map();

  info = $state.raw<AppInfo | null>(null);
  /** How passwords and keys are stored. Null until the main process has reported it. */
  secrets = $state.raw<SecretsState | null>(null);
  /** The user dismissed the secrets dialog with "Later". */
  areSecretsDismissed = $state(false);
  /** True while the secrets are being unlocked and the clusters log in with them. */
  isUnlocking = $state(false);
  #dialog = $state<OpenDialog>(null);
  /** The cluster of the latest cluster dialog, and the one that the window showed when that dialog opened. */
  #dialogTarget = $state.raw<{ clusterId: string; shownId: string | undefined } | null>(null);
  /** The cluster that the user has chosen to log in to. This is separate from `dialog`, which stays open below it. */
  loginClusterId = $state<string | null>(null);
  /** The query that the palette opens with. */
  paletteQuery = $state('');
  /** The call that starts or stops each cluster. */
  readonly #powerCalls = new Map<string, Call>();
  /** The local time, updated once a second. */
  clockMs = $state(Date.now());

  readonly language = $derived.by(() =>
    resolveLanguage(this.settings.current.language, this.#systemLanguages),
  );
  readonly cluster: ClusterSummary | null = $derived.by(() => {
    const { route } = this.router;
    return route.kind === 'cluster' ? this.clusters.byId(route.clusterId) : null;
  });
  /** The cluster that the latest cluster dialog was opened for. Neither closing the dialog nor navigating changes it. */
  readonly dialogCluster: ClusterSummary | null = $derived.by(
    () => this.#dialogTarget && this.clusters.byId(this.#dialogTarget.clusterId),
  );
  readonly #systemLanguages: readonly string[];
  readonly #platform: string;
  readonly #host: AppHost;

  constructor(client: ContractClient, host: AppHost, retryNow: (() => void) | null) {
    this.client = client;
    this.retryNow = retryNow;
    this.#host = host;
    this.#systemLanguages = host.navigator.languages;
    this.#platform = host.navigator.platform;
    this.isMac = isMacPlatform(host.navigator.platform);
    this.shortcuts = new Shortcuts(this.isMac, () => this.settings.current.singleKeys);
    this.settings = new SettingsStore(client, host.localStorage);
    this.workspace = new WorkspaceStore(client, host.localStorage, (error) =>
      this.toasts.failed(errorText(error), undefined, { clusterId: null }),
    );
    this.router = new Router(host, this.workspace.shared, VIEW_NAMES);
    this.snapshotRestorer = new SnapshotRestorer(client, (error) =>
      this.toasts.failed(errorText(error), undefined, { clusterId: null }),
    );
    this.clusters = new ClustersStore(client);
    this.browserData = new BrowserData(
      host.localStorage,
      host.sessionStorage,
      new BrowserDraftStore(),
    );
    this.leftovers = new Leftovers(client, this.browserData);
    this.unsaved = new UnsavedChanges(
      this.browserData,
      (id) => this.keptOf(id, 'keys')?.unsavedKeys,
    );
    this.overview = new OverviewStore(client);
    this.injected = new FaultsStore(client);
    this.samples = new SampleControls(client, this);
    this.connection = new ConnectionStore(client, () => Date.now());
    this.snapshotOpener = new SnapshotOpener(client, ({ id }) => {
      if (this.dialog === 'snapshot') this.dialog = null;
      this.goTo(id, 'overview');
    });
    this.trouble = new TroubleNotifier(troubleMessages(this.i18n), troubleHost(client, this));
  }

  get dialog(): OpenDialog {
    return this.#dialog;
  }

  /** Null closes the dialog. */
  set dialog(dialog: AppDialog | null) {
    this.#dialog = dialog;
  }

  /** Opens a dialog for any cluster, without switching to that cluster. */
  openDialog(dialog: ClusterDialog, clusterId: string): void {
    this.#dialogTarget = { clusterId, shownId: untrack(() => this.cluster?.id) };
    this.#dialog = dialog;
  }

  /** True if the user has navigated to another cluster since the cluster dialog opened. */
  get hasLeftDialogCluster(): boolean {
    return this.#dialogTarget !== null && this.#dialogTarget.shownId !== this.cluster?.id;
  }

  /** True if the stored secrets need their passphrase, or the user must choose how to store them. */
  get needsSecretsPrompt(): boolean {
    if (this.secrets === null || this.areSecretsDismissed) return false;
    const { isLocked, keeping, areOpen } = this.secrets;
    return areOpen || (isLocked && keeping === 'passphrase');
  }

  /**
   * The login dialog waits for the secrets: they may hold the password, and the user could otherwise type the
   * passphrase into the wrong dialog.
   */
  get canPromptForLogin(): boolean {
    return this.secrets !== null && !this.needsSecretsPrompt && !this.isUnlocking;
  }

  get faults(): readonly NodeFaults[] {
    return this.injected.list;
  }

  get rowPx(): number {
    return ROW_PX[this.settings.current.density];
  }

  get hidesValues(): boolean {
    return this.settings.current.hideValues;
  }

  set hidesValues(hideValues: boolean) {
    void this.settings.set({ hideValues });
  }

  get shell(): Shell {
    const { shell } = this.settings.current;
    return shellOn(this.#platform, shell === 'system' ? shellOf(this.#platform) : shell);
  }

  set shell(shell: Shell) {
    void this.settings.set({ shell: choiceOf(shell) });
  }

  get offered(): readonly PaletteAction[] {
    return this.#actions.list;
  }

  offer(actions: () => readonly PaletteAction[]): () => void {
    return this.#actions.add(
      actions,
      untrack(() => this.cluster?.id),
    );
  }

  /** Opens a view of a cluster, and runs one of its palette actions once the view has offered it. */
  runInView(clusterId: string, view: string, actionId: string): void {
    this.#actions.run(actionId, clusterId);
    this.goTo(clusterId, view);
  }

  navigate(view: string, params?: ViewParams): void {
    if (!VIEW_NAMES.includes(view)) return;
    const { route } = this.router;
    if (route.kind === 'cluster') this.router.toView(route.clusterId, view, params);
    else if (view === 'store-comparison') this.router.navigate({ kind: 'store-comparison' });
  }

  goTo(clusterId: string, view: string, params?: ViewParams): void {
    if (VIEW_NAMES.includes(view)) this.router.toView(clusterId, view, params);
  }

  setRouteParams(clusterId: string, view: string, params: ViewParams, isStep: boolean): void {
    if (VIEW_NAMES.includes(view)) this.router.setRouteParams(clusterId, view, params, isStep);
  }

  keep<T extends RetainedState>(clusterId: string, view: string, make: () => T): T {
    const storageId = untrack(() => this.#storageIdOf(clusterId));
    return this.#retained.getOrCreate(storageId, view, make);
  }

  /** Returns a view's retained state, or undefined if the view has not been opened. */
  keptOf(clusterId: string, view: string): RetainedState | undefined {
    return this.#retained.get(this.#storageIdOf(clusterId), view);
  }

  #storageIdOf(clusterId: string): string {
    return storageIdOf(this.clusters.byId(clusterId) ?? { id: clusterId });
  }

  /** Disposes the view state of removed clusters, even if a new cluster already has the same id. */
  releaseRemoved(): void {
    if (!this.clusters.loaded) return;
    const listed = new Map(this.clusters.list.map((one) => [storageIdOf(one), one.id]));
    this.#retained.release((storageId) => storageId !== NO_CLUSTER && !listed.has(storageId));
    for (const [storageId, id] of this.#listed) if (!listed.has(storageId)) this.#forget(id);
    this.#listed = listed;
  }

  #forget(clusterId: string): void {
    this.router.forget(clusterId);
    decoderOf(this.client, clusterId).reset();
    removeRecent(this.workspace.shared, `switch-${clusterId}`);
    this.#powerCalls.delete(clusterId);
    if (this.loginClusterId === clusterId) this.loginClusterId = null;
    // Otherwise the dialog would reappear for a new cluster with this id.
    if (this.#dialogTarget?.clusterId === clusterId && !isAppDialog(this.dialog))
      this.dialog = null;
  }

  /** Follows the overview of the route's cluster or, until the route is known, of the expected one. */
  followOverview(): void {
    const isKnown = this.clusters.loaded && this.router.route.kind !== 'home';
    const { location, localStorage } = this.#host;
    const id = isKnown ? this.cluster?.id : expectedView(location.hash, localStorage)?.clusterId;
    const isGone = id === undefined || (this.clusters.loaded && this.clusters.byId(id) === null);
    this.overview.followCluster(isGone ? null : id);
  }

  /** Records the open view for `expectedView`. */
  rememberView(): void {
    const { route } = this.router;
    if (route.kind === 'home' || !this.clusters.loaded) return;
    const isShown = route.kind === 'cluster' && this.cluster !== null;
    rememberView(isShown ? route : null, this.#host.localStorage);
  }

  /** Redirects from the home route to the last visited view, the first cluster, or the form that adds a cluster. */
  redirectFromHome(): void {
    if (this.router.route.kind !== 'home' || !this.clusters.loaded || !this.workspace.isLoaded)
      return;
    const { last } = this.router;
    const known = last === null ? null : this.clusters.byId(last.clusterId);
    if (last !== null && known === null && this.snapshotRestorer.mayOpen(last.clusterId)) return;
    const first = this.clusters.locals[0] ?? this.clusters.remotes[0] ?? this.clusters.list[0];
    if (last !== null && known !== null) this.router.navigate(last);
    else if (first === undefined) this.router.navigate({ kind: 'add' });
    else this.router.toView(first.id, 'overview');
  }

  get lostSinceMs(): number | null {
    return this.connection.lostSinceMs;
  }

  /** Stops while the main process is disconnected, so that ages and countdowns of stale data do not advance. */
  get nowMs(): number {
    return this.lostSinceMs ?? this.clockMs;
  }

  /** Opens the connection form with an address or other pasted text. */
  connectTo(text: string, name = ''): void {
    this.#address = { text, name };
    this.router.navigate({ kind: 'connect', clusterId: null });
  }

  /** Returns the text from `connectTo` and clears it. It may contain a password, so it is not passed in the URL. */
  takeAddress(): { text: string; name: string } {
    const address = this.#address;
    this.#address = { text: '', name: '' };
    return address;
  }

  editConnection(clusterId: string, field?: 'metrics'): void {
    this.#field = field ?? null;
    this.router.navigate({ kind: 'connect', clusterId });
  }

  /** Returns the field from `editConnection` and clears it. */
  takeField(): 'metrics' | null {
    const field = this.#field;
    this.#field = null;
    return field;
  }

  /** Switches to another cluster and keeps the current view. */
  switchTo(clusterId: string): void {
    const { route } = this.router;
    const view = route.kind === 'cluster' ? route.view : 'overview';
    this.router.toView(clusterId, viewOf(this.clusters.byId(clusterId), view));
  }

  connectClient(clusterId: string): void {
    this.openDialog('connect', clusterId);
  }

  secureCluster(clusterId: string): void {
    this.openDialog('secure', clusterId);
  }

  logIn(clusterId: string): void {
    this.loginClusterId = clusterId;
  }

  showDiagnostics(): void {
    this.dialog = 'diagnostics';
  }

  openSnapshot(file?: File): void {
    this.snapshotOpener.cancel();
    this.snapshotOpener.openedFrom = undefined;
    this.dialog = 'snapshot';
    if (file !== undefined) void this.snapshotOpener.openFile(file);
  }

  openBackup(cluster: ClusterSummary, proposedPath = ''): void {
    this.openSnapshot();
    this.snapshotOpener.typedPath = proposedPath;
    this.snapshotOpener.openedFrom = storageIdOf(cluster);
  }

  closeSnapshot(clusterId: string): void {
    if (this.cluster?.id === clusterId) {
      const next = this.clusters.list.find(({ id }) => id !== clusterId);
      if (next === undefined) this.router.navigate({ kind: 'add' });
      else this.goTo(next.id, 'overview');
    }
    void new Call().write({ action: 'snapshots.close', clusterId }, () =>
      this.client.call('snapshots.close', { clusterId }),
    );
  }

  get firstSteps(): FirstSteps | null {
    const { list, loaded } = this.clusters;
    // Connecting to an existing etcd is one of the steps, so one remote cluster does not hide the list.
    const locals = list.filter(({ kind }) => kind === 'local');
    const isFirst = loaded && locals.length === 1 && list.length <= 2;
    if (!isFirst || !this.settings.current.firstSteps) return null;
    return {
      connectApp: () => this.connectTo(''),
      close: () => void this.settings.set({ firstSteps: false }),
    };
  }

  /** Stops a cluster, after a confirmation if the settings require one. */
  requestStop(clusterId: string): void {
    const cluster = this.clusters.byId(clusterId);
    if (cluster === null) return;
    // Guarded and temporary clusters have their own confirmation.
    const hasOwnConfirmation = ownSettings(cluster).guarded || cluster.throwAway;
    if (this.settings.current.confirmStop && !hasOwnConfirmation)
      this.openDialog('stop', clusterId);
    else void this.power(cluster.id, false);
  }

  /** Focuses the search of the active view. Unlike the browser's search, it also finds rows that are not rendered. */
  find(): void {
    if (!this.shortcuts.run('/')) this.runCommand({ name: 'palette' });
  }

  /** Runs a command from a native menu or the command line. */
  runCommand(command: AppCommand): void {
    if (command.name === 'cluster' || command.name === 'stopCluster') {
      this.switchTo(command.clusterId);
      if (command.name === 'stopCluster') this.requestStop(command.clusterId);
    } else if (command.name === 'addCluster') this.router.navigate({ kind: 'add' });
    else if (command.name === 'showSnapshot') this.goTo(command.clusterId, 'overview');
    else if (command.name === 'openSnapshot') this.openSnapshot();
    else if (command.name === 'find') this.shortcuts.run(APP_SHORTCUTS.find);
    else {
      if (command.name === 'palette') this.paletteQuery = '';
      this.dialog = command.name;
    }
  }

  /**
   * Starts or stops a local cluster and shows a toast on failure. Stopping a temporary cluster deletes it, so that
   * needs a confirmation.
   */
  async power(clusterId: string, on: boolean, otherPorts = false): Promise<void> {
    if (!on && this.clusters.byId(clusterId)?.throwAway === true) {
      this.openDialog('remove', clusterId);
      return;
    }
    const call = this.#powerCalls.getOrInsertComputed(clusterId, () => new Call());
    const run = () => void this.power(clusterId, true, true);
    const write: Write = {
      action: on ? 'clusters.start' : 'clusters.stop',
      clusterId,
      offer: (error) =>
        isPortTaken(error) ? { label: this.i18n.t('cluster.otherPorts'), run } : undefined,
    };
    await call.write<unknown>(write, () =>
      on
        ? this.client.call('clusters.start', { clusterId, otherPorts })
        : this.client
            .call('clusters.stop', { clusterId })
            .then((one) => warnOfUntold(this, clusterId, one)),
    );
  }

  async loadInfo(): Promise<void> {
    // The info is optional, and is requested again after the next connection.
    this.info = await this.client.call('app.info', {}).catch(() => null);
  }

  dispose(): void {
    this.snapshotOpener.cancel();
    this.#retained.dispose();
    this.router.dispose();
    this.settings.dispose();
    this.workspace.dispose();
    this.clusters.dispose();
    this.overview.dispose();
    this.injected.dispose();
    this.samples.dispose();
    this.connection.dispose();
  }
}
