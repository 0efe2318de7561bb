import { expect, onTestFinished, test, vi } from 'vitest';
import { APP_SHORTCUTS } from '#contract/app/shared.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { AppState } from './app-state.svelte.ts';
import { fakeHost } from './testing/host.ts';

test('the Find menu item searches where its shortcut would', () => {
  const app = new AppState(new FakeClient().client, fakeHost(), null);
  onTestFinished(() => app.dispose());
  const register = (run: () => void) =>
    app.shortcuts.register({ keys: APP_SHORTCUTS.find, label: () => '', group: () => '', run });
  const [findKeys, findInValue] = [vi.fn(), vi.fn()];
  register(findKeys);
  const closeValue = register(findInValue);

  app.runCommand({ name: 'find' });
  expect(findInValue).toHaveBeenCalledOnce();
  expect(findKeys).not.toHaveBeenCalled();

  closeValue();
  app.runCommand({ name: 'find' });
  expect(findKeys).toHaveBeenCalledOnce();
});
