/** Mounts components inside an app context with toasts, for component tests. */

import { type Component, flushSync, mount, unmount } from 'svelte';
import { expect, onTestFinished } from 'vitest';
import ToastHost from '#components/overlays/ToastHost.svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { type AppContext, type RetainedState, setAppContext } from '#lib/context.ts';
import { I18n } from '#lib/i18n/i18n.svelte.ts';
import { Shortcuts } from '#lib/keyboard.ts';
import { memoryStorage } from '#lib/text-storage.ts';
import { Toasts } from '#lib/toasts.svelte.ts';
import { summary } from './fake-client.ts';
import { render } from './render.ts';

export function clusterList(list: readonly ClusterSummary[]): AppContext['clusters'] {
  return { list, byId: (id) => list.find((cluster) => cluster.id === id) ?? null };
}

/** Returns a context whose only cluster is `change.cluster`, by default `summary()`. */
export function fakeApp(change: Partial<AppContext> = {}): AppContext {
  const { cluster = summary() } = change;
  const { clusters = clusterList(cluster === null ? [] : [cluster]) } = change;
  const storage = memoryStorage();
  const kept = new Map<string, RetainedState>();
  const ignore = () => {};
  onTestFinished(() => {
    for (const state of kept.values()) state.dispose();
  });
  return {
    cluster,
    clusters,
    faults: [],
    info: null,
    workspace: { of: () => storage, shared: storage, browser: storage },
    i18n: new I18n(),
    toasts: new Toasts((id) => (id === undefined ? cluster : clusters.byId(id))),
    shortcuts: new Shortcuts(false),
    rowPx: 26,
    nowMs: 0,
    lostSinceMs: null,
    shell: 'bash',
    hidesValues: false,
    firstSteps: null,
    samples: {
      statusOf: () => null,
      isBusy: () => false,
      canStart: () => false,
      start: async () => false,
      stop: async () => {},
    },
    navigate: ignore,
    goTo: ignore,
    setRouteParams: ignore,
    connectClient: ignore,
    secureCluster: ignore,
    logIn: ignore,
    editConnection: ignore,
    openBackup: ignore,
    openSnapshot: ignore,
    closeSnapshot: ignore,
    showDiagnostics: ignore,
    offer: () => ignore,
    keep: <T extends RetainedState>(clusterId: string, view: string, make: () => T) => {
      const name = `${view} ${clusterId}`;
      if (!kept.has(name)) kept.set(name, make());
      return kept.get(name) as T;
    },
    ...change,
  };
}

export interface Rendered {
  app: AppContext;
  view: HTMLElement;
  /** Waits for the element with this test id. */
  find(testid: string): Promise<HTMLElement>;
  /** Waits until the control is enabled, and clicks it. */
  click(testid: string): Promise<void>;
  type(testid: string, text: string): Promise<void>;
  /** Unmounts the component, as closing its dialog or leaving its view does. The toasts remain. */
  close(): void;
}

export function renderInApp<Props extends object>(
  component: Component<Props>,
  props: NoInfer<Props>,
  app: AppContext = fakeApp(),
): Rendered {
  const inApp =
    <P extends object>(inner: Component<P>): Component<P> =>
    (anchor, innerProps) => {
      setAppContext(app);
      return inner(anchor, innerProps);
    };
  render(inApp(ToastHost), {});
  const view = document.body.appendChild(document.createElement('div'));
  const instance = mount(inApp(component), { target: view, props });
  flushSync();
  const close = () => {
    if (view.isConnected) void unmount(instance);
    view.remove();
  };
  onTestFinished(close);
  const find = (testid: string, state = '') =>
    until(() => view.querySelector<HTMLElement>(`[data-testid="${testid}"]${state}`), testid);
  return {
    app,
    view,
    find,
    close,
    click: async (testid) => {
      (await find(testid, ':not([disabled], [aria-disabled="true"])')).click();
      flushSync();
    },
    type: async (testid, text) => {
      const field = (await find(testid)) as HTMLInputElement;
      field.value = text;
      field.dispatchEvent(new Event('input', { bubbles: true }));
      flushSync();
    },
  };
}

/** Waits until `read` returns something truthy, and returns it. */
export async function until<T>(read: () => T, message = ''): Promise<NonNullable<T>> {
  await expect.poll(read, { interval: 5, timeout: 10_000, message }).toBeTruthy();
  return read() as NonNullable<T>;
}

/** Waits until the calls that have just failed are displayed or reported. */
export async function settled(): Promise<void> {
  // The first timer lets the rejection arrive, and the second follows the timer of the report.
  await new Promise((resolve) => setTimeout(resolve));
  await new Promise((resolve) => setTimeout(resolve));
  flushSync();
}
