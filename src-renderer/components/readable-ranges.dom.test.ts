import type { Component } from 'svelte';
import { expect, test, vi } from 'vitest';
import { setAccess } from '#lib/access.svelte.ts';
import { utf8Encode } from '#lib/bytes.ts';
import { renderInApp } from '#testing/app.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import ReadableRanges from './ReadableRanges.svelte';

test('shows a range with both ends, and offers the prefix that contains all of it', async () => {
  const fake = new FakeClient();
  const range = { key: utf8Encode('/shards/100'), rangeEnd: utf8Encode('/shards/200') };
  const permissions = [{ ...range, right: 'read' as const }];
  fake.answer('users.current', () => ({ name: 'maya', isRoot: false, roles: [], permissions }));
  const onchoose = vi.fn();
  const withAccess: Component = (anchor) => {
    setAccess(() => ({ client: fake.client, cluster: summary({ user: 'maya' }) }));
    return ReadableRanges(anchor, { onchoose });
  };
  const button = (await renderInApp(withAccess, {}).find('keys-readable')).querySelector('button');
  expect(button?.textContent.trim()).toBe('/shards/100 .. /shards/200');
  button?.click();
  expect(onchoose).toHaveBeenCalledWith('/shards/', true);
});
