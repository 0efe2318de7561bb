import { describe, expect, test } from 'vitest';
import type { LogEntryView, NodeLogView, RaftView } from '#contract/raft/raft.ts';
import { utf8Encode } from '#lib/bytes.ts';
import { fill } from '#lib/i18n/catalogue.ts';
import { actionText, holdersText, selectionOf } from './entry-text.ts';
import { gridOf, moved } from './log-grid.ts';
import { logMessages } from './log-messages.ts';

const w = ((key: keyof typeof logMessages.en, params?: Record<string, string | number>) =>
  fill(logMessages.en[key], params)) as Parameters<typeof actionText>[1];

function log(node: string, lastIndex: number, changes: Partial<NodeLogView> = {}): NodeLogView {
  const terms = [{ index: 2, term: 5 }];
  return {
    node,
    terms,
    lastIndex,
    commit: lastIndex,
    conflictIndex: null,
    staleSinceMs: null,
    ...changes,
  };
}

/** n1 leads, and n2 follows it. n3 does not. */
function view(nodes: NodeLogView[], entries: LogEntryView[] = []): RaftView {
  const followers = [{ name: 'n2', recentActive: true }];
  const members = [{ name: 'n1', followers }, { name: 'n2' }, { name: 'n3' }];
  return { leader: 'n1', members, logs: { nodes, entries } } as RaftView;
}

const terms = [
  { index: 2, term: 5 },
  { index: 18, term: 6 },
];
const [n1, n2] = [log('n1', 20, { terms }), log('n2', 20, { terms, commit: 19 })];
const put: LogEntryView = {
  index: 18,
  term: 5,
  action: 'put',
  key: utf8Encode('/a'),
  isKeyCut: false,
};
const split = view([n1, n2, log('n3', 19, { commit: 17, conflictIndex: 18 })], [put]);

describe('the grid', () => {
  test('shows the newest entries with the state that each node knows', () => {
    const { indexes, rows } = gridOf(split, 4);
    expect(indexes).toEqual([17, 18, 19, 20]);
    expect(rows.map(({ cells }) => cells.map(({ term, state }) => `${term} ${state}`))).toEqual([
      ['5 committed', '6 committed', '6 committed', '6 committed'],
      ['5 committed', '6 committed', '6 committed', '6 uncommitted'],
      ['5 committed', '5 conflicting', '5 conflicting'],
    ]);
  });

  test('shows the last entry and the gap of a node that is far behind', () => {
    const { rows } = gridOf(view([log('n1', 5_000), log('n2', 4_935), log('n3', 4_980)]), 10);
    expect(rows.map(({ gap, cells }) => [gap, cells[0]?.index])).toEqual([
      [null, 4_991],
      [65, 4_935],
      [20, 4_980],
    ]);
  });

  test('ends a follower’s row with the leader’s, unless its entries are from another term', () => {
    const later = log('n2', 25, { terms });
    const { rows } = gridOf(view([n1, later, log('n3', 22, { commit: 17, conflictIndex: 18 })]), 6);
    expect(rows.map(({ cells }) => cells.at(-1)?.index)).toEqual([20, 20, 22]);
  });

  test('keeps a follower visible that was read a moment earlier', () => {
    const { rows } = gridOf(view([log('n1', 5_000), log('n2', 4_936)]), 10);
    expect(rows).toMatchObject([
      { hasMore: true, cells: { length: 10 } },
      { gap: null, cells: { length: 5 } },
      { log: null },
    ]);
  });

  test.each([
    [null, 'ArrowLeft', 'n1 20'],
    ['n2 20', 'ArrowDown', 'n3 19'],
    ['n3 19', 'ArrowDown', 'n3 19'],
    ['n1 17', 'ArrowLeft', 'n1 17'],
    ['n1 17', 'ArrowRight', 'n1 18'],
    ['n2 19', 'Home', 'n2 17'],
    ['n2 3', 'End', 'n2 20'],
    ['n2 19', 'a', null],
  ])('moves from %s with %s to %s', (from, key, to) => {
    const position = (text: string | null) =>
      text === null ? null : { node: text.slice(0, 2), index: Number(text.slice(3)) };
    expect(moved(gridOf(split, 4), position(from), key)).toEqual(position(to));
  });
});

describe('a selected entry', () => {
  const select = (node: string, index: number) => selectionOf(split.logs as never, { node, index });
  const holders = (now: RaftView, node: string, index: number) =>
    holdersText(now, select(node, index), w, (names) => names.join('+')).join(' ');

  test('is described only by an entry of the same term, and without a hidden key', () => {
    const lost = select('n3', 18);
    expect(actionText(lost, w)).toEqual(['puts ', '.']);
    expect(actionText({ ...lost, entry: { ...put, key: null } }, w)[0]).toContain('only root');
    expect(actionText(select('n1', 18), w)[0]).toContain('is from term 6');
  });

  test('names the nodes that have it, and its fate', () => {
    expect(holders(split, 'n3', 18)).toMatch(
      /Only the log of n3.*conflicts with the log of the leader, n1/,
    );
    expect(holders(split, 'n2', 20)).toMatch(/logs of n1\+n2.*committed, but n2 does not know/);
    const healed = view([n1, n2, log('n3', 20, { terms })]);
    expect(holders(healed, 'n3', 18)).toBe('It has been replaced by an entry of term 6.');
  });
});
