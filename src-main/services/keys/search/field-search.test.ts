/** Searches for lines as the viewer shows them, both as Keys does and as Watch and History do. */

import { gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { typedWords } from '#common/changes/typed-words.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import { ValueDecoder } from '../../values/value-decoder.ts';
import { RowMatcher } from './row-matcher.ts';

const object = (kind: string, rest: object) =>
  JSON.stringify({ apiVersion: 'v1', kind, metadata: { name: 'a' }, ...rest });

const VALUES: Record<string, string | Buffer> = {
  four: '{"upstream_id":"4"}',
  forty: '{"upstream_id":"40","code":4}',
  packed: gzipSync('{ "upstream_id" : "4" }'),
  go: String.raw`{"if":"a \u003c \"b\"\n","\u540d":1}`,
  lua: String.raw`{"uri":"\/a\/*"}`,
  plain: String.raw`{"uri":"/a/*","dir":"C:\\x64"}`,
  nested: String.raw`{"cfg":"{\"tag\":\"\\u003cb\"}"}`,
  quoted: String.raw`{"note":"set \"upstream_id\": \"4\" later"}`,
  widget: object('Widget', { spec: { replicas: 3 } }),
  secret: object('Secret', { data: { pin: 'cGxhbnRlZA==' } }),
  login: '{"password":"marzipan","user":"shop"}',
};
const rows = Object.entries(VALUES).map(
  ([key, value]) => ({ key: Buffer.from(key), value: Buffer.from(value) }) as KeyValue,
);

async function search(text: string) {
  const query = { mode: 'contains', foldCase: true, inValues: true, isForList: true } as const;
  const matcher = new RowMatcher({ ...query, also: typedWords(text) }, new ValueDecoder(null));
  return matcher.match(rows).finally(() => matcher.close());
}

it.each([
  ['  "upstream_id": "4",', ['four', 'packed']],
  ['"upstream_id": "4" FOUR', ['four']],
  ['"upstream_id": "40", "code": 4', ['forty']],
  [String.raw`"if": "a < \"b\"\n"`, ['go']],
  [String.raw`"if": "a \u003C \"b\"\n"`, ['go']],
  ['"名": 1', ['go']],
  ['"uri": "/a/*"', ['lua', 'plain']],
  [String.raw`"uri":"\/a\/*"`, ['lua', 'plain']],
  [String.raw`"dir": "C:\\x64"`, ['plain']],
  [String.raw`"cfg": "{\"tag\":\"<b\"}"`, ['nested']],
  ['"replicas": 3', ['widget']],
  ['"pin": "cGxhbnRlZA=="', []],
])('finds %s', async (text, keys) => {
  expect((await search(text)).map(({ kv }) => String(kv.key))).toEqual(keys);
  const filter = await new ValueDecoder(null).createFilter({ words: typedWords(text) });
  const passes = await filter.testDecoded(
    rows.map(({ key, value }) => ({ key, before: null, after: value, revision: 2 })),
  );
  expect(Object.keys(VALUES).filter((_, i) => passes[i])).toEqual(keys);
});

it('marks the stored field in the excerpt, and masks one beside a credential', async () => {
  expect(await search('"code": 4')).toMatchObject([{ inValue: { match: '"code":4', after: '}' } }]);
  for (const text of ['"user": "shop"', '"password": "marz']) {
    expect(await search(text)).toMatchObject([{ inValue: { match: '', isMasked: true } }]);
  }
});
