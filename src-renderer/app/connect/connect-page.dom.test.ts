import { expect, onTestFinished, test } from 'vitest';
import type { EndpointTest } from '#contract/clusters/profiles.ts';
import { renderInApp, until } from '#testing/app.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import { AppState } from '../app-state.svelte.ts';
import { fakeHost } from '../testing/host.ts';
import ConnectPage from './ConnectPage.svelte';

const COMMAND = 'etcdctl --endpoints=etcd.invalid:2379 --user=oncall';

/** Opens the form with a pasted text, for a cluster that accepts only this password. */
function openForm(text: string, password: string) {
  const fake = new FakeClient();
  fake.answer('clusters.testEndpoints', ({ user }): EndpointTest[] => {
    const ok = user?.password === password;
    const failure = ok
      ? { problem: null, error: null }
      : ({ problem: 'authFailed', error: 'rejected' } as const);
    return [
      { endpoint: 'etcd.invalid:2379', ok, version: null, latencyMs: 1, hint: null, ...failure },
    ];
  });
  fake.answer('clusters.addRemote', () => summary({ id: 'saved' }));
  const app = new AppState(fake.client, fakeHost('#/add'), null);
  onTestFinished(() => app.dispose());
  app.connectTo(text);
  const form = renderInApp(ConnectPage, { app, clusterId: null }, app);
  const saved = () => until(() => fake.calls.find(({ name }) => name === 'clusters.addRemote'));
  return { ...form, saved };
}

test.each(['a pasted command', 'Test'])(
  '%s asks for a missing password, and calls only a typed one wrong',
  async (how) => {
    const { find, type, click } = openForm(how === 'Test' ? '' : COMMAND, 'right');
    if (how === 'Test') {
      await type('connect-addresses', 'etcd.invalid');
      await type('connect-user', 'oncall');
      await click('connect-try');
    }
    const { textContent } = await find('try-result');
    expect(textContent).toContain('Enter the password for oncall');
    expect(textContent).not.toMatch(/wrong|failed|rejected/i);
    expect(document.activeElement).toBe(await find('connect-password'));

    await type('connect-password', 'typo');
    await click('connect-try');
    await expect
      .poll(async () => (await find('try-result')).textContent)
      .toContain('Wrong user or password');
  },
);

test('a user who needs no password is saved without a further step', async () => {
  const { saved } = openForm(COMMAND, '');
  expect((await saved()).input).toMatchObject({ user: { name: 'oncall', password: '' } });
});

test('ZooKeeper, which accepts any password, asks once for a missing one', async () => {
  const { find, type, click, view, saved } = openForm('', '');
  await type('connect-addresses', 'zookeeper://zk.invalid:2181');
  await type('connect-user', 'oncall');
  await click('connect-save');
  await expect.poll(() => view.textContent).toContain('Enter the password for oncall');
  expect(document.activeElement).toBe(await find('connect-password'));
  await click('connect-save');
  expect((await saved()).input).toMatchObject({ user: { name: 'oncall', password: '' } });
});
