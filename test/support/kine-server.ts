/** Runs a real kine on a unix socket, as k3s does. */
import { join } from 'node:path';
import { credentials } from '@grpc/grpc-js';
import { until } from '#base/testing/wait.ts';
import {
  PutRequest,
  RangeRequest,
  type RequestOp,
  TxnRequest,
  type TxnResponse,
} from '#proto/etcd/rpc.ts';
import { KVClient } from '#remote/clients.ts';
import { TestServer } from '#remote/testing/server.ts';
import { compareMod, deleteOp } from '#services/keys/keys.ts';
import { builtSqliteKine } from './kine.ts';
import { removeDir, tempDir } from './tools.ts';

const CONCURRENT_WRITES = 8;

export class TestKine {
  readonly url: string;
  readonly #dir: string = tempDir();
  readonly #server: TestServer;
  readonly #client: KVClient;

  private constructor(database: string | undefined) {
    const sqlite = `sqlite://${join(this.#dir, 'state.db')}?_journal_mode=WAL&_busy_timeout=30000&_synchronous=OFF&_txlock=immediate`;
    this.url = `unix://${join(this.#dir, 'kine.sock')}`;
    this.#server = new TestServer(
      [builtSqliteKine() as string],
      [
        '--listen-address',
        this.url,
        '--metrics-bind-address',
        '0',
        '--endpoint',
        database ?? sqlite,
      ],
    );
    this.#client = new KVClient(this.url, credentials.createInsecure());
  }

  /** `database` is the URL of another database than SQLite. */
  static async start(database?: string): Promise<TestKine> {
    const kine = new TestKine(database);
    await kine.#server.waitForLog('Kine available at');
    await until('kine responds', () => kine.#modRevision(Buffer.from('/')).catch(() => undefined));
    return kine;
  }

  /** Creates keys that do not exist yet. kine takes a lease to be a TTL in seconds. */
  async create(
    rows: readonly (readonly [string | Buffer, string | Buffer])[],
    lease = 0n,
  ): Promise<void> {
    const rest = rows.values();
    const work = async (): Promise<void> => {
      for (const [name, value] of rest) {
        const key = Buffer.from(name);
        await this.#txn({ compare: [compareMod(key, 0)], success: [putOp(key, value, lease)] });
      }
    };
    await Promise.all(Array.from({ length: CONCURRENT_WRITES }, work));
  }

  /** Changes an existing key, or deletes it if `value` is null, with the API server's transaction. */
  async change(name: string, value: string | null): Promise<void> {
    const key = Buffer.from(name);
    await this.#txn({
      compare: [compareMod(key, await this.#modRevision(key))],
      success: [value === null ? deleteOp(key) : putOp(key, value, 0n)],
      failure: [{ request: { $case: 'requestRange', value: { ...RangeRequest.create(), key } } }],
    });
  }

  async dispose(): Promise<void> {
    this.#client.close();
    await this.#server.kill();
    await removeDir(this.#dir);
  }

  #modRevision(key: Buffer): Promise<number> {
    return new Promise((resolve, reject) => {
      this.#client.range({ ...RangeRequest.create(), key }, (error, response) =>
        error ? reject(error) : resolve(response.kvs[0]?.modRevision ?? 0),
      );
    });
  }

  async #txn(request: Partial<TxnRequest>): Promise<void> {
    const { succeeded } = await new Promise<TxnResponse>((resolve, reject) => {
      this.#client.txn({ ...TxnRequest.create(), ...request }, (error, response) =>
        error ? reject(error) : resolve(response),
      );
    });
    if (!succeeded) throw new Error('kine rejected the write');
  }
}

function putOp(key: Buffer, value: string | Buffer, lease: bigint): RequestOp {
  const put = { ...PutRequest.create(), key, value: Buffer.from(value), lease };
  return { request: { $case: 'requestPut', value: put } };
}
