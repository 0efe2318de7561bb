import { expect, it } from 'vitest';
import { plainSummaryOf } from '#common/values/summary.ts';
import { listIgnorableFields, withoutIgnored } from './ignored-fields.ts';

const key = Buffer.from('/routes/1');

async function isEqual(fields: string, left: string, right: string): Promise<boolean> {
  const row = (value: string) => ({ key, value: Buffer.from(value) });
  const differences = [{ name: key, left: row(left), right: row(right) }];
  const batch = { differences, read: 2, total: 2, same: 5, excluded: 0 };
  const [result] = await Array.fromAsync(withoutIgnored([batch], fields.split(' ')));
  const ignored = 1 - (result?.differences.length ?? 0);
  expect(result).toMatchObject({ ignored, same: 5 + ignored });
  return ignored === 1;
}

it.each([
  ['at', '{"id":1,"at":1}', '{ "at": 2, "id": 1 }'],
  ['at', '{"id":1}', '{"id":1,"at":2}'],
  ['at by', '{"at":1,"by":"a"}', '{"at":2,"by":"b"}'],
  ['at', '{"nodes":[{"at":1},{"at":2}]}', '{"nodes":[{"at":2},{"at":3}]}'],
  ['nodes.at', '{"nodes":[{"at":1}]}', '{"nodes":[{"at":2}]}'],
  ['nodes[0].at', '{"nodes":[{"at":1}]}', '{"nodes":[{"at":2}]}'],
  ['status', '{"status":{"a":[1]}}', '{"status":{"b":2}}'],
  ['app.io/rev', '{"labels":{"app.io/rev":1}}', '{"labels":{"app.io/rev":2}}'],
  ['at', 'db:\n  at: 1\n  host: a\n', 'db:\n  at: 2\n  host: a\n'],
  ['db.at', '[db]\nat = 1\nhost = "a"\n', '[db]\nat = 2\nhost = "a"\n'],
  ['AT', 'AT=1\nHOST=a\n', 'AT=2\nHOST=a\n'],
])('counts a key as equal if only %s differs, in %j', async (fields, left, right) => {
  expect(await isEqual(fields, left, right)).toBe(true);
});

it.each([
  ['at', '{"id":1,"at":1}', '{"id":2,"at":2}'],
  ['at', '{"id":1,"at":1}', '{"id":"1","at":2}'],
  ['at', '{"id":9007199254740993,"at":1}', '{"id":9007199254740992,"at":2}'],
  ['at', '{"l":[1,2],"at":1}', '{"l":[2,1],"at":2}'],
  ['time', '{"update_time":1}', '{"update_time":2}'],
  ['a.at', '{"b":{"at":1}}', '{"b":{"at":2}}'],
  ['at', '{"id":1,"at":1}', '{"id": 1, "at": 1}'],
  ['at', '{"id":"a","at":1}', '{id: a, at: 2}'],
  ['at', '{id: a, at: 2}', '{"id":"a","at":1}'],
  ['at', 'at: 1\nid: 1 # old\n', 'at: 2\nid: 1 # new\n'],
  ['at', 'at 1', 'at 2'],
  ['at', '\0{"at":1}', '\0{"at":2}'],
])('keeps a difference that is not only in %s, from %j to %j', async (fields, left, right) => {
  expect(await isEqual(fields, left, right)).toBe(false);
});

it('offers the differing fields, but no name that the row masks', () => {
  const offered = (left: object, right: object) => {
    const [before, after] = [Buffer.from(JSON.stringify(left)), Buffer.from(JSON.stringify(right))];
    return listIgnorableFields([before, after], plainSummaryOf(key, { before, after }));
  };
  expect(offered({ id: 1, up: { id: 1 }, at: 1 }, { id: 1, up: { id: 2 }, at: 2 })).toEqual([
    'up.id',
    'at',
  ]);
  const many = (n: number) => ({ a: n, b: n, c: n, d: n, e: n, update_time: 1_798_521_290 + n });
  expect(offered(many(1), many(2))).toEqual(Object.keys(many(1)));
  const withToken = (n: number) => ({ passwords: { marzipan: `planted-${n}` }, at: n });
  expect(offered(withToken(1), withToken(2))).toEqual(['at']);
});
