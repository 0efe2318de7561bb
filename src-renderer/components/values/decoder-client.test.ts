import { expect, test } from 'vitest';
import { FakeClient } from '#testing/fake-client.ts';
import { DecoderClient } from './decoder-client.svelte.ts';

test('shares one read of the settings until it has been sent, and then reads again', async () => {
  const fake = new FakeClient();
  const decoder = new DecoderClient(fake.client, 'dev');
  void decoder.ready();
  void decoder.refresh();
  await Promise.resolve();
  expect(fake.calls.map(({ name }) => name)).toEqual(['values.settings']);
  void decoder.refresh();
  await Promise.resolve();
  expect(fake.calls).toHaveLength(2);
});
