import { expect, onTestFinished, test, vi } from 'vitest';
import { freeBasePort, isPortFree } from '#base/testing/free-ports.ts';
import { claimAsOther } from '../testing/claims.ts';
import { CLAIM_MS, claimPorts } from './port-claims.ts';
import { probePort } from './ports.ts';

test('a claim blocks other claims, but not the TCP port', async () => {
  const port = await freeBasePort(1);
  expect(await claimPorts([port])).not.toBeNull();
  expect(await claimAsOther(port)).toBe(false);
  expect(await probePort(port)).toBeNull();
});

test('a port that an earlier test has claimed is not free for another test', async () => {
  const port = await freeBasePort(2);
  await claimPorts([port]);
  expect([await isPortFree(port), await isPortFree(port + 1)]).toEqual([false, true]);
});

test('no port is claimed if another process has claimed one of them', async () => {
  const port = await freeBasePort(2);
  await claimAsOther(port + 1);
  expect(await claimPorts([port, port + 1])).toBeNull();
  expect(await claimAsOther(port)).toBe(true);
});

test('concurrent claims of one process do not refuse each other', async () => {
  const port = await freeBasePort(1);
  expect(await Promise.all([claimPorts([port]), claimPorts([port])])).not.toContain(null);
});

test('an earlier claim outlives the release of a later one', async () => {
  const port = await freeBasePort(2);
  await claimPorts([port]);
  (await claimPorts([port, port + 1]))?.();
  expect([await claimAsOther(port), await claimAsOther(port + 1)]).toEqual([false, true]);
});

test('a claim expires unless it is renewed', async () => {
  const port = await freeBasePort(2);
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  await claimPorts([port, port + 1]);
  vi.advanceTimersByTime(CLAIM_MS - 1);
  await claimPorts([port]);
  vi.advanceTimersByTime(1);
  expect([await claimAsOther(port), await claimAsOther(port + 1)]).toEqual([false, true]);
});
