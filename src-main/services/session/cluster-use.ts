/** Infers which clusters are in use from the calls and streams, so that no client has to declare it. */
import { type Disposable, DisposableStore, scoped } from '#base/disposable.ts';
import type { Feature } from './dispatcher.ts';
import type { StreamSource } from './stream.ts';

/** Wraps the handlers that reach a cluster. `use` is called before each, and its result is disposed of afterwards. */
export function trackUse<F extends Feature>(
  feature: F,
  use: (clusterId: string) => Disposable | undefined,
): F {
  const begin = (input: unknown): Disposable => {
    const usages = new DisposableStore();
    for (const usage of clusterIdsIn(input).flatMap((id) => use(id) ?? [])) usages.add(usage);
    return usages;
  };
  const calls: Record<string, unknown> = { ...feature.calls };
  for (const name of Object.keys(calls)) {
    if (feature.declared[name]?.effect === 'app') continue;
    const inner = calls[name] as (...args: unknown[]) => unknown;
    calls[name] = async (input: unknown, context: unknown) => {
      using _usage = scoped(begin(input));
      return await inner(input, context);
    };
  }
  const streams: Record<string, unknown> = { ...feature.streams };
  for (const name of Object.keys(streams)) {
    if (feature.declared[name]?.effect === 'app') continue;
    const inner = streams[name] as {
      open(...args: unknown[]): StreamSource | Promise<StreamSource>;
    };
    const open = async (input: unknown, ...rest: unknown[]): Promise<StreamSource> => {
      const usage = begin(input);
      try {
        const source = await inner.open(input, ...rest);
        return {
          pause: () => source.pause?.(),
          resume: () => source.resume?.(),
          dispose: () => {
            usage.dispose();
            source.dispose();
          },
        };
      } catch (error) {
        usage.dispose();
        throw error;
      }
    };
    streams[name] = { ...inner, open };
  }
  return { ...feature, calls, streams };
}

/** A comparison names a cluster in each of its sides. */
function clusterIdsIn(input: unknown): string[] {
  const parts = [input, ...Object.values(input as object)] as ({ clusterId?: unknown } | null)[];
  return parts.flatMap((part) => (typeof part?.clusterId === 'string' ? part.clusterId : []));
}
