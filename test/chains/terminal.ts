/** Runs the real commands on the real service and its journals, without processes, threads or sockets. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { vi } from 'vitest';
import { CodedError } from '#base/errors.ts';
import { FakeClock } from '#base/testing/fake-clock.ts';
import type { KeyOperation } from '#contract/keys/operations.ts';
import type { KeyChange, SaveResult } from '#contract/keys/save.ts';
import { hexToLease } from '#contract/leases/lease-id.ts';
import { EXIT_FAILURE, type Output } from '#hosts/cli/output/output.ts';
import * as targets from '#hosts/cli/target/cluster.ts';
import type { ContractClient } from '#hosts/control/client.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { compareHandlers } from '#services/compare/handlers.ts';
import { historyHandlers } from '#services/history/handlers.ts';
import { ListCache } from '#services/history/net/list-cache.ts';
import { PreviewedKeys } from '#services/history/previewed-keys.ts';
import { RecentGrowth } from '#services/history/recent-growth.ts';
import { BulkOperations } from '#services/keys/bulk/bulk-operations.ts';
import { bulkHandlers } from '#services/keys/bulk/handlers.ts';
import * as reader from '#services/keys/files/file-reader.ts';
import { readKeyFile } from '#services/keys/files/read-file.ts';
import type { OpenCopy } from '#services/keys/revisions/replay-policy.ts';
import { saveChanges } from '#services/keys/save-changes.ts';
import { UsableLeases } from '#services/keys/usable-leases.ts';
import type { StreamSink, StreamSource } from '#services/session/stream.ts';
import { copyAsIfKilled } from '#services/testing/bulk.ts';
import { remoteError } from '#services/testing/remote-error.ts';
import { ValueDecoder } from '#services/values/value-decoder.ts';
import { reach } from './branches.ts';

const UNKNOWN_ROLE = { kind: 'unknown' };

export type Command = (output: Output) => Promise<number>;

export interface Result {
  code: number;
  out: string;
  err: string;
  error: CodedError | null;
}

interface Handlers {
  calls: Record<string, (input: unknown, context: object) => unknown>;
  streams: Record<string, { open(input: unknown, sink: StreamSink<unknown>): StreamSource }>;
}

export class Terminal {
  readonly scratch: string = mkdtempSync(join(tmpdir(), 'raftdeck-chain-'));
  readonly clock = new FakeClock();
  readonly #etcd: EtcdConnection;
  #folder = join(this.scratch, 'operations');
  #bulk: BulkOperations;
  readonly #storage: { openCopy: OpenCopy };
  readonly #previewed = new PreviewedKeys();
  readonly #values = new ValueDecoder(null);
  readonly #services = () =>
    ({
      etcd: this.#etcd,
      bulk: this.#bulk,
      storage: this.#storage,
      times: { clock: this.clock },
      growth: new RecentGrowth(() => this.clock.nowMs()),
      lists: new ListCache(),
      access: { current: async () => UNKNOWN_ROLE, fresh: async () => UNKNOWN_ROLE },
      previewed: this.#previewed,
      values: this.#values,
      monitor: { availability: () => 'available' },
      description: {},
      name: 'c',
    }) as never;
  readonly #handlers = [bulkHandlers, historyHandlers, compareHandlers].map(
    (create) => create(this.#services, this.#services) as unknown as Handlers,
  );
  readonly #calls: Handlers['calls'] = Object.assign(
    { 'leases.ttl': ({ id }: { id: string }) => this.#readLease(hexToLease(id)) },
    ...this.#handlers.map(({ calls }) => calls),
  );
  readonly #streams: Handlers['streams'] = Object.assign(
    {},
    ...this.#handlers.map(({ streams }) => streams),
  );
  readonly #client = {
    call: async (name: string, input: unknown) =>
      this.#calls[name]?.(input, { signal: new AbortController().signal }),
    follow: this.#follow.bind(this),
  } as unknown as ContractClient;
  readonly #spies = [
    vi
      .spyOn(targets, 'withCluster')
      .mockImplementation((_flags, _output, work) =>
        work({ client: this.#client, clusterId: 'c', again: '' }),
      ),
    vi.spyOn(reader, 'readInThread').mockImplementation(async (job) => readKeyFile(job, () => {})),
  ];

  /** `copy` stands for a snapshot of the database. Without it, the user lacks the permission to download one. */
  constructor(etcd: EtcdConnection, copy: EtcdConnection | null) {
    const openCopy: OpenCopy = async () => {
      reach(copy === null ? 'history: expensive, without a copy' : 'history: read from a copy');
      if (copy === null) throw remoteError('PermissionDenied');
      return { etcd: copy, close: async () => {} };
    };
    this.#storage = { openCopy };
    this.#etcd = etcd;
    this.#bulk = new BulkOperations(etcd, this.#folder, { clock: this.clock });
  }

  /** Replaces the app with one that knows only what is on disk. */
  restart(): void {
    this.#bulk = new BulkOperations(this.#etcd, this.#folder, { clock: this.clock });
  }

  /** Makes the next app find the files as they are now, as after a kill. */
  freezeFiles(): void {
    const copy = `${this.#folder}+`;
    copyAsIfKilled(this.#folder, copy);
    this.#folder = copy;
  }

  async run(command: Command, onMessage = () => {}): Promise<Result> {
    const result: Result = { code: EXIT_FAILURE, out: '', err: '', error: null };
    const out = (text: string | Uint8Array): true => {
      result.out += text;
      return true;
    };
    const err = (text: string): void => {
      result.err += text;
      onMessage();
    };
    try {
      result.code = await command({ out, err, write: async (text) => out(text) });
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      result.error = error;
    }
    return result;
  }

  /** Saves changes to several keys, as the editor does. */
  save(changes: readonly KeyChange[], maySplit: boolean): Promise<SaveResult> {
    return saveChanges({ etcd: this.#etcd, bulk: this.#bulk }, { changes, maySplit });
  }

  /** Returns the operations as History receives them. */
  async list(): Promise<KeyOperation[]> {
    let all: KeyOperation[] = [];
    await this.#client.follow('keys.operations', { clusterId: 'c' }, (item) => {
      all = item;
      return true;
    });
    return all;
  }

  dispose(): void {
    for (const spy of this.#spies) spy.mockRestore();
    this.#previewed.dispose();
    rmSync(this.scratch, { recursive: true, force: true });
  }

  async #readLease(id: bigint): Promise<object | null> {
    const leases = new UsableLeases(this.#etcd);
    await leases.read([id]);
    return leases.has(id) ? {} : null;
  }

  async #follow(name: string, input: unknown, take: (item: unknown) => unknown): Promise<void> {
    let source: StreamSource | undefined;
    await new Promise<void>((resolve, reject) => {
      const opened = this.#streams[name]?.open(input, {
        push: (item) => {
          const isLast = take(item);
          if (isLast instanceof Promise) isLast.then((stops) => stops && resolve(), reject);
          else if (isLast === true) resolve();
        },
        end: (error) => (error === undefined ? resolve() : reject(error)),
      });
      Promise.resolve(opened).then((one) => {
        source = one;
      }, reject);
    }).finally(() => source?.dispose());
  }
}
