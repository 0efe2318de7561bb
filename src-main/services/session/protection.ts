/**
 * Checks each call and stream against its declaration in the contract before the handler runs: a read-only cluster
 * rejects writes, a guarded cluster requires its name for destructive calls, and the cluster must have the capability
 * that the call needs. The protections of one connection also apply to the others with the same etcd cluster ID.
 */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { systemErrorCode } from '#base/errors.ts';
import type { Logger } from '#base/logger.ts';
import { Sequencer } from '#base/sequencer.ts';
import { type Capability, type ConnectionType, can } from '#contract/clusters/capabilities.ts';
import { CLUSTER_CALLS, NODE_CALLS } from '#contract/clusters/clusters.ts';
import { PRODUCT_NAMES, type StoreProduct } from '#contract/clusters/store-address.ts';
import type { ClusterTraits, ProtectedCluster } from '#contract/clusters/summary.ts';
import { type Declared, type Effect, isWrite } from '#contract/define.ts';
import type { Confirmed } from '#contract/wire.ts';
import { clustersMessage } from '#messages/clusters.ts';
import { remoteMessage } from '#messages/remote.ts';
import { snapshotsMessage } from '#messages/snapshots.ts';
import { storesMessage } from '#messages/stores.ts';
import { failure } from '../shared/errors.ts';
import { JsonFile } from '../shared/json-file.ts';
import type { CallContext, Feature } from './dispatcher.ts';

const schema = z.object({ schemaVersion: z.literal(1), clusterIds: z.array(z.string()) });

/** Stores the ids of the clusters that have one flag, such as read-only, in a file. */
export class ClusterMarks {
  readonly #file: JsonFile<z.infer<typeof schema>>;
  readonly #ids: Set<string>;
  /** Each change starts from the result of the previous one. */
  readonly #queue = new Sequencer();
  /** The file of a protection was damaged, so any cluster may have had the flag. */
  #isUnknown: boolean;

  private constructor(
    file: JsonFile<z.infer<typeof schema>>,
    ids: readonly string[],
    isUnknown: boolean,
  ) {
    this.#file = file;
    this.#ids = new Set(ids);
    this.#isUnknown = isUnknown;
  }

  static async open(
    dataDir: string,
    kind: 'read-only' | 'guarded' | 'distinct',
    logger: Logger,
  ): Promise<ClusterMarks> {
    const file = new JsonFile(join(dataDir, `${kind}.json`), schema, logger);
    let isUnknown = false;
    const onInvalid = () => {
      isUnknown = true;
    };
    const stored = await file.read(kind === 'distinct' ? undefined : onInvalid);
    return new ClusterMarks(file, stored?.clusterIds ?? [], isUnknown);
  }

  /** Replaces a damaged file with one that protects all these clusters. Call it before `set`. */
  async repair(clusterIds: string[]): Promise<void> {
    if (!this.#isUnknown) return;
    await this.#file.write({ schemaVersion: 1, clusterIds });
    for (const id of clusterIds) this.#ids.add(id);
    this.#isUnknown = false;
  }

  has(clusterId: string): boolean {
    return this.#isUnknown || this.#ids.has(clusterId);
  }

  /** Setting the flag takes effect immediately. Clearing it takes effect only once it is on disk. */
  set(clusterId: string, isMarked: boolean): Promise<void> {
    if (isMarked) this.#ids.add(clusterId);
    return this.#queue.take(async () => {
      if (!isMarked && !this.#ids.has(clusterId)) return;
      // An earlier change in the queue may have cleared the flag again.
      if (isMarked) this.#ids.add(clusterId);
      const clusterIds = [...this.#ids].filter((id) => isMarked || id !== clusterId);
      await this.#file.write({ schemaVersion: 1, clusterIds });
      if (!isMarked) this.#ids.delete(clusterId);
    });
  }
}

/** Returns false if no cluster of a data folder is protected. It does not need the folder's lock. */
export async function mayHaveProtections(dataDir: string): Promise<boolean> {
  for (const file of ['read-only.json', 'guarded.json']) {
    try {
      const marks = schema.parse(JSON.parse(await readFile(join(dataDir, file), 'utf8')));
      if (marks.clusterIds.length > 0) return true;
    } catch (error) {
      if (systemErrorCode(error) !== 'ENOENT') return true;
    }
  }
  return false;
}

export type Protection = Pick<ClusterTraits, 'name' | 'readOnly' | 'guarded'> &
  Partial<Pick<ClusterTraits, 'throwAway'>> &
  ConnectionType;

/** Wraps the handlers with the checks, so that no client or view can bypass them. */
export function protectClusters<F extends Feature>(
  feature: F,
  protectionOf: (clusterId: string) => Protection | null,
  protectedWithSameId: (clusterId: string) => Promise<ProtectedCluster[]>,
  identify?: (clusterId: string) => Promise<void> | undefined,
): F {
  const check = async (declared: Declared, input: unknown, confirmed: Confirmed): Promise<void> => {
    const { needs } = declared;
    const effect = declared.destroysIf?.(input) ? 'destroy' : declared.effect;
    const { clusterId } = input as { clusterId: string };
    let cluster = protectionOf(clusterId);
    // The handler reports an unknown cluster.
    if (cluster === null) return;
    // Removing a connection writes nothing to its cluster. A guarded one still needs its confirmation.
    if (removesConnection(declared, cluster)) cluster = { ...cluster, readOnly: false };
    // A call that fails anyway must not contact the server. kine, however, may have been replaced by etcd.
    if (cluster.server !== 'kine') checkDeclaration(cluster, { effect, needs }, confirmed);
    if (isRefusedByKine(declared)) {
      await identify?.(clusterId);
      cluster = protectionOf(clusterId) ?? cluster;
      if (cluster.server === 'kine') throw kineRefusal(cluster, effect);
    }
    checkDeclaration(cluster, { effect, needs }, confirmed);
    if (!isWrite(effect) || changesOnlyConnection(declared, cluster)) return;
    if (changesOnlyProcesses(declared, cluster)) return;
    checkSameId(cluster, await protectedWithSameId(clusterId), effect, confirmed);
  };
  const calls: Record<string, unknown> = { ...feature.calls };
  for (const [name, declared] of Object.entries(feature.declared)) {
    if (!Object.hasOwn(calls, name) || !isChecked(declared)) continue;
    const inner = calls[name] as (...args: unknown[]) => unknown;
    calls[name] = async (input: unknown, context: Partial<CallContext>) => {
      await check(declared, input, context);
      context.signal?.throwIfAborted();
      return inner(input, context);
    };
  }
  const streams: Record<string, unknown> = { ...feature.streams };
  for (const [name, declared] of Object.entries(feature.declared)) {
    if (!Object.hasOwn(streams, name) || !isChecked(declared)) continue;
    const inner = streams[name] as { open(...args: unknown[]): unknown };
    const open = async (input: unknown, sink: unknown, context: Confirmed) => {
      await check(declared, input, context);
      return inner.open(input, sink, context);
    };
    streams[name] = { ...inner, open };
  }
  return { ...feature, calls, streams };
}

/** Returns the error for a cluster that lacks a capability. */
export function unsupported(name: string, capability: Capability): Error {
  if (capability === 'leasePause' || capability === 'faults') {
    const key = capability === 'faults' ? 'needsOwnRaft' : 'needsOwnNodes';
    const hint = clustersMessage('needsOwnNodesHint');
    return failure('Unsupported', clustersMessage(key, { name }), hint);
  }
  const key = capability === 'processes' ? 'needsProcesses' : 'needsCapability';
  return failure('Unsupported', clustersMessage(key, { name }));
}

/** Returns the error for a feature that ZooKeeper and Consul connections lack. */
export function etcdOnly(name: string, product: StoreProduct): Error {
  const message = storesMessage('etcdOnly', { name, product: PRODUCT_NAMES[product] });
  return failure('Unsupported', message, storesMessage('etcdOnlyHint'));
}

function checkDeclaration(
  cluster: Protection,
  { effect, needs }: { effect: Effect; needs: Capability | undefined },
  confirmed: Confirmed,
): void {
  if (isWrite(effect)) checkProtection(cluster, effect, confirmed.confirm);
  if (needs === undefined || can(cluster, needs)) return;
  throw cluster.product
    ? etcdOnly(cluster.name, cluster.product)
    : unsupported(cluster.name, needs);
}

function isRefusedByKine(declared: Declared): boolean {
  const kine = { kind: 'remote', engine: null, server: 'kine' } as const;
  if (isWrite(declared.effect)) return !changesOnlyConnection(declared, kine);
  return declared.needs !== undefined && !can(kine, declared.needs);
}

function kineRefusal({ name }: Protection, effect: Effect): Error {
  const key = isWrite(effect) ? 'kineReadOnly' : 'kineLacks';
  return failure('Unsupported', remoteMessage(key, { name }), remoteMessage(`${key}Hint`));
}

function isChecked({ effect, needs }: Declared): boolean {
  return isWrite(effect) || needs !== undefined;
}

function checkProtection(cluster: Protection, effect: Effect, confirm: string | undefined): void {
  const { name, readOnly, guarded } = cluster;
  if (can(cluster, 'snapshot')) {
    const message = snapshotsMessage('readOnly', { name });
    throw failure('PermissionDenied', message, snapshotsMessage('readOnlyHint'));
  }
  if (readOnly) {
    throw failure(
      'PermissionDenied',
      clustersMessage('readOnly', { name }),
      clustersMessage('readOnlyHint'),
    );
  }
  if (!guarded || effect !== 'destroy' || confirm === name) return;
  const key = confirm === undefined ? 'confirmationRequired' : 'confirmationMismatch';
  throw failure('Unconfirmed', clustersMessage(key, { name }));
}

function removesConnection(declared: Declared, cluster: ConnectionType): boolean {
  return declared === CLUSTER_CALLS['clusters.remove'] && !can(cluster, 'processes');
}

function changesOnlyConnection(declared: Declared, cluster: ConnectionType): boolean {
  return removesConnection(declared, cluster) || declared === CLUSTER_CALLS['clusters.unguard'];
}

/** The owner of a local cluster may stop its nodes, whatever other connections lead to it, unless that deletes data. */
function changesOnlyProcesses(declared: Declared, { throwAway }: Protection): boolean {
  if (declared === CLUSTER_CALLS['clusters.stop']) return !throwAway;
  return Object.values<Declared>(NODE_CALLS).includes(declared);
}

/** etcd derives the ID from the peer URLs and the token, so the user can declare that a match is a coincidence. */
function checkSameId(
  cluster: Protection,
  matches: readonly ProtectedCluster[],
  effect: Effect,
  { confirm, distinctFrom = [] }: Confirmed,
): void {
  const others = matches.filter(
    ({ id, name }) => !distinctFrom.includes(id) && !distinctFrom.includes(name),
  );
  // One confirmation is enough, and a guarded connection has already received its own.
  const isConfirmed =
    effect !== 'destroy' || cluster.guarded || others.some(({ name }) => name === confirm);
  const other = others.find(({ readOnly }) => readOnly) ?? (isConfirmed ? undefined : others[0]);
  if (other === undefined) return;
  const names = { name: cluster.name, saved: other.name };
  const saved = { saved: other.name, id: other.id };
  throw other.readOnly
    ? failure(
        'PermissionDenied',
        clustersMessage('sameIdReadOnly', names),
        clustersMessage('sameIdReadOnlyHint', saved),
      )
    : failure(
        'Unconfirmed',
        clustersMessage('sameIdGuarded', names),
        clustersMessage('sameIdGuardedHint', saved),
      );
}
