import { describe, expect, test } from 'vitest';
import type { UserTable } from '#contract/users/users.ts';
import { renderInApp, settled } from '#testing/app.ts';
import { FakeClient } from '#testing/fake-client.ts';
import AuthToggleDialog from './AuthToggleDialog.svelte';
import UserForm from './UserForm.svelte';
import { UsersModel } from './users-model.svelte.ts';

const table: UserTable = { enabled: false, me: null, isPartial: false, users: [], roles: [] };

async function open(field: string) {
  const fake = new FakeClient();
  fake.answer('users.table', () => table);
  const props = { model: new UsersModel(fake.client, 'dev'), table, ondone() {}, onclose() {} };
  const dialog =
    field === 'root-password'
      ? renderInApp(AuthToggleDialog, props)
      : renderInApp(UserForm, { ...props, user: null });
  if (field === 'user-password') await dialog.type('user-name', 'ann');
  /** Submits the form, and returns the inputs of the changes that have been sent. */
  const submit = async () => {
    await dialog.click('users-do');
    await settled();
    return fake.calls.filter(({ name }) => name !== 'users.table').map(({ input }) => input);
  };
  return { ...dialog, submit };
}

describe.each(['root-password', 'user-password'])('the field %s', (field) => {
  test('is sent only once it has been repeated correctly', async () => {
    const { view, type, find, submit } = await open(field);
    await type(field, 'secret');
    expect(await submit()).toEqual([]);
    expect(document.activeElement).toBe(await find(`${field}-again`));
    await type(`${field}-again`, 'secrte');
    expect(view.querySelector('[role=alert]')).toBeNull();
    expect(await submit()).toEqual([]);
    expect(view.textContent).toContain('do not match');
    await type(`${field}-again`, 'secret');
    expect(await submit()).toMatchObject([{ password: 'secret' }]);
  });

  test('needs no repetition while it is shown', async () => {
    const { type, find, click, submit } = await open(field);
    await type(field, 'secret');
    await click(`${field}-show`);
    expect(await find(field)).toMatchObject({ type: 'text', value: 'secret' });
    expect(await submit()).toMatchObject([{ password: 'secret' }]);
  });

  test('rejects a password that is too long for etcd', async () => {
    const { view, type, click, submit } = await open(field);
    await click(`${field}-show`);
    await type(field, '密'.repeat(25));
    expect(await submit()).toEqual([]);
    expect(view.textContent).toContain('at most 72 bytes');
  });
});
