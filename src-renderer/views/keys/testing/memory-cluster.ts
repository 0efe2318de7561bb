/** Connects a fake client to the real key services, which run on a node's state machine in memory. */
import { ContractCallError, type StreamHandlers } from '#api/client.ts';
import { CALLS } from '#contract/calls.ts';
import { STREAMS, type StreamName } from '#contract/streams.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { editKey, removeKeys } from '#services/keys/key-edit.ts';
import { countFolders, keyLevel } from '#services/keys/key-level.ts';
import { listKeys } from '#services/keys/key-list.ts';
import { countKeys, getKey } from '#services/keys/keys.ts';
import { saveChanges } from '#services/keys/save-changes.ts';
import { openSearch } from '#services/keys/search/key-search.ts';
import type { StreamSink } from '#services/session/stream.ts';
import { toContractError } from '#services/shared/errors.ts';
import { newBulk } from '#services/testing/bulk.ts';
import { Cluster } from '#test/chains/cluster.ts';
import { FakeClient } from '#testing/fake-client.ts';

export class MemoryCluster extends FakeClient {
  /** The leases 1 and 2 exist. */
  readonly cluster = new Cluster({ maxTxnOps: 128, databaseBytes: 1 }, [1n, 2n]);
  readonly #etcd: EtcdConnection;
  readonly #services: Partial<Record<StreamName, (input: never, sink: never) => unknown>>;

  /** With a `roundTripMs`, reads and transactions wait for timers. */
  constructor(roundTripMs = 0) {
    super();
    const etcd = delayed(this.cluster.connect(0), roundTripMs);
    const bulk = newBulk(etcd);
    this.#etcd = etcd;
    this.answer('keys.get', (input) => getKey(etcd, input as never, {}));
    this.answer('keys.put', (input) => editKey({ etcd, bulk }, input as never).catch(rethrow));
    this.answer('keys.delete', (input) =>
      removeKeys({ etcd, bulk }, input as never).catch(rethrow),
    );
    this.answer('keys.putAll', (input) => saveChanges({ etcd, bulk }, input as never));
    this.answer('keys.changeAll', (input) => saveChanges({ etcd, bulk }, input as never));
    this.#services = {
      'keys.search': (input, sink) => openSearch(etcd, input, sink),
      'keys.bulkCheck': (input, sink) => bulk.check(input, sink),
      'keys.bulkRun': (input, sink) => bulk.run(input, sink),
      'keys.operations': (_, sink) => bulk.follow(sink),
      'keys.bulkUndo': (input, sink) => bulk.undo(input, sink),
    };
  }

  /** Also serves the list and the tree. */
  serveLists(): void {
    const etcd = this.#etcd;
    const reads = {
      'keys.list': listKeys,
      'keys.level': keyLevel,
      'keys.count': countKeys,
      'keys.countFolders': countFolders,
    } as const;
    for (const name of Object.keys(reads) as (keyof typeof reads)[]) {
      this.answer(name, (input) =>
        reads[name](etcd, CALLS[name].input.parse(input) as never, {}).catch(rethrow),
      );
    }
  }

  /** Writes as another client. */
  put(key: string, value: string, lease = 0n): void {
    this.cluster.write(key, { value, lease });
  }

  /** Returns the stored value and lease of a key, or null if it does not exist. */
  stored(key: string): { value: string; lease: bigint } | null {
    return this.cluster.log.findLast(({ rows }) => rows.has(key))?.rows.get(key) ?? null;
  }

  async count(prefix: string): Promise<number> {
    const range = { key: Buffer.from(prefix), rangeEnd: Buffer.from(`${prefix}~`) };
    return (await this.#etcd.range({ ...range, countOnly: true })).count;
  }

  override open(name: StreamName, input: unknown, handlers: StreamHandlers<StreamName>) {
    const handle = super.open(name, input, handlers);
    const stream = this.lastStream(name);
    const sink: StreamSink<unknown> = {
      push: (item) => stream.push(item),
      end: (error) =>
        stream.end(error === undefined ? null : ContractCallError.from(toContractError(error))),
    };
    const serve = async () =>
      this.#services[name]?.(STREAMS[name].input.parse(input) as never, sink as never);
    const refuse = (error: unknown) =>
      stream.end(ContractCallError.from({ ...toContractError(error), outcome: 'notApplied' }));
    if (name in this.#services) Promise.resolve().then(serve).catch(refuse);
    return handle;
  }
}

function rethrow(error: unknown): never {
  throw ContractCallError.from(toContractError(error));
}

function delayed(etcd: EtcdConnection, roundTripMs: number): EtcdConnection {
  if (roundTripMs === 0) return etcd;
  const travel = () => new Promise((resolve) => setTimeout(resolve, roundTripMs / 2));
  const over = async <T>(request: () => Promise<T>): Promise<T> => {
    await travel();
    return request().finally(travel);
  };
  const range: EtcdConnection['range'] = (...request) => over(() => etcd.range(...request));
  const txn: EtcdConnection['txn'] = (...request) => over(() => etcd.txn(...request));
  return { ...etcd, range, txn } as EtcdConnection;
}
