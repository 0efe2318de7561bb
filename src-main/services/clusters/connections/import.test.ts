// @module-tag integration
/** Exports and imports connections through the contract. No address is contacted. */
import { expect, it, onTestFinished } from 'vitest';
import { removeDir, tempDir } from '#test/support/tools.ts';
import { openApp, TestClient } from '../../testing/client.ts';

const PROD = { name: 'prod', endpoints: ['http://a.invalid:2379', 'http://b.invalid:2379'] };
const EXPORTED = { ...PROD, readOnly: false, guarded: false };

async function openWith(...clusters: object[]) {
  const dir = tempDir();
  const app = await openApp(dir);
  onTestFinished(async () => {
    await app.close();
    removeDir(dir);
  });
  const client = new TestClient(app);
  const importing = (file: object, skipSaved?: boolean) => {
    const text = JSON.stringify({ raftdeckProfiles: 1, ...file });
    return client.call('profiles.import', { text, skipSaved });
  };
  await importing({ clusters });
  return { client, importing, list: () => client.call('clusters.list', {}) };
}

it('carries colours and groups outside the connections, also for equal names', async () => {
  const source = await openWith(PROD, { ...PROD, name: 'second' });
  const exported = async () => JSON.parse((await source.client.call('profiles.export', {})).text);
  expect(await exported()).not.toHaveProperty('appearances');
  const clusterId = (await source.list())[1]?.id ?? '';
  await source.client.call('clusters.rename', { clusterId, name: 'prod' });
  await source.client.call('clusters.setLook', { clusterId, color: 'red', group: 'Production' });
  const file = await exported();
  expect(file.clusters).toEqual([EXPORTED, EXPORTED]);

  const { importing, list } = await openWith();
  await importing(file, true);
  expect(await list()).toMatchObject([
    { name: 'prod', color: null, group: null },
    { name: 'prod-2', color: 'red', group: 'Production' },
  ]);
});

it('exports one connection alone', async () => {
  const { client, list } = await openWith(PROD, { ...PROD, name: 'second' });
  const { text, count } = await client.call('profiles.export', { only: (await list())[1]?.id });
  expect([count, JSON.parse(text).clusters]).toEqual([1, [{ ...EXPORTED, name: 'second' }]]);
});

it('gives a duplicate the protections and colour, and the exemptions only at the same address', async () => {
  const prod = { ...PROD, endpoints: ['http://a.invalid:2379'] };
  const { client, list } = await openWith(
    { ...prod, readOnly: true, guarded: true, distinctFrom: ['staging'] },
    { ...prod, name: 'staging', distinctFrom: ['prod'] },
  );
  const [copyOf = '', stagingId] = (await list()).map(({ id }) => id);
  const look = { color: 'red', group: 'Production' } as const;
  await client.call('clusters.setLook', { clusterId: copyOf, ...look });
  const copy = await client.call('clusters.addRemote', { ...prod, name: 'copy', copyOf });
  const endpoints = ['http://other.invalid:2379'];
  const moved = await client.call('clusters.addRemote', { name: 'moved', endpoints, copyOf });
  for (const one of [copy, moved])
    expect(one).toMatchObject({ readOnly: true, guarded: true, ...look });
  expect([copy.distinctFrom, moved.distinctFrom]).toEqual([[stagingId], undefined]);
  expect((await list()).find(({ id }) => id === stagingId)?.distinctFrom).toEqual([
    copyOf,
    copy.id,
  ]);
});

it('rejects an unknown colour before it adds any connection', async () => {
  const { importing, list } = await openWith();
  const appearances = [{ name: 'prod', color: 'url(x)' }];
  await expect(importing({ clusters: [PROD], appearances })).rejects.toMatchObject({
    code: 'InvalidArgument',
  });
  expect(await list()).toEqual([]);
});

it('adds a saved connection again unless it is asked to skip it', async () => {
  const { importing } = await openWith(PROD);
  expect(await importing({ clusters: [PROD] })).toEqual({ names: ['prod-2'], incomplete: [] });
});

it.each<[string, object]>([
  ['the same settings', {}],
  ['its addresses in another form and order', { endpoints: ['b.invalid:2379', 'a.invalid:2379'] }],
  ['another name', { name: 'production' }],
  ['another user', { user: 'colleague' }],
])('skips a saved connection with %s', async (_, change) => {
  const { importing } = await openWith(PROD);
  const result = await importing({ clusters: [{ ...PROD, ...change }] }, true);
  expect(result).toEqual({ names: [], incomplete: [], skipped: ['prod'] });
});

it.each<[string, object]>([
  ['other addresses', { endpoints: ['http://a.invalid:2379'] }],
  ['another route', { via: { kind: 'ssh', host: 'bastion.invalid' } }],
  ['another name and user', { name: 'prod-admin', user: 'root' }],
])('adds a connection with %s', async (_, change) => {
  const { importing } = await openWith(PROD);
  const result = await importing({ clusters: [{ ...PROD, ...change }] }, true);
  expect([result.names.length, result.skipped]).toEqual([1, undefined]);
});

it('skips one entry for each saved connection, and resolves references to it', async () => {
  const { importing, list } = await openWith({ ...PROD, name: 'mine' });
  const staging = { ...PROD, name: 'staging', distinctFrom: ['prod'] };
  const result = await importing({ clusters: [PROD, staging] }, true);
  expect(result).toEqual({ names: ['staging'], incomplete: [], skipped: ['mine'] });
  const [mine, added] = await list();
  expect(added?.distinctFrom).toEqual([mine?.id]);
});
