/** Finds the feature of a call or stream by the first part of its name, and loads it on first use. */
import type { CallName } from '#contract/calls.ts';
import type { StreamName } from '#contract/streams.ts';
import type { Feature } from '../session/dispatcher.ts';

type Load = () => Promise<Feature>;
/** The features of each prefix. They are loaded in this order until one has the name. */
type Routes = Readonly<Record<string, readonly Load[]>>;

type NamesOf<F> = F extends Feature ? keyof F['calls'] | keyof F['streams'] : never;
type Routed<R extends Routes> = {
  [P in keyof R & string]: Extract<NamesOf<Awaited<ReturnType<R[P][number]>>>, `${P}.${string}`>;
}[keyof R & string];
/** Adds a property for each name of the contract that the routes do not lead to, so that the compiler names it. */
type Complete<R extends Routes> = R & Record<Exclude<CallName | StreamName, Routed<R>>, never>;

/** Returns the `find` of the dispatcher. `wrap` is applied once to each feature. */
export function featureLoader<const R extends Routes>(
  routes: Complete<R>,
  wrap: (feature: Feature) => Feature,
): (name: string) => Promise<Feature | undefined> {
  const byPrefix = new Map<string, readonly Load[]>(Object.entries(routes));
  const loaded = new Map<Load, Promise<Feature>>();
  return async (name) => {
    const [prefix = ''] = name.split('.', 1);
    for (const load of byPrefix.get(prefix) ?? []) {
      const feature = await loaded.getOrInsertComputed(load, () => load().then(wrap));
      if (Object.hasOwn(feature.calls, name) || Object.hasOwn(feature.streams, name))
        return feature;
    }
    return undefined;
  };
}
