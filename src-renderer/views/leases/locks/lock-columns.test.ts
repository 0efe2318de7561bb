import { expect, test } from 'vitest';
import { lockColumns } from './lock-columns.ts';

test.each([
  [468, 'minmax(0, 1fr) 124px 44px'],
  [650, 'minmax(0, 1fr) 124px 44px'],
  [702, 'minmax(0, 1fr) 124px 72px 44px'],
  [1_240, 'minmax(470px, 1fr) minmax(260px, 1fr) 56px 124px 72px 44px'],
])('a list of %i px keeps the state and the waiters beside a long name', (listPx, tracks) => {
  expect(lockColumns(listPx, 470, 260).tracks).toBe(tracks);
});
