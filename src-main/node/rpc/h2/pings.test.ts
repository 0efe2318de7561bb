import { expect, it, vi } from 'vitest';
import { BANDWIDTH_PROBE, BandwidthProbe } from './bandwidth-probe.ts';
import { PingPolicy } from './ping-policy.ts';

it.each([
  { intervalMs: 60_000, hasCalls: false, responds: false, closesAt: 4 },
  { intervalMs: 4_999, hasCalls: true, responds: false, closesAt: 4 },
  { intervalMs: 5_000, hasCalls: true, responds: false, closesAt: undefined },
  { intervalMs: 1, hasCalls: false, responds: true, closesAt: undefined },
])("applies etcd's keepalive policy to %o", ({ intervalMs, hasCalls, responds, closesAt }) => {
  const policy = new PingPolicy(5_000);
  const closing = [1, 2, 3, 4, 5, 6, 7, 8].find((ping) => {
    if (responds) policy.onResponse();
    return policy.onPing(ping * intervalMs, hasCalls);
  });
  expect(closing).toBe(closesAt);
});

it('holds a bandwidth probe only while responses are small', () => {
  const acknowledge = vi.fn();
  const probe = new BandwidthProbe(acknowledge);
  expect(probe.take(Buffer.alloc(8))).toBe(false);
  probe.onDataSent(300);
  expect(probe.take(BANDWIDTH_PROBE)).toBe(true);
  probe.releaseIfDue();
  expect(acknowledge).toHaveBeenCalledTimes(0);
  probe.onDataSent(40_000);
  probe.releaseIfDue();
  expect(acknowledge).toHaveBeenCalledTimes(1);
  probe.onDataSent(40_000);
  probe.take(BANDWIDTH_PROBE);
  expect(acknowledge).toHaveBeenCalledTimes(2);
});
