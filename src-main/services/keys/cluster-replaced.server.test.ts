/** Work that takes several calls stops when its cluster is replaced, instead of continuing on the new one. */
import { rm } from 'node:fs/promises';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { BulkProgress } from '#contract/keys/bulk.ts';
import type { ImportCheck } from '#contract/keys/transfer.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { ANY_ENGINE } from '#remote/testing/etcd.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { creations, newBulk } from '../testing/bulk.ts';
import { lastItem } from '../testing/last-item.ts';
import { runBulk } from './bulk/bulk-runner.ts';
import { MAX_BULK_OPS } from './bulk-change.ts';
import { NO_END, RangeCursor } from './range-cursor.ts';

const ALL = { key: Buffer.from([0]), rangeEnd: NO_END };
const REPLACED = /restored or re-created during this operation/;

describe('when the cluster is re-created', () => {
  let server: TestMember;
  let etcd: EtcdConnection;
  const fill = async () => {
    for (const key of ['a', 'b']) await etcd.put({ key: Buffer.from(key) });
  };
  async function recreate(token = 'second') {
    await server.kill();
    await rm(server.dataDir, { recursive: true });
    await server.start('--initial-cluster-token', token);
  }
  beforeEach(async () => {
    server = await startMember(ANY_ENGINE);
    etcd = new EtcdConnection([server.clientUrl]);
  });
  afterEach(async () => {
    etcd.dispose();
    await server.dispose();
  });

  it('a scan does not join pages of both clusters', async () => {
    await fill();
    const start = { key: ALL.key, end: NO_END, revision: 0 };
    const cursor = new RangeCursor((request) => etcd.range(request), start);
    await cursor.read(1);
    await recreate();
    await fill();
    await expect(cursor.read(1)).rejects.toThrow(REPLACED);
  });

  it('an operation does not report success if the cluster keeps its ID and loses the first writes', async () => {
    await fill();
    let isRecreated = false;
    const recreateOnce = async () => {
      if (!isRecreated) await recreate('etcd-cluster');
      isRecreated = true;
    };
    const journal = { recordPending: async () => {}, recordOutcomes: recreateOnce };
    const keys = Array.from({ length: 4 * MAX_BULK_OPS }, (_, i) => `k${i}`);
    const end = await runBulk(etcd, creations(keys), { journal });
    expect(end).toMatchObject({ ended: 'failed', transactions: 1, uncertain: MAX_BULK_OPS });
    expect(end.error).toMatch(REPLACED);
    expect((await etcd.range(ALL)).count).toBe(MAX_BULK_OPS);
  });

  it('a running import writes nothing to the new cluster', async () => {
    const bulk = newBulk(etcd);
    const id = bulk.imports.open();
    await bulk.imports.add(id, Buffer.from('{"key":"a","value":"1"}\n'));
    const input = { id, rules: { overwrite: true } };
    const { revision } = await lastItem<ImportCheck>((sink) => bulk.checkImport(input, sink));
    let recreated: Promise<void> | undefined;
    const run = lastItem<BulkProgress>((sink) => {
      const push = (item: BulkProgress) => {
        // The first item comes before the first transaction.
        recreated ??= recreate();
        sink.push(item);
      };
      return bulk.runImport({ ...input, revision }, { ...sink, push });
    });
    await expect(run).rejects.toThrow(REPLACED);
    await recreated;
    expect((await etcd.range(ALL)).count).toBe(0);
  });
});
