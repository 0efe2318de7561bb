import { expect, it } from 'vitest';
import { AdaptiveTimeout } from './adaptive-timeout.ts';

it('grows after a slow response up to its maximum, and shrinks again after fast ones', () => {
  const timeout = new AdaptiveTimeout(1_000, 3_000);
  timeout.observe(600);
  expect(timeout.ms).toBe(1_800);
  timeout.observe(2_000);
  expect(timeout.ms).toBe(3_000);
  for (let i = 0; i < 10; i++) timeout.observe(5);
  expect(timeout.ms).toBe(1_000);
});
