import { expect, it } from 'vitest';
import { utf8Encode } from '#common/escapes.ts';
import type { PlanRules } from '#contract/keys/plan.ts';
import { revertCommand } from './revert-command.ts';
import type { RevisionTarget } from './revert-run.svelte.ts';

const WHERE = { cluster: { id: 'r1', kind: 'remote', name: 'prod' }, dataDir: null } as const;
const FILTER = { prefix: new Uint8Array(), isKey: false, onlyDeletions: false };

function commandOf(
  revisions: number[],
  more: Partial<RevisionTarget> = {},
  rules: PlanRules = {},
): string | null | undefined {
  const selection = revisions.map((revision) => ({ revision, keys: [] }));
  const target = {
    revision: revisions[0] ?? 0,
    filter: FILTER,
    selection,
  } as const;
  return revertCommand(WHERE, { ...target, ...more }, rules)?.('bash');
}

it('joins only consecutive revisions, and none among net changes', () => {
  expect(commandOf([12, 11, 10, 8, 6, 5])).toBe(
    'raftdeck keys revert --cluster prod 5..6 8 10..12',
  );
  expect(commandOf([6, 5], { isNet: true })).toBe('raftdeck keys revert --cluster prod 5 6');
});

it('has the filter and the choices of the dialog', () => {
  const filter = { ...FILTER, prefix: utf8Encode('/a/'), onlyDeletions: true };
  const overwrites = [Uint8Array.of(0x2f, 0xff)];
  expect(
    commandOf([5], { filter }, { includesLeased: true, skipsUnwritable: true, except: overwrites }),
  ).toBe(
    "raftdeck keys revert --cluster prod --escapes --prefix /a/ --deleted --include-leased --skip-forbidden --overwrite '/\\xff' 5",
  );
});

it('is absent for a single key of a revision, and for too many revisions', () => {
  const key = utf8Encode('/a');
  expect(commandOf([5], { keys: [key] })).toBeUndefined();
  expect(commandOf([5], { filter: { ...FILTER, prefix: key, isKey: true } })).toBeUndefined();
  expect(commandOf(Array.from({ length: 1_001 }, (_, i) => 4_000 - 2 * i))).toBeUndefined();
});
