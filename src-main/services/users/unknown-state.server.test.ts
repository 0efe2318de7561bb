/** Tests that a failed read is never taken as a fact about users or authentication. */
import { afterEach, describe, expect, it, vi } from 'vitest';
import { AuthService } from '#proto/etcd/auth.ts';
import { Access } from '#remote/access.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { ETCD, hasEtcd } from '#remote/testing/etcd.ts';
import { remoteError } from '../testing/remote-error.ts';
import { enableAccess } from './auth-switch.ts';
import { AuthRig } from './testing/auth-rig.ts';
import { removeUser, setPassword } from './user-changes.ts';
import { isRoot, tryLogin } from './users.ts';

describe.runIf(hasEtcd)('access management', () => {
  const rig = new AuthRig([ETCD]);
  const failNextRead = () =>
    vi.spyOn(rig.direct, 'read').mockRejectedValueOnce(remoteError('Timeout'));
  afterEach(() => vi.restoreAllMocks());

  it('does not re-create a user if it cannot read whether auth is enabled', async () => {
    await rig.addUser('mia', 'word');
    failNextRead();
    await expect(setPassword(rig.direct, { name: 'mia', password: 'new' })).rejects.toThrow(
      'injected failure',
    );
    await rig.enable();
    expect(await rig.login('mia', 'word')).toBe('accepted');
  });

  it('does not confirm the deletion of a user if reading it back fails', async () => {
    await rig.addUser('mia', 'word');
    failNextRead();
    await expect(removeUser(rig.direct, 'mia', 'mia')).rejects.toThrow('reading it back failed');
  });

  it('does not delete a user after an unexpected error in the step before', async () => {
    await rig.addUser('mia', 'word', 'root');
    const write = vi.spyOn(rig.direct, 'write').mockRejectedValue(new Error('unexpected'));
    await expect(setPassword(rig.direct, { name: 'mia', password: 'new' })).rejects.toThrow(
      'unexpected',
    );
    expect(write).not.toHaveBeenCalledWith(AuthService.userDelete, expect.anything());
  });

  it('does not confirm that auth is enabled if root cannot log in', async () => {
    await rig.addUser('root', 'other', 'root');
    await expect(enableAccess(rig.direct, 'secret')).rejects.toThrow('root cannot log in');
  });

  it('distinguishes a denial from a failed check', async ({ onTestFinished }) => {
    const user = { name: 'mia', password: 'word' };
    await rig.addUser(user.name, user.password);
    await rig.enable();
    const access = new Access({ user });
    const mia = new EtcdConnection([rig.proxy.url], { access, timeoutMs: 60_000 });
    onTestFinished(() => {
      mia.dispose();
      access.dispose();
    });
    expect([await isRoot(rig.direct), await isRoot(mia)]).toEqual([true, false]);
    mia.dispose();
    await expect(isRoot(mia)).rejects.toThrow('closed');
    await expect(tryLogin(mia, user)).rejects.toThrow('closed');
  });
});
