import { expect, test, vi } from 'vitest';
import type { DeletedKeyLease, Deletion } from '#contract/leases/ended.ts';
import { utf8Encode } from '#lib/bytes.ts';
import { fakeApp, renderInApp, until } from '#testing/app.ts';
import { FakeClient } from '#testing/fake-client.ts';
import DeletedLease from './DeletedLease.svelte';

const ID = '7a26a2c5d6a804e1';

function show(known: Partial<Deletion>, found: Partial<DeletedKeyLease> | null, isShort = false) {
  const fake = new FakeClient();
  const lease = found && {
    id: ID,
    state: null,
    hasOutlivedKey: false,
    renewedAtMs: null,
    ...found,
  };
  fake.answer('leases.ofDeletions', () => [lease]);
  const deletion = { key: utf8Encode('sms.rpc/1'), revision: 9, ...known };
  const navigate = vi.fn();
  const props = { client: fake.client, clusterId: 'c', deletion, isShort };
  const page = renderInApp(DeletedLease, props, fakeApp({ navigate }));
  const reads = (text: string) =>
    expect
      .poll(() => page.view.textContent.replace(/\s+/g, ' '), { timeout: 10_000 })
      .toContain(text);
  return { fake, page, navigate, reads };
}

test.each([
  [{ state: 'expired', renewedAtMs: 0 }, 'which has expired. The lease was last seen renewing at'],
  [{ renewedAtMs: 0, mayHaveRenewedLater: true }, 'possibly later, while Raftdeck was not'],
  [{ state: 'revoked' }, 'which was revoked.'],
  [{ state: 'ended' }, 'which has expired or was revoked.'],
  [{ state: 'exists', hasOutlivedKey: true }, 'which still exists. The lease outlived the key'],
  [{ id: null }, 'The key had no lease'],
] as const)('describes %j', async (found, text) => {
  await show({}, found).reads(text);
});

test('links to the ended lease', async () => {
  const { page, navigate } = show({}, { state: 'expired' });
  await page.click('deleted-lease-show');
  expect(navigate).toHaveBeenCalledWith('leases', { id: ID, filter: 'ended' });
});

test('a row names the lease immediately, and does not blame an expiry that came later', async () => {
  const { page, reads } = show({ lease: ID }, { state: 'expired', hasOutlivedKey: true }, true);
  expect(page.view.textContent).toContain(ID);
  await reads('outlived it');
  expect(page.view.textContent).not.toContain('expired');
});

test('claims nothing if the previous version is unknown', async () => {
  const { fake, page } = show({}, null);
  await until(() => fake.calls.length > 0);
  expect(page.view.textContent.trim()).toBe('');
});
