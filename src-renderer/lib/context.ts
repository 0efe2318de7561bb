import { createContext, getContext, setContext } from 'svelte';
import type { AppInfo } from '../../src-main/contract/app/app.ts';
import type { Reach } from '../../src-main/contract/clusters/summary.ts';
import type { Shell } from './code/command.ts';
import type { Messages, ParamsOf } from './i18n/catalogue.ts';
import type { en } from './i18n/en.ts';
import type { AppKey, I18n, MessageLookup } from './i18n/i18n.svelte.ts';
import type { Shortcut, Shortcuts } from './keyboard.ts';
import type { Toasts } from './toasts.svelte.ts';

/** An action that a view offers in the command palette while it is shown. */
export interface PaletteAction {
  /** Stable, for tests and for the list of recent ones. */
  id: string;
  label: () => string;
  icon?: string;
  /** To the right of the label: the present state, or a hint. */
  detail?: () => string;
  /** The shortcut that does the same. */
  keys?: string;
  /** Takes something away: it is found by its words only, not offered unasked. */
  danger?: boolean;
  run: () => void;
}

/** State that outlives its view, such as the streams of a watch. */
export interface Kept {
  /** Stands beside the view's name in the navigation; '' is nothing. */
  readonly navCount?: string;
  dispose(): void;
}

export interface FirstSteps {
  /** To a cluster that is there already. */
  connectApp(): void;
  /** How a program reaches the cluster on show. */
  connectProgram(): void;
  /** For good. */
  close(): void;
}

/** What every component can use without a prop. */
export interface AppContext {
  /** null until main has told. */
  readonly info: AppInfo | null;
  readonly i18n: I18n;
  readonly toasts: Toasts;
  readonly shortcuts: Shortcuts;
  /** Height of a row in px: 26 or 32, by the density that is set. */
  readonly rowPx: number;
  /** Unix milliseconds, once a second; reading it re-renders then. */
  readonly nowMs: number;
  /** Since when main does not answer, and what is shown may be out of date; null: it does. */
  readonly lostSinceMs: number | null;
  /** The one that commands are shown and copied for. */
  shell: Shell;
  /** Goes to a view of the current cluster: `navigate('keys', { prefix: '/config/' })`. */
  navigate(view: string, params?: Readonly<Record<string, string>>): void;
  /** Goes to a view of any cluster. */
  goTo(clusterId: string, view: string, params?: Readonly<Record<string, string>>): void;
  /**
   * What a view of a cluster has kept, made if there is nothing. It is disposed when the cluster is
   * removed or the page goes.
   */
  keep<T extends Kept>(clusterId: string, view: string, make: () => T): T;
  /** Asks what goes into a report, and saves it. */
  showDiagnostics(): void;
  /** What a new user can do first; null once that was closed, or where other clusters are. */
  readonly firstSteps: FirstSteps | null;
  /** Offers actions in the palette until the returned function is called. */
  offer(actions: () => readonly PaletteAction[]): () => void;
}

const [getAppContext, setAppContext] = createContext<AppContext>();

export { setAppContext };

/** Call while a component initialises. */
export function useApp(): AppContext {
  return getAppContext();
}

const VIA = Symbol('via');

/** For all commands within: the way to their addresses, which programs have to find as well. */
export function setVia(via: () => Reach['via']): void {
  setContext(VIA, via);
}

export function useVia(): () => Reach['via'] {
  return getContext<(() => Reach['via']) | undefined>(VIA) ?? (() => undefined);
}

/** The app's own words: `const t = useT()`, then `t('common.cancel')`. */
export function useT(): <K extends AppKey>(key: K, ...params: ParamsOf<(typeof en)[K]>) => string {
  const { i18n } = getAppContext();
  return (key, ...params) => i18n.t(key, ...params);
}

/** A view's words: `const w = useMessages(keysMessages)`, then `w('title')`. */
export function useMessages<C extends Readonly<Record<string, unknown>>>(
  words: Messages<C>,
): MessageLookup<C> {
  return getAppContext().i18n.messages(words);
}

/**
 * Registers shortcuts for as long as the component lives: `$effect(() => registerAll(app.shortcuts,
 * [...]))`.
 */
export function registerAll(shortcuts: Shortcuts, list: readonly Shortcut[]): () => void {
  const disposers = list.map((shortcut) => shortcuts.register(shortcut));
  return () => {
    for (const dispose of disposers) dispose();
  };
}
