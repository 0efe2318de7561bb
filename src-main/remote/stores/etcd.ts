import { idToHex, prefixEnd, successor } from '#base/bytes.ts';
import type { EtcdConnection } from '../connection.ts';
import { RemoteError } from '../errors.ts';
import type { KeyBatch, KeyStore, ReadOptions, ReadResult, StoreInfo } from './key-store.ts';

const PAGE_KEYS = 5_000;
/** Each key has its own request, because a few values together can exceed the size limit of a response. */
const PARALLEL_READS = 32;

/** Reads etcd through the interface that it shares with ZooKeeper and Consul. */
export class EtcdStore implements KeyStore {
  readonly #etcd: EtcdConnection;

  constructor(etcd: EtcdConnection) {
    this.#etcd = etcd;
  }

  async probe(signal: AbortSignal): Promise<StoreInfo> {
    const { version } = await this.#etcd.status(this.#etcd.endpoints[0] ?? '', { signal });
    return { version };
  }

  async *list(prefix: Buffer, signal: AbortSignal): AsyncGenerator<KeyBatch> {
    const request = { rangeEnd: prefixEnd(prefix), keysOnly: true, limit: PAGE_KEYS };
    let key = prefix.length === 0 ? successor(prefix) : prefix;
    for (;;) {
      const { kvs, more } = await this.#etcd.range({ ...request, key }, { signal });
      yield { keys: kvs.map((kv) => kv.key), unreadable: [] };
      const last = kvs.at(-1);
      if (!more || last === undefined) return;
      key = successor(last.key);
    }
  }

  async read(keys: readonly Buffer[], { signal }: ReadOptions): Promise<ReadResult[]> {
    const results: ReadResult[] = [];
    for (let at = 0; at < keys.length; at += PARALLEL_READS) {
      const some = keys.slice(at, at + PARALLEL_READS);
      results.push(...(await Promise.all(some.map((key) => this.#readOne(key, signal)))));
    }
    return results;
  }

  close(): void {
    this.#etcd.dispose();
  }

  async #readOne(key: Buffer, signal: AbortSignal): Promise<ReadResult> {
    try {
      const [kv] = (await this.#etcd.range({ key }, { signal })).kvs;
      if (kv === undefined) return 'missing';
      const { value, createRevision, modRevision, version } = kv;
      const lease = kv.lease === 0n ? null : idToHex(kv.lease);
      return { value, metadata: { store: 'etcd', createRevision, modRevision, version, lease } };
    } catch (error) {
      if (error instanceof RemoteError && error.code === 'PermissionDenied') return 'denied';
      throw error;
    }
  }
}
