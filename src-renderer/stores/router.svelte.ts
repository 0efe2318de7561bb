import { untrack } from 'svelte';
import { SvelteMap } from 'svelte/reactivity';
import { currentViewName, type ViewParams } from '#lib/view.ts';

export type Route =
  | { kind: 'cluster'; clusterId: string; view: string; params: ViewParams }
  | { kind: 'add' }
  /** The connection form. `clusterId` is null for a new connection, and `copyOf` is the one that it duplicates. */
  | { kind: 'connect'; clusterId: string | null; copyOf?: string }
  /** The store comparison, which needs no cluster. */
  | { kind: 'store-comparison' }
  | { kind: 'home' };

const CLUSTER_ROUTE = /^#\/c\/([A-Za-z0-9_-]{1,64})(?:\/([a-z-]+))?(?:\?(.*))?$/;
const CONNECT_ROUTE = /^#\/connect(?:\/([A-Za-z0-9_-]{1,64}))?$/;
const DUPLICATE_ROUTE = /^#\/duplicate\/([A-Za-z0-9_-]{1,64})$/;
const LAST_KEY = 'raftdeck.last';

/** `views` lists the names of the views that exist. */
export function parseRoute(hash: string, views: readonly string[]): Route {
  if (hash === '#/add') return { kind: 'add' };
  if (currentViewName(hash.replace('#/', '')) === 'store-comparison')
    return { kind: 'store-comparison' };
  const connect = CONNECT_ROUTE.exec(hash);
  if (connect !== null) return { kind: 'connect', clusterId: connect[1] ?? null };
  const copyOf = DUPLICATE_ROUTE.exec(hash)?.[1];
  if (copyOf !== undefined) return { kind: 'connect', clusterId: null, copyOf };
  const match = CLUSTER_ROUTE.exec(hash);
  const [, clusterId, name = '', query] = match ?? [];
  if (clusterId === undefined) return { kind: 'home' };
  const params = Object.fromEntries(new URLSearchParams(query ?? ''));
  const view = currentViewName(name);
  // Other names lead to the overview. That includes `members`, which an early release may have saved as the last route.
  return { kind: 'cluster', clusterId, view: views.includes(view) ? view : 'overview', params };
}

export function formatRoute(route: Route): string {
  if (route.kind === 'home') return '#/';
  if (route.kind === 'connect' && route.clusterId !== null) return `#/connect/${route.clusterId}`;
  if (route.kind === 'connect' && route.copyOf !== undefined) return `#/duplicate/${route.copyOf}`;
  if (route.kind !== 'cluster') return `#/${route.kind}`;
  const query = new URLSearchParams(route.params).toString();
  return `#/c/${route.clusterId}/${route.view}${query === '' ? '' : `?${query}`}`;
}

/** Leaves out a search unless it is a key path, because the user may have searched for a secret value. */
function storable(view: string, params: ViewParams): ViewParams {
  const { search, ...rest } = params;
  return view === 'keys' && search?.startsWith('/') && params.values === undefined ? params : rest;
}

/** The parts of `window` that the router uses. */
export interface RouterHost {
  location: Pick<Location, 'hash'>;
  history: Pick<History, 'replaceState'>;
  addEventListener(type: 'hashchange', listener: () => void): void;
  removeEventListener(type: 'hashchange', listener: () => void): void;
}

/** Keeps the route in the URL's hash, and stores the last route for the next start. */
export class Router {
  route = $state.raw<Route>({ kind: 'home' });
  /** The parameters that each view last reported, by cluster and view. */
  readonly #viewParams = new SvelteMap<string, ViewParams>();
  readonly #host: RouterHost;
  readonly #storage: Pick<Storage, 'getItem' | 'setItem'>;
  readonly #views: readonly string[];
  readonly #onHashChange = () => this.#read();

  constructor(
    host: RouterHost,
    storage: Pick<Storage, 'getItem' | 'setItem'>,
    views: readonly string[],
  ) {
    this.#host = host;
    this.#storage = storage;
    this.#views = views;
    this.#read();
    host.addEventListener('hashchange', this.#onHashChange);
  }

  /** The last visited route, if any. */
  get last(): Extract<Route, { kind: 'cluster' }> | null {
    const route = parseRoute(this.#storage.getItem(LAST_KEY) ?? '', this.#views);
    return route.kind === 'cluster' ? route : null;
  }

  navigate(route: Route): void {
    this.#host.location.hash = formatRoute(route);
    // hashchange fires asynchronously, but a click must take effect immediately.
    this.#read();
  }

  /** Without parameters, the view opens where the user left it. */
  toView(clusterId: string, view: string, params?: ViewParams): void {
    this.navigate(this.routeTo(clusterId, view, params));
  }

  routeTo(clusterId: string, view: string, params?: ViewParams): Route {
    const { route } = this;
    const isShown =
      route.kind === 'cluster' && route.clusterId === clusterId && route.view === view;
    // A view that is still loading has not reported its parameters yet.
    const isLoading = isShown && !this.#viewParams.has(`${clusterId}/${view}`);
    const target = params ?? (isLoading ? route.params : this.paramsOf(clusterId, view));
    return { kind: 'cluster', clusterId, view, params: target };
  }

  paramsOf(clusterId: string, view: string): ViewParams {
    return this.#viewParams.get(`${clusterId}/${view}`) ?? {};
  }

  /** Records a view's parameters. With `isStep`, Back returns to the previous ones. */
  setRouteParams(clusterId: string, view: string, params: ViewParams, isStep: boolean): void {
    this.#viewParams.set(`${clusterId}/${view}`, params);
    const { route } = this;
    if (route.kind !== 'cluster' || route.clusterId !== clusterId) return;
    // The user may have navigated away, even if hashchange has not fired yet.
    const isShown =
      formatRoute(parseRoute(this.#host.location.hash, this.#views)) === formatRoute(route);
    if (route.view !== view || !isShown) return;
    const next = this.routeTo(clusterId, view);
    if (isStep) this.#host.location.hash = formatRoute(next);
    else this.#host.history.replaceState(null, '', formatRoute(next));
    this.#read();
  }

  /** Forgets the parameters of the views of a removed cluster, because a new cluster may get its id. */
  forget(clusterId: string): void {
    for (const view of this.#views) this.#viewParams.delete(`${clusterId}/${view}`);
  }

  dispose(): void {
    this.#host.removeEventListener('hashchange', this.#onHashChange);
  }

  #read(): void {
    const route = parseRoute(this.#host.location.hash, this.#views);
    if (formatRoute(route) !== formatRoute(this.route)) this.route = route;
    if (route.kind !== 'cluster') return;
    // The reported parameters are stored instead of the route, because a link may also start an action.
    const params = untrack(() => storable(route.view, this.paramsOf(route.clusterId, route.view)));
    this.#storage.setItem(LAST_KEY, formatRoute({ ...route, params }));
  }
}
