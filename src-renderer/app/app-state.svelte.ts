import { untrack } from 'svelte';
import type { AppCommand, AppInfo } from '../../src-main/contract/app/app.ts';
import type { SecretsState } from '../../src-main/contract/clusters/secrets.ts';
import type { ClusterSummary } from '../../src-main/contract/clusters/summary.ts';
import { type ContractClient, errorText, isPortTaken } from '../api/client.ts';
import { clusterLabel } from '../lib/cluster-label.ts';
import { type Shell, shellOf } from '../lib/code/command.ts';
import type { AppContext, FirstSteps, Kept, PaletteAction } from '../lib/context.ts';
import { I18n, resolveLanguage } from '../lib/i18n/i18n.svelte.ts';
import { Shortcuts } from '../lib/keyboard.ts';
import { Toasts } from '../lib/toasts.svelte.ts';
import type { ViewParams } from '../lib/view.ts';
import { ClustersStore } from '../stores/clusters.svelte.ts';
import { ConnectionStore } from '../stores/connection.svelte.ts';
import { OverviewStore } from '../stores/overview.svelte.ts';
import { isViewName, Router, type RouterHost, type ViewName } from '../stores/router.svelte.ts';
import { SettingsStore } from '../stores/settings.svelte.ts';
import { Guard } from './clusters/guard.svelte.ts';
import { Panes } from './panes.svelte.ts';
import { viewOf } from './sections.ts';
import { aboutAppMessages } from './settings/messages.ts';
import { TroubleNotifier } from './trouble-notifier.ts';

const ROW_PX = { compact: 26, comfortable: 32 } as const;

/** What the app needs of its window. */
export interface AppHost extends RouterHost {
  localStorage: Pick<Storage, 'getItem' | 'setItem'>;
  /** Of this window alone. */
  sessionStorage: Pick<Storage, 'getItem' | 'setItem'>;
  navigator: { platform: string; languages: readonly string[] };
}

export type OpenDialog =
  | 'palette'
  | 'shortcuts'
  | 'settings'
  | 'remove'
  | 'allowWriting'
  | 'look'
  | 'clone'
  | 'database'
  | 'connect'
  | 'secure'
  | 'stop'
  | 'diagnostics'
  | 'about'
  | null;

/** Everything that the shell shows, composed; also the context of every component below it. */
export class AppState implements AppContext {
  readonly client: ContractClient;
  readonly i18n = new I18n();
  readonly toasts = new Toasts();
  readonly shortcuts: Shortcuts;
  readonly router: Router;
  readonly settings: SettingsStore;
  readonly clusters: ClustersStore;
  readonly overview: OverviewStore;
  readonly connection: ConnectionStore;
  readonly guard = new Guard();
  readonly panes: Panes;
  readonly isMac: boolean;
  readonly trouble: TroubleNotifier;
  /** Tries to connect now; null if the transport never waits between tries. */
  readonly retryNow: (() => void) | null;

  #address = '';

  info = $state.raw<AppInfo | null>(null);
  /** What becomes of passwords and keys; null until main has told. */
  secrets = $state.raw<SecretsState | null>(null);
  /** Somebody was asked for them, and said later. */
  areSecretsPutOff = $state(false);
  /** The clusters are about to be entered with them. */
  isUnlocking = $state(false);
  #opened = $state.raw<{ dialog: OpenDialog; clusterId: string | null }>({
    dialog: null,
    clusterId: null,
  });
  /** Text that the palette opens with. */
  paletteQuery = $state('');
  /** Clusters with a start or stop under way. */
  busyClusters = $state.raw<ReadonlySet<string>>(new Set());
  /** Of this machine, once a second. */
  clockMs = $state(Date.now());
  /** By cluster and view. */
  #kept = $state.raw<ReadonlyMap<string, { clusterId: string; kept: Kept; end: () => void }>>(
    new Map(),
  );
  #offers = $state.raw<readonly (() => readonly PaletteAction[])[]>([]);

  readonly language = $derived.by(() =>
    resolveLanguage(this.settings.current.language, this.#systemLanguages),
  );
  readonly cluster: ClusterSummary | null = $derived.by(() => {
    const { route } = this.router;
    return route.kind === 'cluster' ? this.clusters.byId(route.clusterId) : null;
  });
  /**
   * What the dialogs of a cluster are about: an open one stays with the cluster that it was opened
   * for, also when the page goes to another.
   */
  readonly dialogCluster: ClusterSummary | null = $derived.by(() => {
    const { dialog, clusterId } = this.#opened;
    if (dialog === null) return this.cluster;
    return clusterId === null ? null : this.clusters.byId(clusterId);
  });
  readonly #systemLanguages: readonly string[];
  readonly #systemShell: Shell;

  constructor(client: ContractClient, host: AppHost, retryNow: (() => void) | null) {
    this.client = client;
    this.retryNow = retryNow;
    this.#systemLanguages = host.navigator.languages;
    this.#systemShell = shellOf(host.navigator.platform);
    this.isMac = /mac/i.test(host.navigator.platform);
    this.shortcuts = new Shortcuts(this.isMac, () => this.settings.current.singleKeys);
    this.router = new Router(host, host.localStorage);
    this.settings = new SettingsStore(client, host.localStorage);
    this.clusters = new ClustersStore(client);
    this.overview = new OverviewStore(client);
    this.connection = new ConnectionStore(client, () => Date.now());
    this.panes = new Panes(this, host.sessionStorage);
    const w = this.i18n.messages(aboutAppMessages);
    this.trouble = new TroubleNotifier(
      {
        title: ({ kind, cluster, node }) => {
          const name = clusterLabel(cluster, this.i18n);
          if (kind === 'crash') return w('crashed', { name, node });
          if (cluster.store === 'database') return w('lostDatabase', { name });
          if (cluster.isLeaderUnknown) return w('notResponding', { name });
          return cluster.kind === 'local' ? w('lostQuorum', { name }) : w('lostLeader', { name });
        },
        body: ({ kind, cluster }) => {
          if (kind === 'crash') return w('crashedText');
          if (cluster.store === 'database') return w('lostDatabaseText');
          if (cluster.isLeaderUnknown) return w('notRespondingText');
          if (cluster.kind === 'remote') return w('lostLeaderText');
          return w('lostQuorumText', { up: cluster.upCount, n: cluster.nodeCount });
        },
      },
      ({ cluster }) => {
        void client.call('app.showWindow', {}).catch(() => {});
        this.goTo(cluster.id, 'overview');
      },
    );
  }

  get dialog(): OpenDialog {
    return this.#opened.dialog;
  }

  /** Opens one for the cluster that is on show; null closes it. */
  set dialog(dialog: OpenDialog) {
    this.#opened = { dialog, clusterId: untrack(() => this.cluster?.id ?? null) };
  }

  /** The page has left the cluster that the open dialog is about. */
  get isDialogLeft(): boolean {
    return this.dialogCluster?.id !== this.cluster?.id;
  }

  /** Passwords and keys wait for their passphrase, or for a decision. */
  get asksForSecrets(): boolean {
    if (this.secrets === null || this.areSecretsPutOff) return false;
    const { isLocked, keeping, areOpen } = this.secrets;
    return areOpen || (isLocked && keeping === 'passphrase');
  }

  /** What is typed in for a cluster must not be the passphrase; and its password may be among them. */
  get mayAskForLogin(): boolean {
    return this.secrets !== null && !this.asksForSecrets && !this.isUnlocking;
  }

  get rowPx(): number {
    return ROW_PX[this.settings.current.density];
  }

  get shell(): Shell {
    const { shell } = this.settings.current;
    return shell === 'system' ? this.#systemShell : shell;
  }

  set shell(shell: Shell) {
    void this.settings.set({ shell });
  }

  get offered(): readonly PaletteAction[] {
    return this.#offers.flatMap((actions) => actions());
  }

  offer(actions: () => readonly PaletteAction[]): () => void {
    // Called from effects: whoever offers must not come to depend on what others offer.
    untrack(() => {
      this.#offers = [...this.#offers, actions];
    });
    return () => {
      untrack(() => {
        this.#offers = this.#offers.filter((other) => other !== actions);
      });
    };
  }

  navigate(view: string, params: ViewParams = {}): void {
    if (!isViewName(view)) return;
    const { route } = this.router;
    if (route.kind === 'cluster') this.router.toView(route.clusterId, view, params);
    else if (view === 'notes') this.router.go({ kind: 'notes' });
  }

  goTo(clusterId: string, view: string, params: ViewParams = {}): void {
    if (isViewName(view)) this.router.toView(clusterId, view, params);
  }

  keep<T extends Kept>(clusterId: string, view: string, make: () => T): T {
    const key = `${view} ${clusterId}`;
    const there = untrack(() => this.#kept.get(key));
    // Each view uses its own key, so the type is right.
    if (there !== undefined) return there.kept as T;
    let kept: T | undefined;
    // What is derived inside must not end with the view that asked for it.
    const endRoot = $effect.root(() => {
      kept = untrack(make);
    });
    const made = kept as unknown as T;
    const end = () => {
      made.dispose();
      endRoot();
    };
    untrack(() => {
      this.#kept = new Map(this.#kept).set(key, { clusterId, kept: made, end });
    });
    return made;
  }

  /** Undefined until the view has been shown. */
  keptOf(clusterId: string, view: string): Kept | undefined {
    return this.#kept.get(`${view} ${clusterId}`)?.kept;
  }

  /** Ends what was kept for clusters that are gone. */
  releaseGone(): void {
    if (!this.clusters.loaded) return;
    this.panes.releaseGone();
    this.releaseKept((_, clusterId) => this.clusters.byId(clusterId) === null);
  }

  /** Ends what was kept for these views. */
  releaseKept(isGone: (view: string, clusterId: string) => boolean): void {
    for (const [key, { clusterId, end }] of this.#kept) {
      if (!isGone(key.slice(0, key.indexOf(' ')), clusterId)) continue;
      end();
      const rest = new Map(this.#kept);
      rest.delete(key);
      this.#kept = rest;
    }
  }

  /**
   * From the home route: to where one was last time, to the first cluster, or to the form for a new
   * one.
   */
  settle(): void {
    if (this.router.route.kind !== 'home' || !this.clusters.loaded) return;
    const { last } = this.router;
    const known = last === null ? null : this.clusters.byId(last.clusterId);
    const first = this.clusters.locals[0] ?? this.clusters.remotes[0];
    if (last !== null && known !== null) this.router.toView(last.clusterId, last.view);
    else if (first === undefined) this.router.go({ kind: 'add' });
    else this.router.toView(first.id, 'overview');
  }

  get lostSinceMs(): number | null {
    return this.connection.lostSinceMs;
  }

  /** What was seen last does not grow older in the page: its clocks stand while main is gone. */
  get nowMs(): number {
    return this.lostSinceMs ?? this.clockMs;
  }

  /** Opens the form for a remote cluster, with an address or whatever else says one. */
  connectTo(text: string): void {
    this.#address = text;
    this.router.go({ kind: 'connect', clusterId: null });
  }

  /** Once: it may hold a password, so it is in no address of the page. */
  takeAddress(): string {
    const text = this.#address;
    this.#address = '';
    return text;
  }

  /** To a cluster, in the view that is open now. */
  switchTo(clusterId: string): void {
    const { route } = this.router;
    const view: ViewName = route.kind === 'cluster' ? route.view : 'overview';
    this.router.toView(clusterId, viewOf(this.clusters.byId(clusterId), view));
  }

  showDiagnostics(): void {
    this.dialog = 'diagnostics';
  }

  get firstSteps(): FirstSteps | null {
    const { list, loaded } = this.clusters;
    // Connecting to one's own etcd is one of the steps: the others are still to be taken.
    const locals = list.filter(({ kind }) => kind === 'local');
    const isFirst = loaded && locals.length === 1 && list.length <= 2;
    if (!isFirst || !this.settings.current.firstSteps) return null;
    return {
      connectApp: () => this.connectTo(''),
      connectProgram: () => {
        this.dialog = 'connect';
      },
      close: () => void this.settings.set({ firstSteps: false }),
    };
  }

  /** Stops the cluster that is shown; asks first if the settings say so. */
  askStop(): void {
    const { cluster } = this;
    if (cluster === null) return;
    // These are asked about in any case, and once is enough.
    const isAsked = cluster.guarded || cluster.throwAway;
    if (this.settings.current.confirmStop && !isAsked) this.dialog = 'stop';
    else void this.power(cluster.id, false);
  }

  /** By the search of the view that is worked in, which also finds what is not on the screen. */
  find(): void {
    const { shortcuts } = this.panes.of(document.activeElement) ?? this;
    if (!shortcuts.run('/')) this.obey({ name: 'palette' });
  }

  /** What was chosen in a native menu. */
  obey(command: AppCommand): void {
    if (command.name === 'cluster' || command.name === 'stopCluster') {
      this.switchTo(command.clusterId);
      if (command.name === 'stopCluster') this.askStop();
    } else if (command.name === 'addCluster') this.router.go({ kind: 'add' });
    else if (command.name === 'find') this.find();
    else {
      if (command.name === 'palette') this.paletteQuery = '';
      this.dialog = command.name;
    }
  }

  /**
   * Starts or stops a local cluster; a failure is told in a toast. One that stopping deletes is
   * asked about first.
   */
  async power(clusterId: string, on: boolean, otherPorts = false): Promise<void> {
    if (this.busyClusters.has(clusterId)) return;
    if (!on && this.clusters.byId(clusterId)?.throwAway === true) {
      this.#opened = { dialog: 'remove', clusterId };
      return;
    }
    this.busyClusters = new Set([...this.busyClusters, clusterId]);
    try {
      if (on) await this.client.call('clusters.start', { clusterId, otherPorts });
      else await this.client.call('clusters.stop', { clusterId });
    } catch (error) {
      const run = () => void this.power(clusterId, true, true);
      const action = { label: this.i18n.t('cluster.otherPorts'), run };
      this.toasts.failed(errorText(error), isPortTaken(error) ? action : undefined);
    } finally {
      this.busyClusters = new Set([...this.busyClusters].filter((id) => id !== clusterId));
    }
  }

  async loadInfo(): Promise<void> {
    try {
      this.info = await this.client.call('app.info', {});
    } catch {
      // Shown in the settings only; it is asked for again after the next connection.
      this.info = null;
    }
  }

  dispose(): void {
    this.panes.dispose();
    for (const { end } of this.#kept.values()) end();
    this.#kept = new Map();
    this.router.dispose();
    this.clusters.dispose();
    this.overview.dispose();
    this.connection.dispose();
  }
}
