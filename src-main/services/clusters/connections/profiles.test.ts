import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { RemoteProfiles } from './profiles.ts';
import { profilesAsFile, profilesFromFile } from './profiles-file.ts';

it('profiles keep the reference to a Kubernetes Secret, even if passwords are not stored', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'raftdeck-profiles-'));
  const open = () => RemoteProfiles.open(dir, silentLogger, { keepsSecrets: false });
  const place = { context: 'prod', namespace: 'shop', labels: 'app=etcd' };
  const input = {
    name: 'shop',
    endpoints: ['http://etcd:2379'],
    via: { kind: 'kubernetes', ...place } as const,
  };
  const add = async (password: string) =>
    (await (await open()).add({ ...input, user: { name: 'root', password } })).id;
  try {
    const [far, typed] = [await add('secret:shop/password'), await add('typed')];
    const profiles = await open();
    expect([profiles.view(far).hasPassword, profiles.view(typed).hasPassword]).toEqual([
      ...[true, false],
    ]);
    const text = profilesAsFile(profiles.list());
    expect(profilesFromFile(text, new Set()).profiles).toHaveLength(2);
    // Editing the connection keeps `passwordIn`. Logging in as another user clears it.
    await profiles.edit(far, { ...input, user: { name: 'root' } });
    expect(profiles.get(far).passwordIn).toBe('secret:shop/password');
    await profiles.logIn(far, { name: 'jane', password: 'word' });
    expect(profiles.get(far)).not.toHaveProperty('passwordIn');
  } finally {
    await rm(dir, { recursive: true, force: true });
  }
});

it('profiles store, export and import metrics addresses, and keep them if an edit omits them', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'raftdeck-profiles-'));
  onTestFinished(() => rm(dir, { recursive: true, force: true }));
  const open = () => RemoteProfiles.open(dir, silentLogger, { keepsSecrets: false });
  const input = { name: 'k3s', endpoints: ['a:2379'] };
  const typed = ['a:2381', 'http://a:2381/metrics', 'https://b:2382'];
  const metricsEndpoints = ['http://a:2381', 'https://b:2382'];
  const { id } = await (await open()).add({ ...input, metricsEndpoints: typed });

  const profiles = await open();
  expect(profiles.settings(id)).toEqual({ metricsEndpoints });
  const imported = profilesFromFile(profilesAsFile(profiles.list()), new Set());
  expect(imported.profiles).toMatchObject([{ metricsEndpoints }]);
  await profiles.edit(id, { ...input, name: 'renamed' }, ['name']);
  expect(profiles.view(id)).toMatchObject({ name: 'renamed', metricsEndpoints });
  expect(await profiles.edit(id, input)).not.toHaveProperty('metricsEndpoints');
});
