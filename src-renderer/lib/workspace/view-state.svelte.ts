// Keeps what the user did in a view, per cluster, while the view is unmounted. Keep only input here, and data with
// `useLastContent`. A hidden view has no streams. Call these during component initialisation.
import { getContext, setContext, untrack } from 'svelte';
import type { RetainedState } from '../context.ts';
import type { ViewParams } from '../view.ts';
import { ScrollPosition } from './scroll-position.ts';

/** The view that a component is part of. */
interface ViewScope {
  readonly params: ViewParams;
  setRouteParams(params: ViewParams, isStep: boolean): void;
  keep<T extends RetainedState>(name: string, make: () => T): T;
}

const SCOPE = Symbol('view');

export function setViewScope(scope: ViewScope): void {
  setContext(SCOPE, scope);
}

/** Returns the same object on every visit. `name` is unique within the view. Outside a view, nothing is kept. */
export function useKept<T>(name: string, make: () => T): T {
  const scope = getContext<ViewScope | undefined>(SCOPE);
  if (scope === undefined) return make();
  return scope.keep(name, () => ({ value: make(), dispose: () => {} })).value;
}

/** Like `$state(initial)`, but kept. Never put a password or a revealed secret in it. */
export function useKeptState<T extends object>(name: string, initial: T): T {
  const state = $state(initial);
  return useKept(name, () => state);
}

/** Carries reactive fields over from the previous visit's model, for a model that is created on each visit. */
export function keepFields<T extends object>(
  name: string,
  model: T,
  fields: readonly (keyof T)[],
): void {
  const kept = useKept(name, (): Partial<T> => ({}));
  Object.assign(model, kept);
  $effect(() => {
    for (const field of fields) kept[field] = model[field];
  });
}

/** Returns a kept position, for `<div {@attach scroll.attach}>` or `<VirtualList {scroll}>`. */
export function useScroll(name: string): ScrollPosition {
  return useKept(`scroll ${name}`, () => new ScrollPosition());
}

type RouteState = Readonly<Record<string, string | null | undefined>>;

interface RouteBinding {
  /** Returns the current search and selection. Empty values are left out of the route. */
  read(): RouteState;
  /** Shows the search and selection of a route. It is called immediately, and then for Back, Forward and links. */
  apply(params: ViewParams): void;
  /** A change to one of these parameters adds a history entry, so only the user may cause it. */
  steps?: readonly string[];
}

/** Keeps a view's search and selection in the route. A view calls it once. */
export function useRouteParams({ read, apply, steps = [] }: RouteBinding): void {
  const scope = getContext<ViewScope>(SCOPE);
  let route = untrack(() => scope.params);
  /** Null after the route has moved the view, which must not add a history entry. */
  let reported: ViewParams | null = null;
  untrack(() => apply(route));

  $effect(() => {
    const { params } = scope;
    if (params !== route && !isSame(params, reported)) {
      reported = null;
      untrack(() => apply(params));
    }
    route = params;
    const current = withoutEmpty(read());
    if (isSame(current, reported)) return;
    const isStep = steps.some((name) => reported !== null && current[name] !== reported[name]);
    reported = current;
    untrack(() => scope.setRouteParams(current, isStep));
  });
}

function withoutEmpty(state: RouteState): ViewParams {
  const params: Record<string, string> = {};
  for (const [name, value] of Object.entries(state)) if (value) params[name] = value;
  return params;
}

function isSame(a: ViewParams, b: ViewParams | null): boolean {
  return b !== null && Object.keys({ ...a, ...b }).every((name) => a[name] === b[name]);
}
