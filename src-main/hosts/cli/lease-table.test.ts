import { expect, it } from 'vitest';
import { type LeaseRow, leaseTable } from './lease-table.ts';

const ROWS: LeaseRow[] = [
  {
    numbers: ['694d9b3c5e7a1f01', '52 s', '60 s', '1'],
    firstKey: '/locks/nightly-report/694d9b3c5e7a1f01',
    locks: 'holds /locks/nightly-report (1 waiting)',
  },
  {
    numbers: ['694d9b3c5e7a1f05', '58 s', '60 s', '1'],
    firstKey: '/locks/nightly-report/694d9b3c5e7a1f05',
    locks: 'worker (4211) waits for /locks/nightly-report (position 1)',
  },
  {
    numbers: ['694d9b3c5e7a1f09', '290 s', '300 s', '2'],
    firstKey: '/services/checkout/instances/checkout-7d9f8b6c5-x2x4q',
    locks: '',
  },
];

it('fits 80 columns', () => {
  expect(leaseTable(ROWS, 80)).toBe(`\
LEASE             TTL    GRANTED  KEYS  LOCKS OR FIRST KEY
694d9b3c5e7a1f01  52 s   60 s     1     holds /locks/nightly-report (1 waiting)
694d9b3c5e7a1f05  58 s   60 s     1     worker (4211) waits for
                                        /locks/nightly-report (position 1)
694d9b3c5e7a1f09  290 s  300 s    2     /services/che…s/checkout-7d9f8b6c5-x2x4q
`);
});

it('has every key and lock in a pipe', () => {
  const lines = leaseTable(ROWS, Number.POSITIVE_INFINITY).split('\n');
  for (const [i, { firstKey, locks }] of ROWS.entries()) {
    expect(lines[i + 1]?.split(/ {2,}/).slice(4).join('')).toBe(firstKey + locks);
  }
});
