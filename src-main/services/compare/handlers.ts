import {
  COMPARE_CALLS,
  COMPARE_STREAMS,
  type CompareRows,
  type CompareSide,
} from '#contract/compare/compare.ts';
import { isUnreliable, type SnapshotInfo } from '#contract/snapshots/info.ts';
import type { StreamParsed } from '#contract/streams.ts';
import { compareMessage } from '#messages/compare.ts';
import { storesMessage } from '#messages/stores.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import type { KeyStore } from '#remote/stores/key-store.ts';
import type { BulkOperations } from '../keys/bulk/bulk-operations.ts';
import { rangesOf, scopeRows } from '../keys/bulk/bulk-plan.ts';
import { readerOf } from '../keys/stale-reads.ts';
import type { StoreKeys } from '../keys/store-keys.ts';
import { markPartial } from '../keys/unreadable-keys.ts';
import type { ClusterMonitor } from '../overview/cluster-monitor.ts';
import type { ClusterLookup, FeatureHandlers } from '../session/feature-handlers.ts';
import { pausable } from '../session/pausable.ts';
import { latest, queue } from '../session/stream.ts';
import { failure } from '../shared/errors.ts';
import { leaseToHex } from '../shared/ids.ts';
import type { ValueDecoder } from '../values/value-decoder.ts';
import { type ComparedSide, Comparison, comparisonClosed } from './comparison.ts';
import { otherSide } from './differences.ts';
import { etcdSource, findObstacles } from './obstacles.ts';
import { explained, locate } from './scan.ts';

type Compared = {
  name: string;
  values: ValueDecoder;
  description: { snapshot?: SnapshotInfo | undefined };
} & (
  | { etcd: EtcdConnection; monitor: ClusterMonitor }
  | { storeKeys: StoreKeys; keyStore(): Promise<KeyStore>; unsupported(): Error }
);

export function compareHandlers(
  cluster: ClusterLookup<{ bulk: BulkOperations }>,
  connection: ClusterLookup<Compared>,
): FeatureHandlers<`compare.${string}`> {
  const open = new Map<string, Comparison>();
  const comparison = ({ id }: { id: string }): Comparison => {
    const found = open.get(id);
    if (found === undefined) throw comparisonClosed();
    return found;
  };
  const sideOf = (side: CompareSide): ComparedSide => {
    const of = connection(side);
    if ('storeKeys' in of && side.revision > 0) throw of.unsupported();
    const isSnapshot = of.description.snapshot !== undefined;
    return { ...side, isSnapshot, etcd: readerOf(of, true), values: of.values, name: of.name };
  };
  return {
    declared: { ...COMPARE_CALLS, ...COMPARE_STREAMS },
    calls: {
      'compare.locate': (input, { signal }) =>
        locate(readerOf(connection(input)), input.prefix, signal),
      'compare.page': (input) => comparison(input).page(input.filter, input.page, input.earlier),
      'compare.summaries': (input) => comparison(input).summaries(input.indexes),
      'compare.values': (input) => comparison(input).values(input.index),
      'compare.fields': (input) => comparison(input).ignorableFields(input.index),
      'compare.preview': (input, { signal }) =>
        comparison(input).preview(input.selection, input.limit, signal),
      'compare.applyCheck': (input, { signal }) => comparison(input).checkApply(input, signal),
    },
    streams: {
      'compare.run': latest(({ left, right, inherits, ...extent }, sink) => {
        const started = new Comparison({ left: sideOf(left), right: sideOf(right) }, extent);
        const inherited = inherits && open.get(inherits.id)?.selectedNames(inherits.selection);
        open.set(started.id, started);
        started
          .run((progress) => sink.push(progress), inherited)
          .catch((error: unknown) => sink.end(error));
        return {
          dispose: () => {
            open.delete(started.id);
            started.close();
          },
        };
      }),
      'compare.apply': latest(async (input, sink) => {
        const { clusterId, to, rules, stays } = input;
        const compared = comparison(input);
        const [source, target] = [compared.sides[otherSide(to)], compared.sides[to]];
        // The dispatcher has checked the protections of `clusterId`, so no other cluster may be written.
        if (target.clusterId !== clusterId || target.revision !== 0) {
          throw failure('InvalidArgument', compareMessage('wrongTarget'));
        }
        if (rules?.delete) {
          await requireAbsent(connection(source), source.prefix, compared.deletions(input));
        }
        const work = {
          prefix: target.prefix,
          revision: await compared.confirmedRevision(to),
          source: { name: source.name, prefix: source.prefix, revision: source.revision },
        };
        return cluster(input).bulk.runChanges({ work, stays }, compared.changes(input), sink);
      }),
      'compare.obstacles': latest(async (input, sink) => {
        const of = connection(input);
        const store = 'storeKeys' in of ? await of.keyStore() : etcdSource(of.etcd);
        return pausable(sink, (signal) => findObstacles(store, input.scope, signal));
      }),
      'compare.rows': queue(
        ({ rows }) => ({
          count: rows.length,
          bytes: rows.reduce((sum, { key, value }) => sum + key.length + value.length, 0),
        }),
        (input, sink) => pausable(sink, (signal) => rowsOf(connection(input), input, signal)),
      ),
    },
  };
}

/** Throws FailedPrecondition if a key that the source seems to lack may exist. */
async function requireAbsent(
  source: Compared,
  prefix: Uint8Array,
  deletions: AsyncIterable<Buffer[]>,
): Promise<void> {
  if (isUnreliable(source.description.snapshot)) {
    throw failure('FailedPrecondition', compareMessage('noDeletesFromDamaged'));
  }
  if (!('storeKeys' in source)) return;
  if (source.storeKeys.hidesKeys(prefix)) {
    const message = storesMessage('noDeletesFromUnreadable', { name: source.name });
    throw failure('FailedPrecondition', message, storesMessage('keyDeniedHint'));
  }
  // A listing is not a consistent read, and Consul may omit unreadable keys from it without notice.
  for await (const keys of deletions) {
    const key = await source.storeKeys.findPresent(keys);
    if (key === undefined) continue;
    const message = storesMessage('stillInSource', { key: key.toString(), name: source.name });
    throw failure('FailedPrecondition', message, storesMessage('stillInSourceHint'));
  }
}

async function* rowsOf(
  cluster: Compared,
  input: StreamParsed<'compare.rows'>,
  signal: AbortSignal,
): AsyncGenerator<CompareRows, undefined> {
  let { revision } = input;
  const options = { revision, keysOnly: false };
  const ranges = rangesOf(input.scope);
  try {
    for await (const page of scopeRows(readerOf(cluster, true), input.scope, options, signal)) {
      revision = page.revision;
      const rows = page.rows.map(({ key, value, modRevision, lease }) => ({
        key,
        value,
        modRevision,
        isLeased: lease !== 0n,
        lease: leaseToHex(lease) ?? undefined,
      }));
      yield markPartial<CompareRows>(
        { rows, revision, remaining: page.remaining },
        cluster,
        ranges,
      );
    }
  } catch (error) {
    throw explained(error, { name: cluster.name, revision });
  }
}
