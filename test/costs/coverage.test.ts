import { expect, it } from 'vitest';
import { CALLS } from '#contract/calls.ts';
import { allCommands } from '../support/command-tree.ts';
import { OTHER_COMMANDS, READING_COMMANDS } from './commands.ts';
import { DECLARED_COSTS, READS } from './reads.ts';

it('measures every read of the contract', () => {
  expect(new Set(READS.map(({ name }) => name))).toEqual(new Set(DECLARED_COSTS.keys()));
});

it('measures every command that reads a cluster', () => {
  const missing = allCommands()
    .filter(({ command }) => command.options.some(({ long }) => long === '--endpoints'))
    .map(({ line }) => line)
    .filter((name) => !OTHER_COMMANDS.test(name))
    .filter((name) => !READING_COMMANDS.some(({ line }) => line.startsWith(name)));
  expect(missing).toEqual([]);
});

/** Why a call may read the whole store without an estimate. */
const UNGUARDED = {
  'backups.run': 'The user starts it, and the size of the database is its estimate.',
  'diagnosis.run': 'It compares hashes only in a small database, or on request.',
  'diagnosis.upgrade': 'It downloads only small databases, or any on request.',
  'history.otherKeys': 'It reports an unknown count instead of an expensive replay or a long list.',
  'leases.choices': 'etcd lists the IDs of all leases in one response.',
  'storage.hashes': 'The user starts it, and each member hashes its store in one request.',
};

it('reads the whole store only in a stream, which has progress and can be closed, or after an estimate', () => {
  const unguarded = Object.entries(CALLS).flatMap(([name, { input }]) =>
    DECLARED_COSTS.get(name) === 'store' && !('ifExpensive' in input.shape) ? name : [],
  );
  expect(unguarded.sort()).toEqual(Object.keys(UNGUARDED));
});
