import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { MAX_SEARCH_HITS, type SearchProgress } from '#contract/keys/search.ts';
import { PutRequest, type RequestOp } from '#proto/etcd/rpc.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { ANY_ENGINE } from '#remote/testing/etcd.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { storedObjects } from '../../kubernetes-codec/testing/stored-objects.ts';
import { SPELLINGS } from '../../values/testing/spellings.ts';
import { ValueDecoder } from '../../values/value-decoder.ts';
import { previewKeys } from '../key-previews.ts';
import type { RangeReader } from '../paged-scan.ts';
import { type KeySearch, type KeySort, openSearch, searchKeys, sortKeys } from './key-search.ts';

let server: TestMember;
let etcd: EtcdConnection;
const values = new ValueDecoder(null);

async function puts(count: number, pair: (i: number) => [string, string]): Promise<void> {
  for (let at = 0; at < count; at += 100) {
    const success = Array.from({ length: Math.min(100, count - at) }, (_, i): RequestOp => {
      const [key, value] = pair(at + i).map((text) => Buffer.from(text)) as [Buffer, Buffer];
      const put = { ...PutRequest.create(), key, value };
      return { request: { $case: 'requestPut', value: put } };
    });
    await etcd.txn({ success });
  }
}

const query = (more: Partial<KeySearch> & { below?: string }): KeySearch => {
  const { below = '', ...rest } = more;
  const plain = { mode: 'contains', text: 'x', foldCase: false, inValues: false } as const;
  return { prefix: Buffer.from(below), ...plain, ...rest };
};

async function search(wanted: KeySearch | KeySort, reader: RangeReader = etcd) {
  const reports: SearchProgress[] = [];
  const { signal } = new AbortController();
  for await (const report of 'order' in wanted
    ? sortKeys(reader, wanted, signal, values)
    : searchKeys(reader, wanted, signal, values))
    reports.push(report);
  const hits = reports.flatMap((report) => report.hits);
  const names = hits.map(({ row }) => Buffer.from(row.key).toString());
  return { reports, hits, names, last: reports.at(-1) };
}

describe('key search', () => {
  beforeAll(async () => {
    server = await startMember(ANY_ENGINE);
    etcd = new EtcdConnection([server.clientUrl]);
    const kinds = ['alpha', 'Beta', 'gamma'];
    await puts(6_000, (i) => [
      `/s/${kinds[i % 3]}/${String(i).padStart(5, '0')}`,
      i === 77 ? 'the needle of 77' : `v${i}`,
    ]);
    await puts(1, () => ['/other/alpha', 'x']);
  });
  afterAll(async () => {
    etcd?.dispose();
    await server?.dispose();
  });

  it('finds a text in any part of a key, in order and with progress', async () => {
    const { names, last, reports } = await search(query({ below: '/s/', text: '/000' }));
    expect(names).toHaveLength(100);
    expect(names).toEqual([...names].sort());
    expect(reports.length).toBeGreaterThan(1);
    expect(reports[0]).toMatchObject({ scanned: 500, total: 6_000, isDone: false });
    expect(last).toMatchObject({ scanned: 6_000, total: 6_000, isDone: true, isCapped: false });
  });

  it('finds a URL-encoded key by its decoded text only with decodesKeys', async () => {
    const keys = ['/url/a%2F10.0.0.6%3A80', '/url/b', '/url/c%2f10.0.0.7%3a80', '/url/d%E9%85%8D'];
    await puts(keys.length, (i) => [keys[i] ?? '', i === 1 ? '10.0.0.7:80' : '']);
    const find = async (text: string, more: Partial<KeySearch> = {}) =>
      (await search(query({ below: '/url/', text, decodesKeys: true, ...more }))).names;
    expect(await find('0.7:80')).toEqual([keys[2]]);
    expect(await find('0.7:80', { inValues: true })).toEqual([keys[1], keys[2]]);
    expect(await find(':80', { also: ['6%3A'] })).toEqual([keys[0]]);
    expect(await find('配')).toEqual([keys[3]]);
    expect(await find('[67]:80$', { mode: 'regex' })).toEqual([keys[0], keys[2]]);
    expect(await find('0.7:80', { decodesKeys: undefined })).toEqual([]);
    await etcd.deleteRange({ key: Buffer.from('/url/'), rangeEnd: Buffer.from('/url0') });
  });

  it('matches a regex, and ignores case only if foldCase is set', async () => {
    const strict = await search(query({ mode: 'regex', text: '/beta/0000\\d$' }));
    expect(strict.names).toEqual([]);
    const loose = await search(query({ mode: 'regex', text: '/beta/0000\\d$', foldCase: true }));
    expect(loose.names).toEqual(['/s/Beta/00001', '/s/Beta/00004', '/s/Beta/00007']);
    expect(loose.hits[0]?.inKey).toEqual({ before: '/s', match: '/Beta/00001', after: '' });
    expect((await search(query({ text: 'alpha' }))).names[0]).toBe('/other/alpha');
  });

  it('searches values only if inValues is set, and reports where the match is', async () => {
    expect((await search(query({ text: 'needle' }))).names).toEqual([]);
    const { hits, last } = await search(query({ text: 'needle', inValues: true }));
    expect(hits).toMatchObject([
      {
        row: { key: Buffer.from('/s/gamma/00077'), valueBytes: 16 },
        inKey: null,
        inValue: { before: 'the ', match: 'needle', after: ' of 77' },
      },
    ]);
    expect(last).toMatchObject({ scanned: 6_001, isDone: true });
  });

  it('stops at the hit limit, and reports that the result is capped', async () => {
    const { hits, last } = await search(query({ below: '/s/', text: '0' }));
    expect(hits).toHaveLength(MAX_SEARCH_HITS);
    expect(last).toMatchObject({ isCapped: true, isDone: true });
  });

  it('stays at its revision during writes, and continues if that is compacted', async () => {
    let asked = 0;
    const pinned = await search(query({ below: '/s/', text: 'zzz' }), {
      range: async (request, options) => {
        asked += 1;
        if (asked === 2) await puts(1, () => ['/s/zzz-late', 'x']);
        return etcd.range(request, options);
      },
    });
    expect(pinned.names).toEqual([]);
    expect(pinned.last).toMatchObject({ isMixed: false, total: 6_000 });
    asked = 0;
    const mixed = await search(query({ below: '/s/', text: 'zzz' }), {
      range: async (request, options) => {
        asked += 1;
        if (asked === 2) {
          const { header } = await etcd.put({ ...PutRequest.create(), key: Buffer.from('/n') });
          await etcd.compact({ revision: header?.revision ?? 0, physical: false });
        }
        return etcd.range(request, options);
      },
    });
    expect(mixed.names).toEqual(['/s/zzz-late']);
    expect(mixed.last).toMatchObject({ isMixed: true, isDone: true });
  });

  it('reads the first page linearizably, and the others serializably', async () => {
    const asked: (boolean | undefined)[] = [];
    await search(query({ below: '/s/', text: 'zzz' }), {
      range: (request, options) => {
        asked.push(request.serializable);
        return etcd.range(request, options);
      },
    });
    expect(asked.length).toBeGreaterThan(1);
    expect(asked).toEqual(asked.map((_, i) => i > 0));
  });

  it('rejects an invalid regex, and times out on catastrophic backtracking', inFull, async () => {
    await expect(search(query({ mode: 'regex', text: '(' }))).rejects.toMatchObject({
      code: 'InvalidArgument',
    });
    await puts(1, () => [`/slow/${'a'.repeat(60)}!`, 'x']);
    const slow = query({ below: '/slow/', mode: 'regex', text: '^/slow/(a+)+$' });
    await expect(search(slow)).rejects.toMatchObject({ code: 'Timeout' });
  });

  it('stops requesting pages once it is closed', async () => {
    let asked = 0;
    const items: SearchProgress[] = [];
    const counted: RangeReader = {
      range: (request, options) => {
        asked += 1;
        return etcd.range(request, options);
      },
    };
    await new Promise<void>((resolve) => {
      const source = openSearch(counted, query({ below: '/s/', text: '0' }), {
        push: (item) => {
          items.push(item);
          source.dispose();
          resolve();
        },
        end: () => {},
      });
    });
    const before = asked;
    await etcd.range({ key: Buffer.from('a') });
    // The next page may already have been requested, along with the leases of its keys.
    expect(asked - before).toBeLessThanOrEqual(2);
    expect(items).toHaveLength(1);
  });

  it('requires every word in the key or the value, and searches all given ranges', async () => {
    const words = { below: '/s/', text: 'GAMMA', also: ['needle'], foldCase: true };
    expect((await search(query(words))).names).toEqual([]);
    expect((await search(query({ ...words, inValues: true }))).hits).toMatchObject([
      { inKey: { match: 'gamma' }, inValue: { match: 'needle' } },
    ]);
    const { names, last } = await search(
      query({
        below: '/other/',
        moreRanges: [{ prefix: Buffer.from('/s/alpha/0000') }],
        text: 'alpha',
        exceptPrefix: Buffer.from('/s/alpha/00003'),
      }),
    );
    expect(names).toEqual(['/other/alpha', '/s/alpha/00000', '/s/alpha/00006', '/s/alpha/00009']);
    expect(last).toMatchObject({ scanned: 5, total: 5, isDone: true });
  });

  it('sorts the entire range, and returns only its first keys', inFull, async () => {
    const count = 2 * MAX_SEARCH_HITS + 1_000;
    const name = (i: number) => `/sort/${String(i).padStart(5, '0')}`;
    const sizeOf = (i: number) => (i * 7_919) % 101;
    await puts(count, (i) => [name(i), 'x'.repeat(sizeOf(i))]);
    const all = { ...query({ below: '/sort/' }), text: undefined };
    for (const isDescending of [true, false]) {
      const { names, last } = await search({ ...all, order: { by: 'size', isDescending } });
      const expected = Array.from({ length: count }, (_, i) => i).sort(
        (a, b) => (sizeOf(a) - sizeOf(b)) * (isDescending ? -1 : 1),
      );
      expect(names).toEqual(expected.slice(0, MAX_SEARCH_HITS).map(name));
      expect(last).toMatchObject({ scanned: count, isCapped: true, isDone: true });
    }
    await puts(1, () => [name(57), 'again']);
    const order = { by: 'modRevision', isDescending: true } as const;
    const { names, last } = await search({ ...all, text: '0005', order });
    expect([...names.slice(0, 2), last?.isCapped]).toEqual([name(57), name(10_005), false]);
  });

  it.each(SPELLINGS)('finds and quotes the readable text of %s', async (name, value, text) => {
    const below = `/spelled/${name}/`;
    await etcd.put({ key: Buffer.from(`${below}k`), value });
    for (const more of [
      { text },
      { text: text.toUpperCase().replace('SS', 'ß'), foldCase: true, foldsFieldCase: true },
    ]) {
      const { hits, last } = await search(query({ below, inValues: true, ...more }));
      expect([hits[0]?.inValue?.match, last?.unsearched]).toEqual([text, undefined]);
    }
  });

  it('matches both spellings, and quotes the readable one only for a list', async () => {
    await puts(1, () => ['/both/k', String.raw`{"city":"\u5317\u4eac"}`]);
    const found = async (more: Partial<KeySearch>) =>
      (await search(query({ below: '/both/', inValues: true, ...more }))).hits[0]?.inValue;
    expect(await found({ text: 'city' })).toMatchObject({ after: String.raw`":"\u5317\u4eac"}` });
    expect(await found({ text: 'city', isForList: true })).toMatchObject({ after: '":"北京"}' });
    expect(await found({ text: 'u5317', isForList: true })).toMatchObject({ match: 'u5317' });
    expect(await found({ text: '"北."', mode: 'regex' })).toMatchObject({ match: '"北京"' });
    expect(await found({ text: '北京', also: ['u4eac'] })).toMatchObject({ match: '北京' });
  });

  const FILLER = 'name: shop\n'.repeat(300);
  it.each([
    [`${FILLER}host: db1 password: hunter2`, true],
    [`${FILLER}token: ${'x'.repeat(500)}db1`, true],
    [`${FILLER}-----BEGIN PRIVATE KEY-----\n${'MIIE\n'.repeat(500)}db1`, true],
    [String.raw`${FILLER}{"pa\u0073sword":"db1"}`, true],
    [`password: hunter2\n${FILLER}host: db1`, true],
    [`${FILLER}host: db1\n${FILLER}password: hunter2`, false],
  ])(
    'masks the excerpt of case %# in a list only if it may be a credential',
    async (value, isMasked) => {
      await puts(1, () => ['/excerpt/k', value]);
      const wanted = { below: '/excerpt/', text: 'db1', inValues: true, isForList: true };
      const { hits } = await search(query(wanted));
      const masked = { before: '', match: '', after: '', isMasked };
      expect(hits[0]?.inValue).toMatchObject(isMasked ? masked : { match: 'db1' });
    },
  );

  it('searches and previews Kubernetes objects as decoded text, without their secrets', async () => {
    const objects = storedObjects();
    for (const { key, value } of objects) await etcd.put({ key: Buffer.from(key), value });
    const find = (text: string) => search(query({ below: '/registry/', text, inValues: true }));
    expect((await find('kind: Deployment')).names.join()).toContain('/registry/deployments/');
    const secret = objects.find(({ key }) => key.startsWith('/registry/secrets/'));
    const data = Object.values((secret?.object.data ?? {}) as Record<string, string>);
    const texts = data.flatMap((text) => [text, Buffer.from(text, 'base64').toString()]);
    const printable = texts.filter((text) => /^[ -~]{6,}$/.test(text));
    expect(printable.length).toBeGreaterThan(1);
    for (const text of printable) expect((await find(text)).names).not.toContain(secret?.key);
    const keys = [secret?.key ?? '', '/missing'].map((key) => Buffer.from(key));
    const { previews } = await previewKeys(etcd, values, { clusterId: 'c', keys }, {});
    expect(previews).toMatchObject([{ valueBytes: secret?.value.length }, null]);
    for (const text of printable) expect(JSON.stringify(previews)).not.toContain(text);
  });
});
