import { expect, test } from 'vitest';
import { hasMaskedPreview, hasMaskedSummary } from './masked-rows.ts';

const job = (password: string, hour: number) => ({
  key: new TextEncoder().encode('/cron/backup'),
  value: new TextEncoder().encode(JSON.stringify({ run: `sync ${password} shop`, hour })),
});

test('a row that hides only one word counts as masked', () => {
  expect(hasMaskedPreview(job('Xk29fjQ7pLm4', 3))).toBe(true);
  expect(hasMaskedSummary(job('Xk29fjQ7pLm4', 3), job('Zq81mmT2vRw9', 3))).toBe(true);
});

test('a row that hides nothing does not count as masked', () => {
  expect(hasMaskedPreview(job('all', 3))).toBe(false);
  expect(hasMaskedSummary(job('Xk29fjQ7pLm4', 3), job('Xk29fjQ7pLm4', 4))).toBe(false);
});
