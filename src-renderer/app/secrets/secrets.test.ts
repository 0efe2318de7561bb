import { expect, it } from 'vitest';
import type { SecretsState } from '#contract/clusters/secrets.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { AppState } from '../app-state.svelte.ts';
import { fakeHost } from '../testing/host.ts';

const locked: SecretsState = {
  keeping: 'passphrase',
  isLocked: true,
  areOpen: false,
  keychain: 'none',
};

function openWindow(): AppState {
  return new AppState(new FakeClient().client, fakeHost(), null);
}

it('prompts for a login only after the secrets are unlocked', () => {
  const app = openWindow();
  expect(app.canPromptForLogin).toBe(false);
  app.secrets = locked;
  expect([app.needsSecretsPrompt, app.canPromptForLogin]).toEqual([true, false]);
  // The secrets are unlocked before the app has used them to log in to the clusters.
  app.isUnlocking = true;
  app.secrets = { ...locked, isLocked: false };
  expect([app.needsSecretsPrompt, app.canPromptForLogin]).toEqual([false, false]);
  app.isUnlocking = false;
  expect(app.canPromptForLogin).toBe(true);
});

it('prompts for a login if the passphrase prompt was dismissed or the secrets are in the keychain', () => {
  const app = openWindow();
  app.secrets = locked;
  app.areSecretsDismissed = true;
  expect([app.needsSecretsPrompt, app.canPromptForLogin]).toEqual([false, true]);
  app.areSecretsDismissed = false;
  app.secrets = { ...locked, keeping: 'keychain' };
  expect([app.needsSecretsPrompt, app.canPromptForLogin]).toEqual([false, true]);
});
