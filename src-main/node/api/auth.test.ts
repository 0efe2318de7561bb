import { beforeEach, describe, expect, it } from 'vitest';
import { AuthService } from '#proto/etcd/auth.ts';
import { AlarmRequest, MaintenanceService } from '#proto/etcd/rpc.ts';
import { nodeError } from '../errors.ts';
import { TestCaller } from './testing/call.ts';
import { LiveBackend } from './testing/live-backend.ts';

let backend: LiveBackend;
let caller: TestCaller;

const account = (name: string, password: string) => ({
  name,
  password: '',
  hashedPassword: btoa(password),
  options: undefined,
});
const logIn = async (name: string, password = 'secret') => {
  const { token } = await caller.unary(AuthService.authenticate, { name, password });
  return { token };
};

function beforeNextProposal(action: () => void): void {
  backend.beforeApply = () => {
    backend.beforeApply = () => {};
    action();
  };
}

beforeEach(() => {
  backend = new LiveBackend();
  caller = new TestCaller(backend);
  const { machine } = backend;
  for (const name of ['root', 'ann']) machine.do('userAdd', account(name, 'secret'));
  machine.do('userAdd', { ...account('service', ''), options: { noPassword: true } });
  machine.do('userGrantRole', { user: 'root', role: 'root' });
  machine.do('authEnable', {});
});

describe('a login', () => {
  it.each([
    ['a wrong password', 'ann', 'wrong'],
    ['an unknown user', 'bob', 'secret'],
    ['a user without a password', 'service', ''],
  ])('fails for %s', async (_, name, password) => {
    await expect(logIn(name, password)).rejects.toThrow('authentication failed');
  });

  it('does not check the password while auth is disabled', async () => {
    backend.machine.do('authDisable', {});
    await expect(logIn('ann', 'wrong')).rejects.toThrow('authentication is not enabled');
  });

  it('fails if the password changes after it was checked', async () => {
    beforeNextProposal(() => backend.machine.do('userChangePassword', account('ann', 'new')));
    await expect(logIn('ann')).rejects.toThrow('authentication failed');
  });

  it('succeeds if another user changes after the password was checked', async () => {
    beforeNextProposal(() => backend.machine.do('userChangePassword', account('root', 'new')));
    const own = await caller.unary(AuthService.userGet, { name: 'ann' }, await logIn('ann'));
    expect(own.roles).toEqual([]);
  });

  it('fails if its token cannot be replicated', async () => {
    beforeNextProposal(() => {
      throw nodeError('NoLeader');
    });
    await expect(logIn('ann')).rejects.toThrow('no leader');
  });
});

it.each([
  ['root', 'name not found'],
  ['ann', 'permission denied'],
])('responds to %s with "%s" for a missing user or role', async (name, message) => {
  const login = await logIn(name);
  await expect(caller.unary(AuthService.userGet, { name: 'bob' }, login)).rejects.toThrow(message);
  await expect(caller.unary(AuthService.roleGet, { role: 'x' }, login)).rejects.toThrow(message);
});

it('lists alarms only for a caller who is logged in', async () => {
  const list = (login = {}) => caller.unary(MaintenanceService.alarm, AlarmRequest.create(), login);
  await expect(list()).rejects.toThrow('user name is empty');
  expect((await list(await logIn('ann'))).alarms).toEqual([]);
});

it('serves no snapshot if it cannot confirm that the permissions are current', async () => {
  const login = await logIn('root');
  backend.readFailure = nodeError('NoLeader');
  const stream = caller.serverStream(MaintenanceService.snapshot, {}, login);
  await expect(stream.ended).rejects.toThrow('no leader');
});
