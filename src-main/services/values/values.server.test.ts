import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ANY_ENGINE } from '#remote/testing/etcd.ts';
import { startMember } from '#test/support/cluster.ts';
import { bytes, openApp, TestClient } from '../testing/client.ts';
import { ENCRYPTION_CONFIGURATION } from './testing/secrets.ts';

it('keeps schemas across a restart, but not decryption keys', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'raftdeck-values-'));
  const etcd = await startMember(ANY_ENGINE);
  let app = await openApp(dir);
  onTestFinished(async () => {
    await app.close();
    await etcd.dispose();
    await rm(dir, { recursive: true, force: true });
  });
  let client = new TestClient(app);
  const added = await client.call('clusters.addRemote', {
    name: 'far',
    endpoints: [etcd.clientUrl],
  });
  const clusterId = added.id;
  const files = [
    { name: 'a.proto', content: bytes('syntax = "proto3"; message A { int64 n = 1; }') },
  ];
  const assignments = [{ prefix: bytes('/a/'), type: 'A' }];
  await client.call('values.setSchemas', { clusterId, files, assignments });
  const configuration = ENCRYPTION_CONFIGURATION;
  expect(await client.call('values.loadDecryptionKeys', { clusterId, configuration })).toEqual({
    assignments,
    decryptionKeys: [{ provider: 'aescbc', keyName: 'key1' }],
  });
  const key = bytes('/a/1');
  const input = { clusterId, type: 'A', json: '{"n": 9007199254740993}', base: new Uint8Array() };
  await client.call('keys.put', { clusterId, key, ...(await client.call('values.encode', input)) });

  await app.close();
  app = await openApp(dir);
  client = new TestClient(app);
  const { value = new Uint8Array() } = (await client.call('keys.get', { clusterId, key })) ?? {};
  const [decoded] = await client.call('values.decode', { clusterId, items: [{ key, value }] });
  expect(JSON.parse(decoded?.text ?? '')).toEqual({ n: '9007199254740993' });
  expect((await client.call('values.settings', { clusterId })).decryptionKeys).toEqual([]);

  await client.call('clusters.remove', { clusterId, deleteData: false });
  expect(await readdir(join(dir, 'schemas'))).toEqual([]);
});
