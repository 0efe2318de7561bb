import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { silentLogger } from '../../base/logger.ts';
import { RemoteProfiles } from './profiles.ts';
import { profilesAsFile, profilesFromFile } from './profiles-file.ts';

it('remember where Kubernetes has a password, even if no password is kept', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'raftdeck-profiles-'));
  const open = () => RemoteProfiles.open(dir, silentLogger, { keepsSecrets: false });
  const place = { context: 'prod', namespace: 'shop', labels: 'app=etcd' };
  const input = {
    ...{ name: 'shop', endpoints: ['http://etcd:2379'] },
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
