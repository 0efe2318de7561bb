import { createContext, getContext, setContext } from 'svelte';
import type { Shell } from '#common/shell/command.ts';
import type { AppInfo } from '#contract/app/app.ts';
import type { ClientSettings, ClusterSummary } from '#contract/clusters/summary.ts';
import type { NodeFaults } from '#contract/raft/raft.ts';
import type { SampleStatus } from '#contract/sample/sample.ts';
import type { Messages, ParamsOf } from './i18n/catalogue.ts';
import type { en } from './i18n/en.ts';
import type { AppKey, I18n, MessageLookup } from './i18n/i18n.svelte.ts';
import type { Shortcuts } from './keyboard.ts';
import type { TextStorage } from './text-storage.ts';
import type { Toasts } from './toasts.svelte.ts';

/** An action that a view offers in the command palette while it is shown. */
export interface PaletteAction {
  /** A stable id, used by tests, the recent commands and the palette's keywords. */
  id: string;
  label: () => string;
  icon?: string;
  /** The current state or a hint, shown to the right of the label. */
  detail?: () => string;
  /** The equivalent shortcut. */
  keys?: string;
  /** A destructive action is listed only when the user searches for it. */
  danger?: boolean;
  /** Lists the action only when the user searches for it, because there are too many like it. */
  needsQuery?: boolean;
  run: () => void;
}

/** State that outlives its view, such as the streams of a watch. */
export interface RetainedState {
  /** Shown next to the view's name in the navigation, unless it is ''. */
  readonly navCount?: string;
  /** The keys, in hex, whose unsaved changes would be lost with the cluster. */
  readonly unsavedKeys?: readonly string[];
  dispose(): void;
}

export interface FirstSteps {
  /** Opens the form that connects to an existing cluster. */
  connectApp(): void;
  /** Dismisses the first steps permanently. */
  close(): void;
}

/** The sample applications of the local clusters. A start or stop that fails shows a toast. */
export interface Samples {
  /** Returns null if no sample is known to exist. */
  statusOf(clusterId: string): SampleStatus | null;
  /** Returns whether the application is being started or stopped. */
  isBusy(clusterId: string): boolean;
  canStart(cluster: ClusterSummary): boolean;
  /** Resolves with whether it succeeded. */
  start(clusterId: string): Promise<boolean>;
  /** Also removes the application's keys. */
  stop(clusterId: string): Promise<void>;
}

/** The services that every component can use without a prop. */
export interface AppContext {
  /** The selected cluster. */
  readonly cluster: ClusterSummary | null;
  readonly clusters: {
    readonly list: readonly ClusterSummary[];
    byId(id: string): ClusterSummary | null;
  };
  /** The nodes of the selected cluster that have injected link or disk faults. */
  readonly faults: readonly NodeFaults[];
  /** Null until the main process has responded. */
  readonly info: AppInfo | null;
  /** State that survives a restart, per cluster or for the app. Never store a value of the cluster in it. */
  readonly workspace: {
    of(cluster: ClusterSummary): TextStorage;
    readonly shared: TextStorage;
    readonly browser: TextStorage;
  };
  readonly i18n: I18n;
  readonly toasts: Toasts;
  readonly shortcuts: Shortcuts;
  /** The row height in px: 26 or 32, depending on the density setting. */
  readonly rowPx: number;
  /** The time in Unix milliseconds. It is reactive and updates once a second. */
  readonly nowMs: number;
  /** When the main process stopped responding, or null while it responds. */
  readonly lostSinceMs: number | null;
  /** The shell that commands are shown and copied for. */
  shell: Shell;
  /** The setting "Hide values". The components in `components/values/` enforce it. */
  hidesValues: boolean;
  /** Goes to a view of the current cluster: `navigate('keys', { prefix: '/config/' })`. */
  navigate(view: string, params?: Readonly<Record<string, string>>): void;
  /** Goes to a view of any cluster. */
  goTo(clusterId: string, view: string, params?: Readonly<Record<string, string>>): void;
  /** Puts a view's search and selection into the route, where they are kept for the next visit. `isStep` adds a history entry. */
  setRouteParams(
    clusterId: string,
    view: string,
    params: Readonly<Record<string, string>>,
    isStep: boolean,
  ): void;
  /**
   * Returns a view's retained state for a cluster, and creates it on first use. It is disposed when the cluster is
   * removed or the window closes.
   */
  keep<T extends RetainedState>(clusterId: string, view: string, make: () => T): T;
  /** Shows the client connection settings of a cluster. */
  connectClient(clusterId: string): void;
  /** Opens the dialog that enables TLS and authentication for a local cluster. */
  secureCluster(clusterId: string): void;
  /** Opens the login dialog for a cluster, above any other dialog. */
  logIn(clusterId: string): void;
  /** Opens the settings of a remote connection, with the focus on `field` if it is given. */
  editConnection(clusterId: string, field?: 'metrics'): void;
  /** Shows the dialog that opens a snapshot, and starts opening `file` if it is given. */
  openSnapshot(file?: File): void;
  /** Shows the same dialog for a backup of this cluster, with which the snapshot is then compared. */
  openBackup(cluster: ClusterSummary, proposedPath?: string): void;
  closeSnapshot(clusterId: string): void;
  /** Opens the dialog that saves diagnostics. */
  showDiagnostics(): void;
  /** The suggestions for a new user. Null once they are dismissed or the user has more clusters. */
  readonly firstSteps: FirstSteps | null;
  readonly samples: Samples;
  /** Offers actions in the palette until the returned function is called. */
  offer(actions: () => readonly PaletteAction[]): () => void;
}

const [getAppContext, setAppContext] = createContext<AppContext>();

export { setAppContext };

/** Returns the app context. Must be called during component initialisation. */
export function useApp(): AppContext {
  return getAppContext();
}

const VIA = Symbol('via');

/** Sets the cluster's tunnel for the commands shown in child components, which warn that other clients need it too. */
export function setVia(via: () => ClientSettings['via']): void {
  setContext(VIA, via);
}

export function useVia(): () => ClientSettings['via'] {
  return getContext<(() => ClientSettings['via']) | undefined>(VIA) ?? (() => undefined);
}

/** Returns the lookup for the app's own messages: `const t = useT()`, then `t('common.cancel')`. */
export function useT(): <K extends AppKey>(key: K, ...params: ParamsOf<(typeof en)[K]>) => string {
  const { i18n } = getAppContext();
  return (key, ...params) => i18n.t(key, ...params);
}

/** Returns the lookup for a catalogue: `const w = useMessages(keysMessages)`, then `w('title')`. */
export function useMessages<C extends Readonly<Record<string, unknown>>>(
  words: Messages<C>,
): MessageLookup<C> {
  return getAppContext().i18n.messages(words);
}
