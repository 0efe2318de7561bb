import { describe, expect, it } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import { kindOf, locateSides, mergeScans, type Scan } from './merge.ts';

interface Row {
  key: Buffer;
  value: string;
}

function scanOf(store: Record<string, string>, prefix: string, pageKeys: number): Scan<Row> {
  const rows = Object.entries(store)
    .filter(([key]) => key.startsWith(prefix))
    .map(([key, value]) => ({ key: Buffer.from(key), value }))
    .sort((a, b) => Buffer.compare(a.key, b.key));
  async function* pages() {
    yield { rows: [], remaining: rows.length };
    for (let at = 0; at < rows.length; at += pageKeys) {
      yield { rows: rows.slice(at, at + pageKeys), remaining: rows.length - at };
    }
  }
  return { prefix: Buffer.from(prefix), pages: pages() };
}

async function merged(left: Scan<Row>, right: Scan<Row>, isSameStore = false) {
  const isSame = (a: Row, b: Row) => a.value === b.value;
  const result = { lines: [] as string[], same: 0, excluded: 0 };
  for await (const batch of mergeScans({ left, right }, { isSame, isSameStore })) {
    result.lines.push(...batch.differences.map((one) => `${kindOf(one)} ${one.name}`));
    Object.assign(result, { same: batch.same, excluded: batch.excluded });
  }
  return result;
}

describe('mergeScans', () => {
  it('matches an in-memory comparison for random page sizes', async () => {
    const { below } = seededRandom(1);
    for (let round = 0; round < 200; round++) {
      const store: Record<string, string> = {};
      for (let n = below(40); n > 0; n--)
        store[`${['/a/', '/bb/'][below(2)]}${below(20)}`] = `${below(2)}`;
      const names = Array.from({ length: 20 }, (_, i) => `${i}`).sort();
      const expected = names.flatMap((name) => {
        const [left, right] = [store[`/a/${name}`], store[`/bb/${name}`]];
        if (left === right) return [];
        return `${left === undefined ? 'right' : right === undefined ? 'left' : 'changed'} ${name}`;
      });
      const scans = [
        scanOf(store, '/a/', 1 + below(5)),
        scanOf(store, '/bb/', 1 + below(5)),
      ] as const;
      expect((await merged(...scans)).lines).toEqual(expected);
    }
  });

  it("excludes a prefix nested in the other side's, but only within one store", async () => {
    const store = { '/a/x': '1', '/a/y': '1', '/a/old/x': '1', '/a/old/old/z': '1' };
    const scans = () => [scanOf(store, '/a/', 2), scanOf(store, '/a/old/', 2)] as const;
    expect(await merged(...scans(), true)).toEqual({ lines: ['left y'], same: 1, excluded: 3 });
    expect((await merged(...scans(), false)).lines).toHaveLength(4);
  });

  it('excludes a key whose counterpart would be the empty key', async () => {
    const result = await merged(scanOf({ '/a': '1' }, '/a', 1), scanOf({}, '', 1));
    expect(result).toEqual({ lines: [], same: 0, excluded: 1 });
  });
});

it('recognises one store by its id and by interleaving revisions', async () => {
  const locate = (rightId: string, ...revisions: number[]) =>
    locateSides(async (side) => ({
      etcdId: side === 'left' ? 'a' : rightId,
      revision: revisions.shift() ?? 0,
    }));
  expect(await locate('a', 5, 6, 8, 7)).toMatchObject({ isSameStore: true, left: { revision: 6 } });
  const behind = { isSameStore: false, left: { revision: 5 }, right: { revision: 3 } };
  expect(await locate('a', 5, 3, 5, 3)).toMatchObject(behind);
  expect((await locate('a', 3, 5, 4, 9)).isSameStore).toBe(false);
  expect((await locate('b', 5, 5, 5)).isSameStore).toBe(false);
});
