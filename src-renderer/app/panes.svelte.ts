import type { ClusterSummary } from '../../src-main/contract/clusters/summary.ts';
import type { NodeFaults } from '../../src-main/contract/raft/raft.ts';
import type { ContractClient } from '../api/client.ts';
import type { AppContext, RetainedState } from '../lib/context.ts';
import { Shortcuts } from '../lib/keyboard.ts';
import type { ViewParams } from '../lib/view.ts';
import type { ClustersStore } from '../stores/clusters.svelte.ts';
import { FaultsStore } from '../stores/faults.svelte.ts';
import { OverviewStore } from '../stores/overview.svelte.ts';
import { formatRoute, isViewName, parseRoute, type Route } from '../stores/router.svelte.ts';
import type { SettingsStore } from '../stores/settings.svelte.ts';

/** The parts of the app's state that side panes use. */
interface PaneOwner extends AppContext {
  readonly client: ContractClient;
  readonly clusters: ClustersStore;
  readonly settings: SettingsStore;
  readonly isMac: boolean;
  releaseKept(isGone: (view: string) => boolean): void;
}

export type ClusterRoute = Extract<Route, { kind: 'cluster' }>;

/** The limit on side panes. More would be too narrow to read. */
export const MAX_PANES = 2;
const STORAGE_KEY = 'raftdeck.panes';

/**
 * A side pane, with its own cluster, view, overview and shortcuts. It replaces the app as the context of its
 * components.
 */
export class Pane implements AppContext {
  readonly id: number;
  readonly overview: OverviewStore;
  readonly injected: FaultsStore;
  readonly shortcuts: Shortcuts;
  route = $state.raw<ClusterRoute>({
    kind: 'cluster',
    clusterId: '',
    view: 'overview',
    params: {},
  });
  readonly cluster: ClusterSummary | null = $derived.by(() =>
    this.#app.clusters.byId(this.route.clusterId),
  );
  readonly #app: PaneOwner;
  readonly #changed: () => void;

  constructor(app: PaneOwner, id: number, route: ClusterRoute, changed: () => void) {
    this.#app = app;
    this.id = id;
    this.#changed = changed;
    this.route = route;
    this.overview = new OverviewStore(app.client);
    this.injected = new FaultsStore(app.client);
    this.shortcuts = new Shortcuts(app.isMac, () => app.settings.current.singleKeys);
  }

  get faults(): readonly NodeFaults[] {
    return this.injected.list;
  }

  get info() {
    return this.#app.info;
  }

  get i18n() {
    return this.#app.i18n;
  }

  get toasts() {
    return this.#app.toasts;
  }

  get rowPx(): number {
    return this.#app.rowPx;
  }

  get nowMs(): number {
    return this.#app.nowMs;
  }

  get lostSinceMs(): number | null {
    return this.#app.lostSinceMs;
  }

  get shell() {
    return this.#app.shell;
  }

  set shell(shell) {
    this.#app.shell = shell;
  }

  navigate(view: string, params: ViewParams = {}): void {
    this.goTo(this.route.clusterId, view, params);
  }

  goTo(clusterId: string, view: string, params: ViewParams = {}): void {
    if (!isViewName(view)) return;
    this.route = { kind: 'cluster', clusterId, view, params };
    this.#changed();
  }

  editConnection(clusterId: string, field?: 'metrics'): void {
    this.#app.editConnection(clusterId, field);
  }

  openSnapshot(file?: File): void {
    this.#app.openSnapshot(file);
  }

  closeSnapshot(clusterId: string): void {
    this.#app.closeSnapshot(clusterId);
  }

  showDiagnostics(): void {
    this.#app.showDiagnostics();
  }

  /** Only the main pane shows the first steps. */
  get firstSteps(): null {
    return null;
  }

  /** Keeps the state separate from that of the same view and cluster in other panes. */
  keep<T extends RetainedState>(clusterId: string, view: string, make: () => T): T {
    return this.#app.keep(clusterId, `${view}@${this.id}`, make);
  }

  /** Offers nothing: the palette shows the actions of the main pane only. */
  offer(): () => void {
    return () => {};
  }

  dispose(): void {
    this.overview.dispose();
    this.injected.dispose();
    this.#app.releaseKept((view) => view.endsWith(`@${this.id}`));
  }
}

/** The list of side panes. It is stored in the session, so it survives a reload. */
export class Panes {
  list = $state.raw<readonly Pane[]>([]);
  readonly #app: PaneOwner;
  readonly #storage: Pick<Storage, 'getItem' | 'setItem'>;
  #nextId = 1;

  constructor(app: PaneOwner, storage: Pick<Storage, 'getItem' | 'setItem'>) {
    this.#app = app;
    this.#storage = storage;
    for (const route of read(storage.getItem(STORAGE_KEY))) this.#add(route);
  }

  get isFull(): boolean {
    return this.list.length >= MAX_PANES;
  }

  open(clusterId: string, view: string = 'overview'): void {
    if (this.isFull || !isViewName(view)) return;
    this.#add({ kind: 'cluster', clusterId, view, params: {} });
    this.#save();
  }

  close(pane: Pane): void {
    this.list = this.list.filter((other) => other !== pane);
    pane.dispose();
    this.#save();
  }

  /** Closes the panes of removed clusters. */
  releaseRemoved(): void {
    if (!this.#app.clusters.loaded) return;
    for (const pane of this.list) if (pane.cluster === null) this.close(pane);
  }

  /** Returns the side pane that contains an element, or null if there is none. */
  of(element: EventTarget | null): Pane | null {
    if (!(element instanceof Element)) return null;
    const id = element.closest<HTMLElement>('[data-pane]')?.dataset.pane;
    return this.list.find((pane) => String(pane.id) === id) ?? null;
  }

  dispose(): void {
    for (const pane of this.list) pane.dispose();
  }

  #add(route: ClusterRoute): void {
    this.list = [...this.list, new Pane(this.#app, this.#nextId++, route, () => this.#save())];
  }

  #save(): void {
    this.#storage.setItem(
      STORAGE_KEY,
      JSON.stringify(this.list.map(({ route }) => formatRoute(route))),
    );
  }
}

/** Parses the stored routes. Invalid data results in no side panes. */
function read(text: string | null): ClusterRoute[] {
  try {
    const hashes: unknown = JSON.parse(text ?? '[]');
    if (!Array.isArray(hashes)) return [];
    return hashes
      .map((hash) => parseRoute(String(hash)))
      .filter((route) => route.kind === 'cluster')
      .slice(0, MAX_PANES);
  } catch {
    return [];
  }
}
