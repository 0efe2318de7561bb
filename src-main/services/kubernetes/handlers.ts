import type { Clock } from '#base/clock.ts';
import { type ConnectionType, can } from '#contract/clusters/capabilities.ts';
import {
  KUBERNETES_STORE_CALLS,
  KUBERNETES_STORE_STREAMS,
} from '#contract/kubernetes/kubernetes-store.ts';
import type { ManifestItem } from '#contract/kubernetes/manifests.ts';
import { isUnreliable } from '#contract/snapshots/info.ts';
import type { StreamParsed } from '#contract/streams.ts';
import { type OpenCopy, replayPolicy } from '../keys/revisions/replay-policy.ts';
import { readerOf } from '../keys/stale-reads.ts';
import type { ClusterLookup, FeatureHandlers } from '../session/feature-handlers.ts';
import { pausable } from '../session/pausable.ts';
import { latest, queue } from '../session/stream.ts';
import type { KeyHolder } from './read-object.ts';
import type { StoreFinder, StoreSource } from './store-finder.ts';

interface StoreCluster extends StoreSource {
  readonly kubernetes: StoreFinder;
  readonly values: KeyHolder;
  readonly description: ConnectionType;
  readonly times: { clock: Clock };
  equipped(): Promise<{ storage: { openCopy: OpenCopy } }>;
}

/** The scan and the export are loaded on first use, because most clusters are not Kubernetes stores. */
export function kubernetesStoreHandlers(
  cluster: ClusterLookup<StoreCluster>,
): FeatureHandlers<`kubernetesStore.${string}`> {
  return {
    declared: { ...KUBERNETES_STORE_CALLS, ...KUBERNETES_STORE_STREAMS },
    calls: {
      'kubernetesStore.find': (input) => cluster(input).kubernetes.find(),
    },
    streams: {
      'kubernetesStore.inventory': latest((input, sink) => {
        const source = cluster(input);
        return pausable(sink, async function* (signal) {
          const { takeInventory } = await import('./inventory.ts');
          const { storage } = await source.equipped();
          const inventory = await takeInventory(source, input.store, {
            isPaced: can(source.description, 'live'),
            clock: source.times.clock,
            signal,
            policy: replayPolicy(input, storage),
            onProgress: (progress) => sink.push({ kind: 'progress', progress }),
          });
          yield { kind: 'done', inventory } as const;
        });
      }),
      'kubernetesStore.manifests': queue(
        (item) => ({ count: 1, bytes: item.kind === 'chunk' ? 2 * item.text.length : 0 }),
        (input, sink) => {
          const source = cluster(input);
          return pausable(sink, (signal) => exportManifests(source, input, signal));
        },
      ),
    },
  };
}

async function* exportManifests(
  cluster: StoreCluster,
  input: StreamParsed<'kubernetesStore.manifests'>,
  signal: AbortSignal,
): AsyncGenerator<ManifestItem, undefined> {
  const { scope, revision = 0, deleted, withContents, encryptionConfig } = input;
  const [
    { ManifestExport },
    { select },
    { selectContents },
    { StoreReader },
    { decrypterOf, objectReader },
  ] = await Promise.all([
    import('./manifests.ts'),
    import('./select-scope.ts'),
    import('./select-contents.ts'),
    import('./store-reader.ts'),
    import('./read-object.ts'),
  ]);
  const { etcd, access, kubernetes, times, values } = cluster;
  const decrypter = encryptionConfig === undefined ? values : await decrypterOf(encryptionConfig);
  const readObject = await objectReader(decrypter);
  const reader = new StoreReader({
    etcd,
    keys: readerOf(cluster),
    user: access,
    readObject,
    ...times,
    signal,
    policy: replayPolicy(input),
  });
  const stores = (kubernetes.store ?? (await kubernetes.find()))?.prefixes ?? [];
  const isLive = can(cluster.description, 'live');
  const skipsExpensive = input.ifExpensive === 'skip';
  const selected = await select(reader, stores, {
    scope,
    revision,
    deleted,
    withContents,
    skipsExpensive,
  });
  const selection =
    withContents && scope.kind === 'keys'
      ? await selectContents(reader, selected, isLive)
      : selected;
  const options = {
    ...input,
    isLive,
    isDamaged: isUnreliable(cluster.monitor.summary().snapshot),
    hasRevision: revision > 0,
  };
  return yield* new ManifestExport(reader, selection, options).run();
}
