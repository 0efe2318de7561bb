/** A history that the node's state machine serves from memory, as a source for net changes and reverts. */
import { FakeClock } from '#base/testing/fake-clock.ts';
import { ChangeFilter, type ChangeSearch } from '#common/changes/change-filter.ts';
import { Machine, text } from '#node/apply/testing/machine.ts';
import { MemoryStore } from '#node/apply/testing/memory-store.ts';
import { RangeRequest, type TxnRequest } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { remoteError } from '../../testing/remote-error.ts';
import { ListCache } from '../net/list-cache.ts';

export interface Deleted {
  key: string;
  created: number;
  revision: number;
}

export class MemoryHistory {
  machine = new Machine(new MemoryStore());
  deleted: Deleted[] = [];
  requests: Partial<RangeRequest>[] = [];
  listedRows = 0;
  onRequest = () => {};
  /** It is too large for a replay. */
  dbSize = 200 * 1024 ** 2;

  etcd: EtcdConnection = {
    range: async (request: Partial<RangeRequest>) => {
      this.requests.push(request);
      this.onRequest();
      try {
        const response = this.machine.state.range({ ...RangeRequest.create(), ...request });
        this.listedRows += response.kvs.length;
        return { ...response, header: { clusterId: 1n, revision: this.revision } };
      } catch (error) {
        throw (error as { code?: string }).code === 'Compacted' ? remoteError('Compacted') : error;
      }
    },
    txn: async ({ success = [] }: Partial<TxnRequest>) => ({
      responses: await Promise.all(
        success.map(async ({ request }) => {
          const value = await this.etcd.range(request?.value as RangeRequest);
          return { response: { $case: 'responseRange', value } };
        }),
      ),
    }),
    mayBe: async () => true,
    read: async () => ({ header: { revision: this.revision }, dbSize: this.dbSize }),
  } as unknown as EtcdConnection;

  get revision() {
    return this.machine.state.revision;
  }

  put(key: string, value = 'v') {
    this.machine.put(key, value);
    return this.revision;
  }

  fill(folder: string, count: number) {
    for (let i = 0; i < count; i++) this.put(`${folder}${String(i).padStart(5, '0')}`);
  }

  delete(key: string, end = '') {
    for (const kv of this.machine.delete(key, end, true).prevKvs) {
      this.deleted.push({ key: text(kv.key), created: kv.createRevision, revision: this.revision });
    }
    return this.revision;
  }

  beat(count: number) {
    for (let i = 0; i < count; i++) this.put(`/beat/${i % 7}`);
  }

  compact(revision = this.revision) {
    this.machine.compact(revision);
    this.machine.compactAll();
    return revision;
  }

  source = {
    etcd: this.etcd,
    access: { current: async () => ({ kind: 'open' }) },
    values: { createFilter: async (search: ChangeSearch) => new ChangeFilter(search) },
    times: { clock: new FakeClock() },
    growth: { findCheapStart: async () => Number.POSITIVE_INFINITY },
    lists: new ListCache(),
    bulk: { revertingDeletions: async () => new Map() },
  } as never;
}
