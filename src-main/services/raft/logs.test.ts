import { expect, test } from 'vitest';
import { logsOf, type ReportedLog } from './logs.ts';

/** `terms` has one digit for each entry from index 1 on, or a dot for a compacted entry. */
function reported(node: string, terms: string, commit: number): ReportedLog {
  const starts = [...terms].flatMap((term, i) =>
    term === '.' || term === terms[i - 1] ? [] : { index: i + 1, term: Number(term) },
  );
  return {
    node,
    tail: { terms: starts, lastIndex: terms.length, commit, entries: [] },
    staleSinceMs: null,
  };
}

test.each([
  ['is a prefix of the leader’s', '1122', '112233', null],
  ['was read later than the leader’s', '1122333', '11223', null],
  ['is from a later term', '1144', '1133', null],
  ['has entries that the leader has replaced', '112222', '11223', 5],
  ['has a term that the leader lacks', '1112', '11113', 4],
  ['ends where the leader’s is compacted', '1122', '.....33', null],
  ['reaches into the part that the leader has kept', '112222', '.....33', 6],
])('finds the first conflict of a log that %s', (_, own, leaders, conflictIndex) => {
  const { nodes } = logsOf([reported('n1', own, 2), reported('n2', leaders, 2)], 'n2');
  expect(nodes).toMatchObject([{ conflictIndex }, { conflictIndex: null }]);
});

test('reports no conflict without a leader that responds', () => {
  const logs = [reported('n1', '122', 1), { ...reported('n2', '133', 1), staleSinceMs: 5 }];
  for (const leader of [null, 'n2'])
    expect(logsOf(logs, leader).nodes[0]?.conflictIndex).toBeNull();
});
