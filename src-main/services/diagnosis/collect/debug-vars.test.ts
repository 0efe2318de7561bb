import { expect, it } from 'vitest';
import { parseDebugVars } from './debug-vars.ts';

it.each([
  [['--auto-compaction-retention=1h'], true],
  [['-auto-compaction-retention', '1000'], true],
  [['--auto-compaction-retention=0', '--name=a'], false],
  [['--auto-compaction-retention', '0s'], false],
  [['--auto-compaction-mode=periodic'], false],
])('finds automatic compaction in %j: %s', (flags, expected) => {
  const text = JSON.stringify({ cmdline: ['etcd', ...flags] });
  expect(parseDebugVars(text)).toEqual({ hasAutoCompaction: expected, replication: null });
});

it("reads the followers' progress only from a leader", () => {
  const of = (progress: object) =>
    parseDebugVars(JSON.stringify({ 'raft.status': { commit: 9, progress } })).replication;
  expect(of({ a: { match: 9 }, b: { match: 4 } })).toEqual({
    commitIndex: 9,
    matchIndexes: { a: 9, b: 4 },
  });
  expect(of({})).toBeNull();
});
