import { expect, it } from 'vitest';
import type { MemberRow, MemberTable } from '#contract/members/members.ts';
import type { NodeView } from '#contract/overview/overview.ts';
import { I18n } from '#lib/i18n/i18n.svelte.ts';
import { downNode, FakeClient, node, summary } from '#testing/fake-client.ts';
import { memberMenu } from './member-menu.ts';
import { MembersModel } from './members-model.svelte.ts';

/** Returns the leadership transfers in the menu of a leader that has these other members. */
function leaderMenu(others: NodeView[], refusal: string | null = null) {
  const rowOf = (one: NodeView) => ({
    node: one,
    member: { id: one.name, isLearner: one.role === 'learner' } as MemberRow,
  });
  const leader = rowOf(node('a', { role: 'leader' }));
  const rows = [leader, ...others.map(rowOf)];
  const model = new MembersModel(new FakeClient().client, 'dev');
  model.table = { members: rows.map(({ member }) => member) } as MemberTable;
  const items = memberMenu(leader, { cluster: summary(), model, rows, refusal }, new I18n());
  return { model, items: items.filter(({ id }) => id.startsWith('move')) };
}

const follower = (name: string, change: Partial<NodeView> = {}) =>
  node(name, { role: 'follower', ...change });

it('offers the leadership to each working voter, and proposes the chosen one', () => {
  const unfit = [
    downNode('d'),
    node('e', { role: 'learner' }),
    follower('f', { isWorking: false }),
  ];
  const { model, items } = leaderMenu([follower('b'), follower('c'), ...unfit]);
  expect(items.map(({ label }) => label)).toEqual([
    'Hand over leadership to b…',
    'Hand over leadership to c…',
  ]);
  items[1]?.run();
  expect(model.proposal).toMatchObject({ kind: 'move', member: { id: 'c' } });
});

it('explains why the leadership cannot be handed over, unless the leader is the only member', () => {
  expect(leaderMenu([downNode('b')]).items).toMatchObject([
    { refusal: 'No other voter is working.' },
  ]);
  expect(leaderMenu([follower('b')], 'Read-only').items).toMatchObject([{ refusal: 'Read-only' }]);
  expect(leaderMenu([]).items).toEqual([]);
});
