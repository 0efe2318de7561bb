import { expect, test } from 'vitest';
import type { ContractClient } from '#api/client.ts';
import { displayBytes, utf8Encode } from '#lib/bytes.ts';
import { KeyLookup } from './key-lookup.svelte.ts';

async function lookUp(call: () => Promise<unknown>): Promise<KeyLookup> {
  const lookup = new KeyLookup({ call } as Pick<ContractClient, 'call'>, 'dev');
  lookup.search('/a');
  expect(lookup.isSearching).toBe(true);
  await expect.poll(() => lookup.isSearching).toBe(false);
  return lookup;
}

test('a key lookup maps each lease to its first matching key, and reports truncation', async () => {
  const row = (key: string, lease: string | null) => ({ key: utf8Encode(key), lease });
  const rows = [row('/a1', null), row('/a2', '7'), row('/a3', '7')];
  const { found, isCut } = await lookUp(async () => ({ rows, next: utf8Encode('/a3') }));
  expect([...found].map(([id, key]) => [id, displayBytes(key)])).toEqual([['7', '/a2']]);
  expect(isCut).toBe(true);
});

test('a key lookup finishes with no results if the keys cannot be read', async () => {
  const { found, isCut } = await lookUp(() => Promise.reject(new Error('permission denied')));
  expect([found.size, isCut]).toEqual([0, false]);
});
