import { expect, onTestFinished, test, vi } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import { canSwitchToRoot, POLL_MS, UsersModel } from './users-model.svelte.ts';

test.each([
  ['Unauthenticated', true],
  // A client certificate can authenticate the app as a user without any permissions.
  ['PermissionDenied', true],
  ['Unavailable', false],
] as const)('after %s a login is offered: %s', async (code, isOffered) => {
  const fake = new FakeClient();
  fake.answer('users.table', () => {
    throw new ContractCallError(code, 'refused');
  });
  const model = new UsersModel(fake.client, 'c1');
  await model.read();
  expect(model.needsLogin).toBe(isOffered);
});

test('offers no login for a read that a running change has caused to be rejected', async () => {
  const fake = new FakeClient();
  const model = new UsersModel(fake.client, 'c1');
  const reading = model.read();
  void model.change('users.enable', { password: 'word' });
  fake.lastCall('users.table').reject(new ContractCallError('Unauthenticated', 'refused'));
  await reading;
  model.refresh();
  expect([model.needsLogin, fake.calls.at(-1)?.name]).toEqual([false, 'users.enable']);
});

test('users are reloaded when securing finishes, and not requested while the cluster is stopped', async () => {
  const fake = new FakeClient();
  const table = { me: null, isPartial: false, users: [], roles: [] };
  const model = new UsersModel(fake.client, 'c1');
  model.reloadIfChanged(summary({ securing: 'on' }));
  const early = fake.lastCall('users.table');
  expect(model.reloadIfChanged(summary({ securing: 'on' }))).toBe(false);
  expect(model.reloadIfChanged(summary())).toBe(true);
  expect(fake.calls).toHaveLength(2);
  fake.lastCall('users.table').resolve({ ...table, enabled: true });
  early.resolve({ ...table, enabled: false });
  await expect.poll(() => model.table?.enabled).toBe(true);

  expect(model.reloadIfChanged(summary({ health: 'stopped' }))).toBe(false);
  expect(model).toMatchObject({ isStopped: true, table: null, problem: null });
  expect(fake.calls).toHaveLength(2);
});

test('the table is polled, also after an error, until the view closes', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const fake = new FakeClient();
  fake.answer('users.table', () => {
    if (fake.calls.length === 2) throw new ContractCallError('Unavailable', 'no connection');
    return { enabled: fake.calls.length > 2, me: null, isPartial: false, users: [], roles: [] };
  });
  const model = new UsersModel(fake.client, 'c1');
  await model.read();
  await vi.advanceTimersByTimeAsync(2 * POLL_MS);
  expect(model.table?.enabled).toBe(true);
  model.dispose();
  await vi.advanceTimersByTimeAsync(2 * POLL_MS);
  expect(fake.calls).toHaveLength(3);
});

test('switching to root is offered only with the certificates of the app and another or rejected user', () => {
  const certificates = { ca: 'ca.pem', client: 'client.pem', program: 'program.pem' };
  expect(canSwitchToRoot(summary({ certificates, user: 'mia' }))).toBe(true);
  expect(canSwitchToRoot(summary({ certificates, refusedUser: 'root' }))).toBe(true);
  expect(canSwitchToRoot(summary({ certificates }))).toBe(false);
  expect(canSwitchToRoot(summary({ user: 'mia' }))).toBe(false);
});
