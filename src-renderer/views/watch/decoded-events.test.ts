// @module-tag integration
import { expect, test, vi } from 'vitest';
import type { ContractClient } from '#api/client.ts';
import { until } from '#base/testing/wait.ts';
import { DecoderClient } from '#components/values/decoder-client.svelte.ts';
import { valueHandlers } from '#services/values/handlers.ts';
import { secret } from '#services/values/testing/secrets.ts';
import { SPELLINGS } from '#services/values/testing/spellings.ts';
import { ValueDecoder } from '#services/values/value-decoder.ts';
import { exportJsonLines } from './events/event-export.ts';
import { EventList, type SearchTiming } from './events/event-list.svelte.ts';
import { batchOf, event, utf8 } from './testing/bench.ts';

/** Returns a client of the real decoder, and the number of values in each of its calls. */
function setup() {
  const { calls } = valueHandlers(() => new ValueDecoder(null));
  const sizes: number[] = [];
  const call = async (name: keyof typeof calls, input: { items?: unknown[] }) => {
    if (input.items !== undefined) sizes.push(input.items.length);
    return calls[name](input as never, {} as never);
  };
  return { sizes, decoder: new DecoderClient({ call } as unknown as ContractClient, 'c1') };
}

/** The clock stands still, so that a stall of the machine cannot end a time slice. */
const timing: SearchTiming = {
  nowMs: () => 0,
  schedule: (run) => {
    const timer = setImmediate(run);
    return () => clearImmediate(timer);
  },
};

async function filtered(decoder: DecoderClient, values: Uint8Array[], text: string) {
  const list = new EventList(timing, undefined, 0, decoder);
  const events = values.map((value, i) => event(i + 1, { value }));
  list.push([{ batch: batchOf(...events), from: 0, pastTo: 0 }]);
  list.narrow('all', text);
  await until('the search ends', () => !list.isSearching);
  return { matching: list.matching, unsearched: list.unsearched };
}

test.each(SPELLINGS)('the filter matches the readable text of %s', async (_, value, text) => {
  const { decoder } = setup();
  expect(await filtered(decoder, [value], text)).toEqual({ matching: 1, unsearched: 0 });
  expect(await filtered(decoder, [value], `${text}?`)).toEqual({ matching: 0, unsearched: 0 });
});

test('the filter searches plain values without a call, and ignores the case of any letter', async () => {
  const { decoder, sizes } = setup();
  const { matching } = await filtered(decoder, [utf8('Müller'), utf8('{"a":"北京"}')], 'MÜLLER');
  expect([matching, sizes]).toEqual([1, []]);
});

test('every word must be in the key or in the readable value, as in Keys', async () => {
  const list = new EventList(timing, undefined, 0, setup().decoder);
  const events = [
    event(1, { key: utf8('/配置/订单服务/app.properties'), value: utf8('level = info') }),
    event(2, { key: utf8('/配置/支付/app.json'), value: utf8('{"\\u5317":"info"}') }),
    event(3, { key: Uint8Array.of(0x61, 0xff), value: utf8('') }),
  ];
  list.push([{ batch: batchOf(...events), from: 0, pastTo: 0 }]);
  for (const [text, revisions] of [
    ['订单 PROPERTIES', [1]],
    ['info app', [1, 2]],
    ['支付 北 info', [2]],
    ['北 debug', []],
    ['"level = info"', [1]],
    ['"info level"', []],
    ['a\\xff', [3]],
    [' ', [1, 2, 3]],
  ] as const) {
    list.narrow('all', text);
    await until('the search ends', () => !list.isSearching);
    const found = Array.from({ length: list.length }, (_, i) => list.at(i)?.modRevision);
    expect(found, text).toEqual(revisions);
  }
});

test('the filter finds what a row shows: the path of a field, its old value, and a deleted value', async () => {
  const list = new EventList(timing, undefined, 0, setup().decoder);
  const json = (value: object) => utf8(JSON.stringify(value));
  const deployment = (replicas: number) =>
    json({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: {}, spec: { replicas } });
  const weights = (w: number) => json({ to: [{ w: 1 }, { w }] });
  const events = [
    event(1, { prevValue: deployment(37), value: deployment(5) }),
    event(2, { prevValue: weights(48), value: weights(5) }),
    event(3, { type: 'delete', prevValue: utf8('10.7.3.2:8080') }),
    event(4, { prevValue: utf8('token: hunter2'), value: utf8('token: x') }),
    event(5, { type: 'delete', prevValue: secret({ a: 'hunter2' }) }),
    event(6, { prevValue: secret({ a: 'hunter2' }), value: utf8('{}') }),
    event(7, { prevValue: json({ plugins: { 'key-auth': {} } }), value: json({}) }),
    event(8, { prevValue: utf8(`["${'x'.repeat(200)}\\u5317\\u4eac"]`), value: utf8('{}') }),
  ];
  list.push([{ batch: batchOf(...events), from: 0, pastTo: 0 }]);
  for (const [text, revisions] of [
    ['SPEC.replicas', [1]],
    ['spec.replicas: 37 → 5 apps', [1]],
    ['status.replicas', []],
    ['to[1].w 48', [2]],
    ['to[0].w', []],
    ['10.7.3.2', [3]],
    // The previous value is searched like the new one, so only the data of a Secret never matches.
    ['hunter2', [4]],
    ['key-auth', [7]],
    ['北京', [8]],
  ] as const) {
    list.narrow('all', text);
    await until('the search ends', () => !list.isSearching);
    const found = Array.from({ length: list.length }, (_, i) => list.at(i)?.modRevision);
    expect(found, text).toEqual(revisions);
  }
});

test('the filter sends long values to the main process in small parts, and only if a summary may match', async () => {
  const file = (n: number) => utf8(`${'# comment\n'.repeat(4_000)}pool.size=${n}\npool.name=a`);
  const { decoder } = setup();
  const summarizeAll = vi.spyOn(decoder, 'summarizeAll');
  const list = new EventList(timing, undefined, 0, decoder);
  const events = Array.from({ length: 20 }, (_, i) =>
    event(i + 1, { prevValue: file(i), value: file(i + 1) }),
  );
  list.push([{ batch: batchOf(...events), from: 0, pastTo: 0 }]);
  const search = async (text: string) => {
    list.narrow('all', text);
    await until('the search ends', () => !list.isSearching);
    return [list.length, summarizeAll.mock.calls.map(([changes]) => changes.length)];
  };
  expect(await search('absent')).toEqual([0, []]);
  expect(await search('size=17')).toEqual([2, []]);
  expect(await search('pool.size:')).toEqual([20, [7, 7, 6]]);
});

test('the filter counts the values that it could not search', async () => {
  const zstd = Buffer.from('28b52ffd0000', 'hex');
  const values = [zstd, secret({ a: 'db1' }), utf8('db1'), utf8('["\\u5317"]')];
  expect(await filtered(setup().decoder, values, 'db1')).toEqual({ matching: 1, unsearched: 2 });
  const call = () => Promise.reject(new Error('disconnected'));
  const unreachable = new DecoderClient({ call } as unknown as ContractClient, 'c1');
  expect(await filtered(unreachable, values, 'db1')).toEqual({ matching: 1, unsearched: 3 });
});

test('the filter and the export use decoded values, and never secret data', async () => {
  const { decoder } = setup();
  const list = new EventList(timing, undefined, 0, decoder);
  const value = secret({ password: 'hunter2' });
  const events = Array.from({ length: 600 }, (_, i) =>
    event(i + 1, { value: i % 2 === 0 ? value : utf8('hunter2') }),
  );
  list.push([{ batch: batchOf(...events), from: 0, pastTo: 0 }]);
  const firstMatch = async (text: string) => {
    list.narrow('all', text);
    await until('the search ends', () => !list.isSearching);
    return [list.length, list.at(0)?.modRevision];
  };
  expect(await firstMatch('hunter2')).toEqual([300, 2]);
  expect(await firstMatch('type: opaque')).toEqual([300, 1]);

  const { blob, count } = await exportJsonLines(
    list.rows(),
    decoder,
    async () => [],
    async () => {},
  );
  const line = JSON.parse((await blob.text()).split('\n')[0] ?? '');
  expect([count, line.valueMasked, line.value, line.valueBase64]).toEqual([
    300,
    true,
    undefined,
    undefined,
  ]);
  expect(line.valueDecoded).toContain('password: <masked');
});

test('rows that are visible together share a call, and withdrawn rows are not decoded', async () => {
  const { decoder, sizes } = setup();
  const item = { key: utf8('k'), value: secret({ password: 'hunter2' }) };
  const texts: string[] = [];
  const withdrawals = Array.from({ length: 5_000 }, () =>
    decoder.preview(item, ({ text }) => texts.push(text)),
  );
  for (const withdraw of withdrawals.slice(30)) withdraw();
  await until('the previews arrive', () => texts.length === 30);
  expect([sizes, texts[0]]).toEqual([[30], 'password']);
});
