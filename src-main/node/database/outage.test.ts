import { expect, test } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { Outage } from './outage.ts';

test('warns once per outage about each reason, not only about the first', () => {
  const reasons: unknown[] = [];
  const warn = (_: string, fields?: Record<string, unknown>) => void reasons.push(fields?.reason);
  const outage = new Outage({ ...silentLogger, warn }, new FakeClock());
  for (const reason of ['reset', 'standby', 'reset', 'standby']) outage.failed(new Error(reason));
  expect([reasons, outage.isOver]).toEqual([['reset', 'standby'], false]);
  outage.over();
  outage.failed(new Error('reset'));
  expect(reasons).toEqual(['reset', 'standby', 'reset']);
});
