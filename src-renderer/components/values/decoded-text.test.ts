import { expect, it } from 'vitest';
import { utf8Encode } from '#lib/bytes.ts';
import { decodedDiff, decodedLines, MAX_JSON_BYTES, MAX_SHOWN_BYTES } from './decoded-text.ts';
import type { DecoderClient } from './decoder-client.svelte.ts';

/** Plain JSON needs no decoder. */
const decoder = { decode: async () => null } as unknown as DecoderClient;
const side = (text: string) => ({ decoder, key: utf8Encode('/a'), value: utf8Encode(text) });
const json = (bytes: number, n: number) =>
  JSON.stringify({
    first: n,
    rows: Array(Math.ceil(bytes / 1_000)).fill('x'.repeat(998)),
    last: n,
  });

it('compares long JSON by its formatted lines, up to its end', async () => {
  const diff = await decodedDiff(side(json(MAX_SHOWN_BYTES, 1)), side(json(MAX_SHOWN_BYTES, 2)));
  const added = diff.rows.flatMap((row) => (row.sign === '+' ? row.text.trim() : []));
  expect(added).toEqual(['"first": 2,', '"last": 2']);
  expect(diff.sides.map(({ isCut }) => isCut)).toEqual([false, false]);
});

it('cuts other long text, and JSON above its own limit', async () => {
  for (const text of [`${json(MAX_SHOWN_BYTES, 1)},`, json(MAX_JSON_BYTES, 1)]) {
    expect((await decodedLines(decoder, side(text))).isCut).toBe(true);
  }
});
