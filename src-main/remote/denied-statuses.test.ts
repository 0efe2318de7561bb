import { expect, it, vi } from 'vitest';
import { DeniedStatuses } from './denied-statuses.ts';
import { RemoteError } from './errors.ts';

function errorWith(code: 'PermissionDenied' | 'Unavailable'): RemoteError {
  return new RemoteError({ code, outcome: 'refused', elsewhere: false, endpoint: 'a' }, code);
}

/** Returns a client whose first Status at the member `a` has been denied. */
async function denied() {
  const denial = { note: () => {}, isActive: true };
  const statuses = new DeniedStatuses(() => denial);
  const status = vi.fn(async () => 'status').mockRejectedValueOnce(errorWith('PermissionDenied'));
  const permitted = vi.fn(async () => {});
  const send = (endpoint = 'a') => statuses.send(endpoint, status, permitted);
  await expect(send()).rejects.toMatchObject({ code: 'PermissionDenied' });
  return { denial, permitted, send };
}

it('repeats a denial after a permitted request, until the role may have changed', async () => {
  const { denial, permitted, send } = await denied();
  await expect(send()).rejects.toMatchObject({ code: 'PermissionDenied' });
  expect(permitted).toHaveBeenCalledOnce();
  expect(await send('b')).toBe('status');
  denial.isActive = false;
  expect(await send()).toBe('status');
});

it('reports a member that is down, and requests its status when it returns', async () => {
  const { permitted, send } = await denied();
  permitted.mockRejectedValueOnce(errorWith('Unavailable'));
  await expect(send()).rejects.toMatchObject({ code: 'Unavailable' });
  expect(await send()).toBe('status');
});
