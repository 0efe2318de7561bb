import { expect, test } from 'vitest';
import { JOBS } from './jobs.ts';
import { type SelectionOptions, select } from './selection.ts';

function selected(options: Partial<SelectionOptions>): string[] {
  const runs = select({ only: [], all: false, quick: false, ...options });
  return runs.map(({ job, link }) => `${job.id} ${link.id}`);
}

test.each([
  [
    ['backup', '300ms-ssh'],
    ['backup-small 300ms-ssh', 'backup-100mb 300ms-ssh'],
  ],
  [['watch'], ['watch 100ms']],
])('--only %j selects %j', (only, expected) => {
  expect(selected({ only })).toEqual(expected);
});

test('--all runs every job on twelve links', () => {
  expect(select({ only: [], all: true, quick: false })).toHaveLength(12 * JOBS.length);
});

test('--quick skips a large job unless it is named', () => {
  expect(selected({ quick: true })).not.toContain('search 100ms');
  expect(selected({ quick: true, only: ['search'] })).toEqual(['search 100ms']);
});

test('rejects a name that matches nothing, and lists the choices', () => {
  expect(() => selected({ only: ['50ms'] })).toThrow(/50ms matches no .*export-30k.*100ms-ssh/);
});
