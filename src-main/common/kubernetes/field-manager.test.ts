import { expect, it } from 'vitest';
import { findWriter } from './field-manager.ts';

/** An entry is written as its manager, the second of its time or a dash for none, and its fields. */
function objectOf(entries: string): string {
  const managedFields = entries.split(' ').map(([manager, second, ...fields]) => ({
    manager,
    time: second === '-' ? undefined : `2026-01-01T00:00:0${second}Z`,
    fieldsV1: { 'f:spec': Object.fromEntries(fields.map((name) => [`f:${name}`, {}])) },
  }));
  return JSON.stringify({ metadata: { managedFields } });
}

it.each([
  ['a newer time', 'A1x B1y', 'A1x B2y', 'B'],
  ['a field that is taken over within a second', 'A1xy B1z', 'A1x B1yz', 'B'],
  ['a new manager', 'A1x', 'B1x', 'B'],
  ['unchanged entries', 'A1x', 'A1x', undefined],
  ['two newer times', 'A1x B1y', 'A2x B3y', undefined],
  ['a restored version', 'B2x', 'A1x', undefined],
  ['an entry without a time', 'A1xy', 'A1x B-y', 'B'],
  ['a restored entry without a time', 'A2xy', 'A1x B-y', undefined],
])('names a writer only on proof: %s', (_, before, after, writer) => {
  expect(findWriter(objectOf(before), objectOf(after))).toBe(writer);
});

it('distinguishes the updates of one manager in two API versions', () => {
  const helm = ['v1', 'v2'].map((apiVersion, second) => ({
    manager: 'helm',
    operation: 'Update',
    apiVersion,
    time: `2026-01-01T00:00:0${second}Z`,
  }));
  const other = { manager: 'other', time: '2026-01-01T00:00:09Z' };
  const json = (...managedFields: object[]) => JSON.stringify({ metadata: { managedFields } });
  expect(findWriter(json(...helm, other), json(...helm))).toBeUndefined();
  expect(findWriter(json(...helm), json(...helm, other))).toBe('other');
});
