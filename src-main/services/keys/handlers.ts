import type { Clock } from '#base/clock.ts';
import { DELETED_KEY_CALLS } from '#contract/keys/deleted.ts';
import { KEY_CALLS } from '#contract/keys/keys.ts';
import { KEY_LEVEL_CALLS } from '#contract/keys/level.ts';
import { KEY_LIVE_STREAMS } from '#contract/keys/live.ts';
import { KEY_PAST_CALLS } from '#contract/keys/past.ts';
import { KEY_SAVE_CALLS } from '#contract/keys/save.ts';
import { KEY_PREVIEW_CALLS, KEY_SEARCH_STREAMS } from '#contract/keys/search.ts';
import { KEY_TXN_CALLS } from '#contract/keys/txn.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import type { ClusterMonitor } from '../overview/cluster-monitor.ts';
import type { ClusterLookup, FeatureHandlers } from '../session/feature-handlers.ts';
import { latest, queue } from '../session/stream.ts';
import type { ValueDecoder } from '../values/value-decoder.ts';
import { type EditCluster, editKey, removeKeys } from './key-edit.ts';
import { countFolders, keyLevel } from './key-level.ts';
import { listKeys } from './key-list.ts';
import { previewKeys } from './key-previews.ts';
import { openScan, sizeOfScan } from './key-scan.ts';
import { runTxn } from './key-txn.ts';
import { countKeys, getKey } from './keys.ts';
import { KeyFollower } from './live/key-follower.ts';
import type { PageEnds } from './page-ends.ts';
import { listDeletedKeys } from './revisions/deleted-keys.ts';
import { historyBounds } from './revisions/history-bounds.ts';
import { getRetainedKey, keyDeletions, keyHistory } from './revisions/key-history.ts';
import { type OpenCopy, replayPolicy } from './revisions/replay-policy.ts';
import { saveChanges } from './save-changes.ts';
import { openSearch, sizeOfSearch } from './search/key-search.ts';
import { type KeyReader, readerOf } from './stale-reads.ts';
import type { StoreKeys } from './store-keys.ts';
import { markPartial } from './unreadable-keys.ts';

const DECLARED = {
  ...KEY_CALLS,
  ...KEY_LEVEL_CALLS,
  ...KEY_LIVE_STREAMS,
  ...KEY_PAST_CALLS,
  ...KEY_PREVIEW_CALLS,
  ...KEY_SAVE_CALLS,
  ...KEY_SEARCH_STREAMS,
  ...DELETED_KEY_CALLS,
  ...KEY_TXN_CALLS,
};

interface KeysCluster extends Omit<EditCluster, 'bulk'> {
  monitor: ClusterMonitor;
  pageEnds: PageEnds;
  hasV2Keys(): Promise<boolean | null>;
  values: ValueDecoder;
  times: { clock: Clock };
  equipped(): Promise<
    EditCluster & { storage: { readonly compactRevision: number | null; openCopy: OpenCopy } }
  >;
}

interface KeysStore extends Pick<KeysCluster, 'values' | 'times'> {
  storeKeys: StoreKeys;
  pageEnds?: undefined;
  unsupported(): Error;
}

/** `connection` also finds ZooKeeper and Consul, which `cluster` rejects. */
export function keyHandlers(
  cluster: ClusterLookup<KeysCluster>,
  connection: ClusterLookup<KeysCluster | KeysStore>,
): FeatureHandlers<keyof typeof DECLARED> {
  const etcd: ClusterLookup<EtcdConnection> = (input) => cluster(input).etcd;
  const reader: ClusterLookup<KeyReader> = (input) => readerOf(connection(input));
  const clock: ClusterLookup<Clock> = (input) => connection(input).times.clock;
  const editable: ClusterLookup<EditCluster> = (input) => forEdits(cluster(input));
  return {
    declared: DECLARED,
    calls: {
      'keys.list': async (input, context) => {
        const source = connection(input);
        return markPartial(await listKeys(reader(input), input, context, source.pageEnds), source, [
          input,
        ]);
      },
      'keys.deleted': async (input, { signal }) => {
        const { etcd, storage } = await cluster(input).equipped();
        const policy = replayPolicy(input, storage);
        return listDeletedKeys(etcd, input, { signal, policy }, clock(input));
      },
      'keys.bounds': async (input, context) => {
        const { etcd, storage } = await cluster(input).equipped();
        return historyBounds(etcd, storage.compactRevision, context, input.prefix);
      },
      'keys.previews': (input, context) => {
        const source = connection(input);
        // ZooKeeper and Consul would list the entire folder again to read a range.
        const areAdjacent = input.areAdjacent && !('storeKeys' in source);
        return previewKeys(reader(input), source.values, { ...input, areAdjacent }, context);
      },
      'keys.txn': (input, context) => runTxn(editable(input), input, context),
      'keys.level': async (input, context) => {
        const source = connection(input);
        const own = 'storeKeys' in source && (await source.storeKeys.level(input, context.signal));
        const level = own || (await keyLevel(reader(input), input, context, clock(input)));
        // A deeper subtree does not affect this level, so only the folder's own key is checked.
        return markPartial(level, source, [{ prefix: input.prefix, rangeEnd: new Uint8Array() }]);
      },
      'keys.countFolders': (input, context) => countFolders(reader(input), input, context),
      'keys.count': (input, context) =>
        countKeys(reader(input), input, context, connection(input).pageEnds),
      'keys.hasV2': async (input) => ({ hasKeys: (await cluster(input).hasV2Keys()) === true }),
      'keys.get': (input, context) => {
        const source = connection(input);
        if (!('storeKeys' in source)) {
          return (input.mayBeCompacted ? getRetainedKey : getKey)(reader(input), input, context);
        }
        if (input.revision) throw source.unsupported();
        return source.storeKeys.get(input.key, context.signal);
      },
      // Writes get no abort signal, because the outcome of a cancelled write would be unknown.
      'keys.put': (input) => editKey(editable(input), input),
      'keys.putAll': (input) => saveChanges(editable(input), input),
      'keys.changeAll': (input) => saveChanges(editable(input), input),
      'keys.delete': (input) => removeKeys(editable(input), input),
      'keys.history': (input, context) => keyHistory(reader(input), input, context),
      'keys.deletions': (input, { signal }) =>
        keyDeletions(etcd(input), input, { signal, policy: replayPolicy(input) }, clock(input)),
    },
    streams: {
      'keys.follow': latest(
        (input, sink) => new KeyFollower(etcd(input), input.spans, sink, clock(input)),
      ),
      'keys.scan': queue(sizeOfScan, (input, sink) => openScan(connection(input), input, sink)),
      'keys.search': queue(sizeOfSearch, (input, sink) =>
        openSearch(reader(input), input, sink, connection(input)),
      ),
      'keys.sort': queue(sizeOfSearch, (input, sink) =>
        openSearch(reader(input), input, sink, connection(input)),
      ),
    },
  };
}

/** Loads the bulk operations only for an edit that is recorded, which a script's put is not. */
function forEdits(cluster: KeysCluster): EditCluster {
  const recordEdit: EditCluster['bulk']['recordEdit'] = async (...edits) =>
    (await cluster.equipped()).bulk.recordEdit(...edits);
  return { etcd: cluster.etcd, access: cluster.access, bulk: { recordEdit } };
}
