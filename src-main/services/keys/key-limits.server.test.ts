import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { ImportCheck } from '#contract/keys/transfer.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { ANY_ENGINE } from '#remote/testing/etcd.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { creations, newBulk } from '../testing/bulk.ts';
import { lastItem } from '../testing/last-item.ts';
import { runBulk } from './bulk/bulk-runner.ts';
import { exportKeys } from './bulk/key-export.ts';
import { listKeys } from './key-list.ts';
import { deleteKeys } from './keys.ts';

const ALL = { key: Buffer.from([0]), rangeEnd: Buffer.from([0]) };
const LARGE = 'x'.repeat(3 * 1024 * 1024);

let server: TestMember;
let etcd: EtcdConnection;

describe('a server with custom request limits', () => {
  beforeAll(async () => {
    const args = ['--max-txn-ops', '20', '--max-request-bytes', '4194304'];
    server = await startMember(ANY_ENGINE, args);
    etcd = new EtcdConnection([server.clientUrl]);
  });
  afterAll(async () => {
    etcd?.dispose();
    await server?.dispose();
  });
  beforeEach(async () => {
    await etcd.deleteRange(ALL);
  });

  it('receives transactions within its --max-txn-ops', async () => {
    const name = (i: number) => Buffer.from(`/k/${String(i).padStart(4, '0')}`);
    const keys = Array.from({ length: 900 }, (_, i) => name(i));
    const done = await runBulk(etcd, creations(keys));
    expect(done).toMatchObject({ ended: 'done', changed: 900, conflicts: 0 });
    // Skipping ahead counts many ranges in one transaction.
    const page = { clusterId: 'c', prefix: Buffer.from('/k/'), skip: 850, limit: 1 };
    expect((await listKeys(etcd, page, {})).rows[0]?.key).toEqual(name(850));
    expect((await deleteKeys(etcd, { clusterId: 'c', keys }, {})).deleted).toBe(900);
  });

  it('accepts the re-import of a value above the default request size limit', async () => {
    await etcd.put({ key: Buffer.from('large'), value: Buffer.from(LARGE) });
    const scope = { kind: 'prefix' as const, prefix: Buffer.from('') };
    const { signal } = new AbortController();
    let text = '';
    for await (const item of exportKeys(etcd, { scope, format: 'jsonl' }, signal)) {
      if (item.kind === 'chunk') text += item.text;
    }
    await etcd.deleteRange(ALL);
    const bulk = newBulk(etcd);
    const id = bulk.imports.open({ format: 'jsonl' });
    await bulk.imports.add(id, Buffer.from(text));
    const file = { id };
    const checked = await lastItem<ImportCheck>((sink) => bulk.checkImport(file, sink));
    expect(checked).toMatchObject({ writes: 1, faultCount: 0 });
    const { revision } = checked;
    await lastItem((sink) => bulk.runImport({ ...file, revision }, sink));
    expect((await etcd.range(ALL)).kvs[0]?.value.toString()).toBe(LARGE);
  });
});
