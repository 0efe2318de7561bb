// @module-tag full
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { MAX_DELETED_KEYS } from '#contract/keys/deleted.ts';
import { PutRequest, type RequestOp, type WatchResponse } from '#proto/etcd/rpc.ts';
import type { EndpointChannel } from '#remote/channel.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { ANY_ENGINE } from '#remote/testing/etcd.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { inParallel } from '../../shared/parallel.ts';
import { listDeletedKeys } from './deleted-keys.ts';

let server: TestMember;
let etcd: EtcdConnection;

const deletedIn = async (prefix: string) => {
  const found = await listDeletedKeys(etcd, { clusterId: 'c', prefix: Buffer.from(prefix) }, {});
  return { ...found, names: found.keys.map(({ key }) => Buffer.from(key).toString()) };
};
const put = (key: string) =>
  etcd.put({ ...PutRequest.create(), key: Buffer.from(key), value: Buffer.from(`of ${key}`) });
const del = async (key: string, rangeEnd = '') => {
  const range = { key: Buffer.from(key), rangeEnd: Buffer.from(rangeEnd) };
  return (await etcd.deleteRange(range)).header?.revision ?? 0;
};

describe('listDeletedKeys', () => {
  beforeAll(async () => {
    server = await startMember(ANY_ENGINE);
    etcd = new EtcdConnection([server.clientUrl]);
  });
  afterAll(async () => {
    etcd?.dispose();
    await server?.dispose();
  });

  it('lists keys by their last deletion, newest first, and omits recreated keys', async () => {
    expect(await deletedIn('t/')).toMatchObject({ keys: [], isComplete: true });
    for (const key of ['t/a', 't/b', 't/c', 'other']) await put(key);
    await del('t/a');
    await put('t/a');
    const last = await del('t/a');
    await del('t/b');
    await put('t/b');
    await del('other');
    const gone = await del('t/c');
    const found = await deletedIn('t/');
    expect(found.names).toEqual(['t/c', 't/a']);
    expect(found.keys.map((one) => one.deletedRevision)).toEqual([gone, last]);
    expect((await deletedIn('')).names).toEqual(['t/c', 'other', 't/a']);
    const request = { key: Buffer.from('t/a'), revision: last - 1 };
    expect((await etcd.range(request)).kvs[0]?.value.toString()).toBe('of t/a');
  });

  it('finds deletions before and after thousands of other writes', async () => {
    for (const key of ['busy/1', 'busy/2']) await put(key);
    await del('busy/1');
    // etcd sends a watch 1,000 revisions at a time, with a pause in between.
    const others = Array.from({ length: 4_000 }, () => 'busy/other');
    await inParallel(others, 64, async (key) => void (await put(key)));
    await del('busy/2');
    expect(await deletedIn('busy/')).toMatchObject({
      names: ['busy/2', 'busy/1'],
      isComplete: true,
    });
  });

  it('limits the number of keys, and reports the list as incomplete', async () => {
    const count = MAX_DELETED_KEYS + 20;
    const name = (i: number) => `many/${String(i).padStart(4, '0')}`;
    for (let at = 0; at < count; at += 100) {
      const success = Array.from({ length: Math.min(100, count - at) }, (_, i): RequestOp => {
        const key = Buffer.from(name(at + i));
        return { request: { $case: 'requestPut', value: { ...PutRequest.create(), key } } };
      });
      await etcd.txn({ success });
    }
    await del('many/', 'many0');
    const found = await deletedIn('many/');
    expect(found.keys).toHaveLength(MAX_DELETED_KEYS);
    expect(found.isComplete).toBe(false);
  });

  it('does not report an outdated deletion if the search times out', async () => {
    const fill = (n: number) =>
      inParallel(Array(n).fill('e/filler'), 50, async (key) => void (await put(key)));
    const live = (key: string) => put(key).then(() => del(key));
    await live('e/lost');
    await live('e/back');
    await fill(1_100);
    await live('e/lost');
    await fill(2_100);
    const last = await live('e/back');
    // The server stalls after its first batch until the deadline passes.
    const now = performance.now.bind(performance);
    let stalledMs = 0;
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => now() + stalledMs);
    onTestFinished(() => clock.mockRestore());
    const [channel] = etcd.candidates() as [EndpointChannel];
    const duplex = channel.duplex.bind(channel);
    const streams = vi.spyOn(channel, 'duplex').mockImplementation((...call) => {
      const stream = duplex(...call);
      return stream.on('data', ({ events }: WatchResponse) => {
        if (events.length === 0 || stalledMs > 0) return;
        stream.pause();
        stalledMs = 16_000;
      });
    });
    onTestFinished(() => streams.mockRestore());
    const found = await deletedIn('e/');
    expect(found).toMatchObject({ names: ['e/back'], keys: [{ deletedRevision: last }] });
    expect(found.isComplete).toBe(false);
  });

  it('omits keys whose last value is compacted', async () => {
    for (const key of ['c/a', 'c/b']) await put(key);
    const first = await del('c/a');
    await del('c/b');
    await etcd.compact({ revision: first, physical: false });
    const found = await deletedIn('c/');
    expect(found.names).toEqual(['c/b']);
    expect(found.compactedAt).toBe(first);
  });
});
