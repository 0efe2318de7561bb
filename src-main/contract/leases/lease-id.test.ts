import { expect, it } from 'vitest';
import { CALLS } from '../calls.ts';
import { formatLeaseId, leaseIdMatcher, leaseIdReadings, parseLeaseId } from './lease-id.ts';

/** The canonical ID, and what etcdctl prints for it by default and with `-w json`. */
const IDS = [
  ['694d7a3c9e1b2f04', '694d7a3c9e1b2f04', '7587855347958361860'],
  ['a3f9b014fc3e412', '0a3f9b014fc3e412', '738479293847561234'],
  ['f5c064feb03c1bee', '-a3f9b014fc3e412', '-738479293847561234'],
  ['8000000000000000', '-8000000000000000', '-9223372036854775808'],
  ['fffffffffffffffb', '-000000000000005', '-5'],
] as const;

it.each(IDS)('reads and prints every spelling of lease %s', (id, printed, decimal) => {
  expect(formatLeaseId(id)).toBe(printed);
  for (const text of [id, printed, decimal, printed.toUpperCase(), `0x${id}`, ` ${printed}\n`]) {
    expect(parseLeaseId(text), text).toBe(id);
    expect(leaseIdMatcher(text)(id), text).toBe(true);
    expect(CALLS['leases.revoke'].input.parse({ clusterId: 'c', ids: [text] }).ids).toEqual([id]);
  }
});

it('reads a short number as hex for a write, and searches for both readings', () => {
  expect(parseLeaseId('100')).toBe('100');
  expect(parseLeaseId('0000000000000100')).toBe('100');
  expect(leaseIdReadings('100')).toEqual(['100', '64']);
  expect(leaseIdReadings('0000000000000100')).toEqual(['100']);
  expect(['64', '100', '65'].filter(leaseIdMatcher('100'))).toEqual(['64', '100']);
});

it('finds a lease by a part of its padded ID', () => {
  expect(['a3f9b014fc3e412', '1a3f9b014fc3e412'].filter(leaseIdMatcher('0A3F'))).toEqual([
    'a3f9b014fc3e412',
  ]);
});

it.each([
  '',
  '-',
  '0x',
  'xyz',
  '1 2',
  '1a3f9b014fc3e4120',
  '9223372036854775808',
  '-8000000000000001f',
  '-f000000000000000',
])('rejects "%s" as a lease ID', (text) => {
  expect(parseLeaseId(text)).toBeNull();
  expect(CALLS['leases.ttl'].input.safeParse({ clusterId: 'c', id: text }).success).toBe(false);
});
