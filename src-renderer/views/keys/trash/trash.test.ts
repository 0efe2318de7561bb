import { expect, it } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import type { KeyDetail } from '#contract/keys/rows.ts';
import type { DeletedKey, KeyTrash } from '#contract/keys/trash.ts';
import { utf8Encode } from '#lib/bytes.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { TrashModel } from './trash-model.svelte.ts';

const deleted = (name: string, deletedRevision: number): DeletedKey => ({
  key: utf8Encode(name),
  deletedRevision,
});
const found = (...keys: DeletedKey[]): KeyTrash => ({ keys, compactedAt: 0, isComplete: true });
const detail = (value: string) => ({ value: utf8Encode(value) }) as KeyDetail;

/** A cluster with two deleted keys, whose old values name the revision that is read. */
function setup() {
  const fake = new FakeClient();
  fake.answer('keys.trash', () => found(deleted('a', 9), deleted('b', 7)));
  fake.answer('keys.get', ({ revision }) => detail(`at ${revision}`));
  fake.answer('keys.put', () => ({ revision: 10 }));
  return { fake, model: new TrashModel(fake.client, 'c1') };
}

it('restores the last value of a deleted key, and removes the key from the list', async () => {
  const { fake, model } = setup();
  await model.read(new Uint8Array());
  const [a] = model.found?.keys ?? [];
  if (a === undefined) throw new Error('none');
  expect(await model.restore()).toBe(false);
  await model.choose(a);
  expect(await model.restore()).toBe(true);
  const input = { key: utf8Encode('a'), value: utf8Encode('at 8'), expectModRevision: 0 };
  expect(fake.lastCall('keys.put').input).toMatchObject(input);
  expect(model.found?.keys.map((one) => one.deletedRevision)).toEqual([7]);
  expect(model.chosen).toBeNull();
});

it('keeps a key in the list and reports the error if its restore fails', async () => {
  const conflict = new ContractCallError('Conflict', 'it exists');
  const { fake, model } = setup();
  fake.answer('keys.put', () => Promise.reject(conflict));
  await model.read(new Uint8Array());
  const [, second] = model.found?.keys ?? [];
  if (second === undefined) throw new Error('none');
  await model.choose(second);
  expect(await model.restore()).toBe(false);
  expect(model.restoreError).toBe(conflict);
  expect(model.found?.keys).toHaveLength(2);
});

it('reports a compacted last value and a failed listing', async () => {
  const compacted = new ContractCallError('Compacted', 'compacted');
  const { fake, model } = setup();
  fake.answer('keys.get', () => Promise.reject(compacted));
  await model.read(new Uint8Array());
  await model.choose(deleted('a', 9));
  expect(model.last).toEqual({ kind: 'failed', error: compacted });
  expect(await model.restore()).toBe(false);
  const down = new ContractCallError('Unavailable', 'down');
  fake.answer('keys.trash', () => Promise.reject(down));
  await model.readAgain();
  expect([model.error, model.isReading]).toEqual([down, false]);
});

it('shows the value of the most recently selected key if responses arrive out of order', async () => {
  const { client, calls } = new FakeClient();
  const model = new TrashModel(client, 'c1');
  const first = model.choose(deleted('a', 9));
  const second = model.choose(deleted('b', 7));
  calls[1]?.resolve(detail('of b'));
  await second;
  calls[0]?.resolve(detail('of a'));
  await first;
  expect(model.last).toMatchObject({ kind: 'ready', detail: detail('of b') });
});
