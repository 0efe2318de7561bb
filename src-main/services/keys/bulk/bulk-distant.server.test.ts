// @module-tag full
/** Tests bulk operations on a distant cluster, where several transactions are in flight. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import type { Clock } from '#base/clock.ts';
import type { BulkProgress } from '#contract/keys/bulk.ts';
import type { ImportCheck } from '#contract/keys/transfer.ts';
import type { TxnResponse } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import { ANY_ENGINE, hasEtcd } from '#remote/testing/etcd.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import type { StreamSink, StreamSource } from '../../session/stream.ts';
import { copyAsIfKilled, creations, DistantConnection, newFolder } from '../../testing/bulk.ts';
import { lastItem } from '../../testing/last-item.ts';
import { remoteError } from '../../testing/remote-error.ts';
import { MAX_BULK_OPS } from '../bulk-change.ts';
import { BulkOperations } from './bulk-operations.ts';
import { runBulk } from './bulk-runner.ts';
import { OperationFile } from './operation-file.ts';

type Txn = EtcdConnection['txn'];
/** Replaces the nth write, counted from 1. `send` passes it to the server. */
type Interceptor = (n: number, send: () => Promise<TxnResponse>) => Promise<TxnResponse>;

const ALL = { key: Buffer.of(0), rangeEnd: Buffer.of(0) };
/** The rounds are the writes 1, 2, 3 to 4, 5 to 8, and 9. */
const KEYS = 9 * MAX_BULK_OPS;
const NAMES = Array.from({ length: KEYS }, (_, i) => `d/${String(i).padStart(4, '0')}`);
const VALUES = Object.fromEntries(NAMES.map((key) => [key, `of ${key}`]));
/** Time stands still, so the size of a round does not depend on this machine, and a retry does not wait. */
const clock: Clock = {
  nowMs: () => 0,
  setTimer(_, callback) {
    const timer = setImmediate(callback);
    return () => clearImmediate(timer);
  },
};
const LOST = { code: 'Unavailable', outcome: 'unknown', elsewhere: false, endpoint: '' } as const;
const lost = () => Promise.reject(new RemoteError(LOST, 'the connection broke'));

class InterceptedConnection extends DistantConnection {
  /** The number of writes in each group that was in flight together. */
  rounds: number[] = [];
  #interceptor: Interceptor = (_, send) => send();
  #writes = 0;
  #inFlight = 0;

  intercept(interceptor: Interceptor = (_, send) => send()): void {
    this.#interceptor = interceptor;
    this.#writes = 0;
    this.rounds = [];
  }

  override async txn(...request: Parameters<Txn>): ReturnType<Txn> {
    if (request[0].compare === undefined) return super.txn(...request);
    this.rounds.push(this.#inFlight++ === 0 ? 1 : (this.rounds.pop() ?? 0) + 1);
    const response = this.#interceptor(++this.#writes, () => super.txn(...request));
    return response.finally(() => this.#inFlight--);
  }
}

let server: TestMember;
let etcd: InterceptedConnection;
let folder: string;
let bulk: BulkOperations;

const contents = async (connection: EtcdConnection = etcd) =>
  Object.fromEntries((await connection.range(ALL)).kvs.map((kv) => [`${kv.key}`, `${kv.value}`]));
const put = (key: string) => etcd.put({ key: Buffer.from(key), value: Buffer.from('of others') });

function startApp(path: string): void {
  folder = path;
  bulk = new BulkOperations(etcd, folder, { clock, retryForMs: 0 });
  etcd.intercept();
}

/** Returns the last item of a stream and the error that closed it. */
function follow(
  open: (sink: StreamSink<BulkProgress>) => Promise<StreamSource>,
): Promise<BulkProgress & { error: unknown }> {
  return new Promise((resolve) => {
    let item: BulkProgress;
    const end = (error?: unknown) => resolve({ ...item, error });
    open({ push: (next) => (item = next), end }).catch(end);
  });
}
const undo = () => follow((sink) => bulk.undo({ id: 'b1' }, sink));
const resume = (id = 'b1') => follow((sink) => bulk.resume({ id }, sink));

/** Each prepares an operation, and returns the function that runs it and the keys before and after. */
const OPERATIONS = {
  async import() {
    const id = bulk.imports.open({ format: 'jsonl' });
    const lines = Object.entries(VALUES).map(([key, value]) => JSON.stringify({ key, value }));
    await bulk.imports.add(id, Buffer.from(lines.join('\n')));
    const file = { id, rules: { overwrite: true } };
    const { revision } = await lastItem<ImportCheck>((sink) => bulk.checkImport(file, sink));
    const run = () => follow((sink) => bulk.runImport({ ...file, revision }, sink));
    return { run, before: {}, after: VALUES };
  },
  async delete() {
    const fill = creations(NAMES, (i) => `of ${NAMES[i]}`);
    const { revision } = await runBulk(etcd, fill);
    etcd.intercept();
    const scope = { kind: 'prefix', prefix: Buffer.from('d/') } as const;
    const input = { scope, action: { kind: 'delete' }, revision } as const;
    return { run: () => follow((sink) => bulk.run(input, sink)), before: VALUES, after: {} };
  },
};

/** Applies only the writes 5 and 7 of their round, and restarts the app on its files as they were at that moment. */
async function killDuring(run: () => Promise<unknown>): Promise<void> {
  const copy = newFolder();
  etcd.intercept(async (n, send) => {
    if (n < 5) return send();
    if (n === 5) copyAsIfKilled(folder, copy);
    if (n === 5 || n === 7) await send();
    return lost();
  });
  await run();
  startApp(copy);
}

describe('a bulk operation on a distant cluster', () => {
  beforeAll(async () => {
    server = await startMember(ANY_ENGINE);
    etcd = new InterceptedConnection([server.clientUrl]);
  });
  afterAll(async () => {
    etcd?.dispose();
    await server?.dispose();
  });
  beforeEach(async () => {
    await etcd.deleteRange(ALL);
    startApp(newFolder());
  });

  describe.each(['import', 'delete'] as const)('%s', (kind) => {
    const complete = { ended: 'done', changed: KEYS, conflicts: 0, uncertain: 0 };

    it('doubles the transactions of each round, and so does its undo', async () => {
      const { run, before, after } = await OPERATIONS[kind]();
      expect(await run()).toMatchObject({ ...complete, transactions: 9 });
      expect([etcd.rounds, await contents()]).toEqual([[1, 1, 2, 4, 1], after]);
      etcd.intercept();
      expect(await undo()).toMatchObject(complete);
      expect([etcd.rounds, await contents()]).toEqual([[1, 1, 2, 4, 1], before]);
      expect(readdirSync(folder).filter((name) => name.includes('pending'))).toEqual([]);
    });

    it('is resumed and undone after a kill in a partly applied round', async () => {
      const { run, before, after } = await OPERATIONS[kind]();
      await killDuring(run);
      expect(await resume()).toMatchObject(complete);
      expect(await contents()).toEqual(after);
      await killDuring(undo);
      const check = await bulk.checkUndo('b1', new AbortController().signal);
      expect([check.writes + check.deletes, check.uncertain, check.skipped]).toEqual([128, 512, 0]);
      expect(await undo()).toMatchObject({ ...complete, left: 0 });
      expect(await contents()).toEqual(before);
    });

    it('is undone after a kill in a partly applied round', async () => {
      const { run, before } = await OPERATIONS[kind]();
      await killDuring(run);
      expect(await undo()).toMatchObject({
        ended: 'done',
        changed: 6 * 128,
        conflicts: 0,
        left: 0,
      });
      expect(await contents()).toEqual(before);
    });

    it('continues with one transaction after a round has lost its responses', async () => {
      const { run, before, after } = await OPERATIONS[kind]();
      etcd.intercept(async (n, send) => {
        if (n < 5 || n > 8) return send();
        if (n % 2 === 0) await send();
        return lost();
      });
      expect(await run()).toMatchObject(complete);
      // Creations that turn out to be applied are not sent again.
      const later = kind === 'import' ? [1, 1, 1] : [1, 1, 2, 1];
      expect([etcd.rounds, await contents()]).toEqual([[1, 1, 2, 4, ...later], after]);
      expect(await undo()).toMatchObject(complete);
      expect(await contents()).toEqual(before);
    });

    it('resumes a rejected transaction that later ones have overtaken', async () => {
      const { run, before, after } = await OPERATIONS[kind]();
      etcd.intercept((n, send) =>
        n === 6 ? Promise.reject(remoteError('PermissionDenied')) : send(),
      );
      const stopped = { ended: 'failed', changed: 7 * 128, uncertain: 0 };
      expect(await run()).toMatchObject({ ...stopped, error: { code: 'PermissionDenied' } });
      startApp(folder);
      expect(await resume()).toMatchObject(complete);
      expect(await contents()).toEqual(after);
      await undo();
      expect(await contents()).toEqual(before);
    });
  });

  it('does not undo the deletions of others in a transaction that was rejected', async () => {
    const { run } = await OPERATIONS.delete();
    etcd.intercept((n, send) =>
      n === 3 ? Promise.reject(remoteError('PermissionDenied')) : send(),
    );
    await run();
    await etcd.deleteRange(ALL);
    startApp(folder);
    expect(await undo()).toMatchObject({ ended: 'done', changed: 3 * 128, conflicts: 0 });
  });

  it('skips and counts the keys of others in every transaction of a round', async () => {
    const { run } = await OPERATIONS.import();
    const others = NAMES.filter((_, i) => i % 200 === 0 || (i >= 640 && i < 768));
    await runBulk(
      etcd,
      creations(others, () => 'of others'),
    );
    const counts = { changed: KEYS - others.length, conflicts: others.length };
    expect(await run()).toMatchObject({ ended: 'done', ...counts });
    await undo();
    expect(await contents()).toEqual(Object.fromEntries(others.map((key) => [key, 'of others'])));
  });

  it('journals in the order of revisions, and undoes each key at its own', async () => {
    const { run } = await OPERATIONS.import();
    let overtake = (_: TxnResponse) => {};
    const overtaken = new Promise<TxnResponse>((resolve) => (overtake = resolve));
    etcd.intercept(async (n, send) => {
      if (n === 3) await overtaken;
      const response = await send();
      if (n === 4) overtake(response);
      return response;
    });
    await run();
    const revisions = [];
    const journal = await OperationFile.open(join(folder, 'b1.journal'));
    for await (const { revision } of journal.done()) revisions.push(revision);
    await journal.close();
    expect(revisions).toEqual(revisions.toSorted((a, b) => a - b));
    await put('d/0300');
    expect(await undo()).toMatchObject({ changed: KEYS - 1, conflicts: 1 });
  });

  it('completes the round in flight when it is cancelled, and sends no other', async () => {
    const { run } = await OPERATIONS.import();
    etcd.intercept((n, send) => {
      if (n === 3) bulk.cancel('b1');
      return send();
    });
    expect(await run()).toMatchObject({ ended: 'cancelled', changed: 4 * 128, uncertain: 0 });
    expect(Object.keys(await contents())).toHaveLength(4 * 128);
  });

  it('journals a transaction that was applied although it reported NoSpace', async () => {
    const { run } = await OPERATIONS.import();
    etcd.intercept(async (n, send) => {
      if (n < 3) return send();
      if (n === 4) await send();
      throw remoteError('NoSpace');
    });
    const stopped = { ended: 'failed', changed: 3 * 128, uncertain: 0 };
    expect(await run()).toMatchObject({ ...stopped, error: { code: 'NoSpace' } });
    etcd.intercept();
    await undo();
    expect(await contents()).toEqual({});
  });

  it('counts no transaction of a round in which one response has too low a revision', async () => {
    const { run } = await OPERATIONS.import();
    etcd.intercept(async (n, send) => {
      const response = await send();
      if (n === 3 && response.header) response.header.revision = 1;
      return response;
    });
    expect(await run()).toMatchObject({ ended: 'failed', changed: 256, uncertain: 256 });
  });
});

describe.skipIf(!hasEtcd)('the limits of a distant etcd', () => {
  async function connect(...flags: string[]): Promise<EtcdConnection> {
    const limited = await startMember('etcd', flags);
    const connection = new DistantConnection([limited.clientUrl]);
    onTestFinished(async () => {
      connection.dispose();
      await limited.dispose();
    });
    return connection;
  }

  it('fills transactions up to a lower --max-txn-ops', async () => {
    const connection = await connect('--max-txn-ops=16');
    const steps = creations(NAMES, (i) => `of ${NAMES[i]}`);
    const done = await runBulk(connection, steps, { clock });
    expect(done).toMatchObject({ ended: 'done', changed: KEYS, transactions: KEYS / 16 });
    expect(await contents(connection)).toEqual(VALUES);
  });

  it('counts exactly the keys that were written when the quota is reached', async () => {
    const connection = await connect('--quota-backend-bytes=2000000', '--backend-batch-limit=1');
    const names = Array.from({ length: 30_000 }, (_, i) => `k${i}`);
    const done = await runBulk(
      connection,
      creations(names, () => 'v'.repeat(100)),
      { clock },
    );
    expect(done).toMatchObject({ ended: 'failed', uncertain: 0, thrown: { code: 'NoSpace' } });
    expect((await connection.range({ ...ALL, countOnly: true })).count).toBe(done.changed);
  });
});
