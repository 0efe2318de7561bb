import type { Component } from 'svelte';
import { expect, test, vi } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import { setAccess } from '#lib/access.svelte.ts';
import { utf8Encode } from '#lib/bytes.ts';
import { fakeApp, renderInApp, until } from '#testing/app.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import Compare from './index.svelte';

test('a denied comparison of all keys offers the readable prefixes, but no range', async () => {
  const fake = new FakeClient();
  const { client } = fake;
  const cluster = summary({ user: 'team' });
  const permissions = [
    { key: utf8Encode('/app/'), rangeEnd: utf8Encode('/app0'), right: 'read' as const },
    { key: utf8Encode('/shards/100'), rangeEnd: utf8Encode('/shards/200'), right: 'read' as const },
  ];
  fake.answer('users.current', () => ({ name: 'team', isRoot: false, roles: [], permissions }));
  const withAccess: Component = (anchor) => {
    setAccess(() => ({ client, cluster }));
    const params = { rev: '5', to: cluster.id };
    return Compare(anchor, { client, cluster, overview: null, params });
  };
  const navigate = vi.fn();
  const { find } = renderInApp(withAccess, {}, fakeApp({ cluster, navigate }));
  fake.lastStream('clusters.follow').push([cluster]);

  const scan = await until(() => fake.streams.find(({ name }) => name.startsWith('compare.')));
  const everything = { prefix: new Uint8Array() };
  expect(scan.input).toMatchObject({ left: everything, right: everything });
  scan.end(new ContractCallError('PermissionDenied', 'permission denied'));

  const offers = [...(await find('keys-readable')).querySelectorAll('button')];
  expect(offers.map((offer) => offer.textContent.trim())).toEqual(['/app/']);
  offers[0]?.click();
  const narrowed = { prefix: '/app/', rev: '5', toPrefix: '/app/', toRev: '' };
  expect(navigate).toHaveBeenCalledWith('compare', expect.objectContaining(narrowed));
});
