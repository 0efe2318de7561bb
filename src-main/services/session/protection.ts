/**
 * Checks each call and stream against its declaration in the contract before the handler runs: a read-only cluster
 * rejects writes, a guarded cluster requires its name for destructive calls, and the cluster must have the capability
 * that the call needs.
 */

import { join } from 'node:path';
import { z } from 'zod';
import type { Logger } from '../../base/logger.ts';
import { CALLS, type CallName } from '../../contract/calls.ts';
import { type Capability, type ConnectionType, can } from '../../contract/clusters/capabilities.ts';
import { PRODUCT_NAMES, type StoreProduct } from '../../contract/clusters/store-address.ts';
import type { ClusterTraits } from '../../contract/clusters/summary.ts';
import type { Declared, Effect } from '../../contract/define.ts';
import { STREAMS, type StreamName } from '../../contract/streams.ts';
import type { Confirmed } from '../../contract/wire.ts';
import { clustersMessage } from '../../messages/clusters.ts';
import { snapshotsMessage } from '../../messages/snapshots.ts';
import { storesMessage } from '../../messages/stores.ts';
import { failure } from '../shared/errors.ts';
import { JsonFile } from '../shared/json-file.ts';
import type { CallHandlers, Handlers, StreamHandlers } from './dispatcher.ts';

const schema = z.object({ schemaVersion: z.literal(1), clusterIds: z.array(z.string()) });

/** Stores the ids of the clusters that have one flag, read-only or guarded, in a file. */
export class ClusterMarks {
  readonly #file: JsonFile<z.infer<typeof schema>>;
  readonly #ids: Set<string>;

  private constructor(file: JsonFile<z.infer<typeof schema>>, ids: readonly string[]) {
    this.#file = file;
    this.#ids = new Set(ids);
  }

  static async open(
    dataDir: string,
    kind: 'read-only' | 'guarded',
    logger: Logger,
  ): Promise<ClusterMarks> {
    const file = new JsonFile(join(dataDir, `${kind}.json`), schema, logger);
    return new ClusterMarks(file, (await file.read())?.clusterIds ?? []);
  }

  has(clusterId: string): boolean {
    return this.#ids.has(clusterId);
  }

  /** Setting the flag takes effect immediately. Clearing it takes effect only once it is on disk. */
  async set(clusterId: string, isMarked: boolean): Promise<void> {
    if (!isMarked && !this.#ids.has(clusterId)) return;
    if (isMarked) this.#ids.add(clusterId);
    const clusterIds = [...this.#ids].filter((id) => isMarked || id !== clusterId);
    await this.#file.write({ schemaVersion: 1, clusterIds });
    if (!isMarked) this.#ids.delete(clusterId);
  }
}

export type Protection = Pick<ClusterTraits, 'name' | 'readOnly' | 'guarded'> & ConnectionType;

/** Wraps the handlers with the checks, so that no client or view can bypass them. */
export function protectClusters(
  handlers: Handlers,
  protectionOf: (clusterId: string) => Protection | null,
): Handlers {
  const check = ({ effect, needs }: Declared, input: unknown, { confirm }: Confirmed): void => {
    const cluster = protectionOf((input as { clusterId: string }).clusterId);
    // The handler reports an unknown cluster.
    if (cluster === null) return;
    if (isWrite(effect)) checkProtection(cluster, effect, confirm);
    if (needs !== undefined && !can(cluster, needs)) {
      throw cluster.product
        ? etcdOnly(cluster.name, cluster.product)
        : unsupported(cluster.name, needs);
    }
  };
  const calls: Record<string, unknown> = { ...handlers.calls };
  for (const name of Object.keys(CALLS) as CallName[]) {
    if (!isChecked(CALLS[name])) continue;
    const inner = handlers.calls[name] as (...args: unknown[]) => unknown;
    calls[name] = async (input: unknown, context: Confirmed) => {
      check(CALLS[name], input, context);
      return inner(input, context);
    };
  }
  const streams: Record<string, unknown> = { ...handlers.streams };
  for (const name of Object.keys(STREAMS) as StreamName[]) {
    if (!isChecked(STREAMS[name])) continue;
    const inner = handlers.streams[name] as { open(...args: unknown[]): unknown };
    const open = async (input: unknown, sink: unknown, context: Confirmed) => {
      check(STREAMS[name], input, context);
      return inner.open(input, sink, context);
    };
    streams[name] = { ...inner, open };
  }
  return {
    calls: calls as unknown as CallHandlers,
    streams: streams as unknown as StreamHandlers,
  };
}

/** Returns the error for a cluster that lacks a capability. */
export function unsupported(name: string, capability: Capability): Error {
  const key = capability === 'processes' ? 'needsProcesses' : 'needsCapability';
  return failure('Unsupported', clustersMessage(key, { name }));
}

/** Returns the error for a feature that ZooKeeper and Consul connections lack. */
export function etcdOnly(name: string, product: StoreProduct): Error {
  const message = storesMessage('etcdOnly', { name, product: PRODUCT_NAMES[product] });
  return failure('Unsupported', message, storesMessage('etcdOnlyHint'));
}

function isChecked({ effect, needs }: Declared): boolean {
  return isWrite(effect) || needs !== undefined;
}

function isWrite(effect: Effect): boolean {
  return effect === 'write' || effect === 'destroy';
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
