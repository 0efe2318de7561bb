import { describe, expect, it } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import type { MemberRow, MemberTable } from '#contract/members/members.ts';
import type { NodeView } from '#contract/overview/overview.ts';
import { I18n } from '#lib/i18n/i18n.svelte.ts';
import { downNode, FakeClient, node, overview } from '#testing/fake-client.ts';
import { overviewMessages } from '../messages.ts';
import { isBad, stateText, syncText } from '../node-state.ts';
import { MembersModel } from './members-model.svelte.ts';
import { rowsOf } from './rows.ts';

function table(...members: Partial<MemberRow>[]): MemberTable {
  return { members: members.map((one) => ({ node: null, peerUrls: [], ...one })) } as MemberTable;
}

it('joins members by ID or local node, and lists those that the overview lacks', () => {
  const nodes = [node('a', { memberId: '1' }), node('b')];
  const list = table(
    { id: '2', node: 'b' },
    { id: '1' },
    { id: '3', name: '' },
    { id: '4', node: 'gone' },
  );
  expect(rowsOf(nodes, list).map(({ node, member }) => [node.name, member?.id])).toEqual([
    ['a', '1'],
    ['b', '2'],
    ['3', '3'],
  ]);
});

it('does not show a member that responds without making progress as online', () => {
  const i18n = new I18n('en');
  for (const stalled of [
    node('a', { isWorking: false }),
    node('a', { isWorking: false, process: null }),
  ]) {
    expect(stateText(stalled, i18n.messages(overviewMessages), { nowMs: 0, i18n })).toBe(
      'No progress',
    );
    expect(isBad(stalled)).toBe(true);
  }
});

it.each<[string, NodeView]>([
  ['In sync', node('a')],
  ['100 entries behind', node('a', { appliedIndex: 0 })],
  ['Online', node('a', { isWorking: null })],
  ['Online', node('a', { role: 'serving' })],
  ['No progress', node('a', { isWorking: false })],
  ['Access denied', node('a', { reach: 'refuses', process: null })],
  ['Status unknown', node('a', { role: 'unknown', reach: 'unseen', process: null })],
  ['Paused', downNode('a', 'paused')],
])('shows a member as in sync only with evidence: %s', (text, member) => {
  const i18n = new I18n('en');
  const w = i18n.messages(overviewMessages);
  expect(syncText(member, overview([member, node('b')]), w, { nowMs: 0, i18n })).toBe(text);
});

describe('a proposed change', () => {
  it('is verified by a probe, and then by a list that an older response cannot replace', async () => {
    const fake = new FakeClient();
    const model = new MembersModel(fake.client, 'c1');
    const early = model.read();
    const proposed = model.propose('add', null);
    expect(fake.lastCall('diagnosis.run').input).toMatchObject({ depth: 'progress' });
    fake.lastCall('diagnosis.run').resolve(overview([]));
    await expect.poll(() => fake.calls.length).toBe(3);
    expect(model.verification).toBe('running');
    fake.calls[2]?.resolve(table({ id: 'new' }));
    await proposed;
    fake.calls[0]?.resolve(table({ id: 'old' }));
    await early;
    expect([model.verification, model.table?.members[0]?.id]).toEqual(['done', 'new']);
  });

  it('is not verified by the probe of an earlier dialog, and reports its own failure', async () => {
    const fake = new FakeClient();
    fake.answer('members.list', () => table());
    const model = new MembersModel(fake.client, 'c1');
    const [first, second] = [model.propose('add', null), model.propose('add', null)];
    fake.calls[0]?.resolve(overview([]));
    await first;
    expect(model.verification).toBe('running');
    fake.calls[1]?.reject(new ContractCallError('Unavailable', 'no response'));
    await second;
    expect(model.verification).toEqual({ error: 'No response.' });
  });
});
