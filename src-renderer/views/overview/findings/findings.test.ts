import { describe, expect, it } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import type { Finding, NextStep } from '#contract/diagnosis/findings.ts';
import type { MemberTable } from '#contract/members/members.ts';
import { I18n } from '#lib/i18n/i18n.svelte.ts';
import { diagnosisMessage } from '#messages/diagnosis.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import { evidence, finding, phrase } from '#testing/findings.ts';
import { MembersModel } from '../members/members-model.svelte.ts';
import { NodeActions } from '../node-actions.svelte.ts';
import { outcomeOf } from './check-outcome.ts';
import { CheckRun } from './check-run.svelte.ts';
import { evidenceOf, groupFindings } from './groups.ts';
import { type StepContext, stepsOf } from './next-steps.ts';

describe('grouping', () => {
  it('shows the texts of one problem once, and each distinct measurement with its members', () => {
    const groups = groupFindings([
      finding('member-down', 'n1'),
      finding('slow-disk', 'n2'),
      finding('member-down', 'n3', { evidence: evidence(diagnosisMessage('evidence.paused')) }),
      finding('member-down', 'n4'),
    ]);
    expect(groups).toMatchObject([
      {
        id: 'member-down',
        members: ['n1', 'n3', 'n4'],
        consequences: { length: 1 },
        advice: { length: 1 },
      },
      { id: 'slow-disk', members: ['n2'] },
    ]);
    expect(groups.flatMap(evidenceOf).map(({ members }) => members)).toEqual([
      ['n1', 'n4'],
      ['n3'],
      ['n2'],
    ]);
  });

  it('does not give a nearly full member the title of a full one', () => {
    const full = finding('quota', 'n1', { title: phrase(diagnosisMessage('title.full')) });
    expect(groupFindings([full, finding('quota', 'n2')]).map(({ members }) => members)).toEqual([
      ['n1'],
      ['n2'],
    ]);
  });

  it('groups the symptoms of all members below their cause', () => {
    const slow = (name: string): Finding =>
      finding('slow-disk', name, { symptoms: [finding('slow-peer', name)] });
    expect(groupFindings([slow('n1'), slow('n2')])).toMatchObject([
      { symptoms: [{ id: 'slow-peer', members: ['n1', 'n2'] }] },
    ]);
  });
});

it('does not show a check with gaps as fully passed', () => {
  const gaps = [{ member: 'n2', reason: phrase(diagnosisMessage('gap.unroutable')) }];
  expect(outcomeOf({ id: 'quota', result: 'passed', gaps })).toBe('partial');
  expect(outcomeOf({ id: 'quota', result: 'failed', gaps })).toBe('failed');
});

describe('next steps', () => {
  function setup(): { fake: FakeClient; context: StepContext } {
    const fake = new FakeClient();
    const context = {
      app: { i18n: new I18n('en'), navigate: () => {} },
      cluster: summary({ endpoints: ['https://a:2379'], user: 'mia' }),
      actions: new NodeActions(fake.client, 'c1'),
      checkRun: new CheckRun(fake.client, 'c1'),
      members: new MembersModel(fake.client, 'c1'),
      canChangeMembers: true,
    };
    return { fake, context };
  }
  const needing = (member: string, step: Partial<NextStep>): Finding => {
    const base = finding('member-down', member);
    return { ...base, nextStep: { ...base.nextStep, ...step } };
  };

  it('offer a button per member, but a shared action once', () => {
    const findings = (['start', 'openStorage'] as const).flatMap((action) =>
      ['n1', 'n2'].map((name) => needing(name, { action, command: ['true'] })),
    );
    const { buttons, commands } = stepsOf(findings, setup().context);
    expect(buttons.map(({ label }) => label)).toEqual(['Start n1', 'Start n2', 'Open Storage']);
    expect(commands).toEqual([]);
  });

  it('add the connection flags to etcdctl only', () => {
    const findings = [
      ['etcdctl', 'alarm', 'list'],
      ['vmstat', '1'],
      ['vmstat', '1'],
    ].map((command) => needing('n1', { command }));
    expect(stepsOf(findings, setup().context).commands.map((command) => command('bash'))).toEqual([
      'etcdctl --endpoints=https://a:2379 --user=mia alarm list',
      'vmstat 1',
    ]);
  });

  it('remove an unnamed member by its ID, or give the command if the user may not', () => {
    const { context } = setup();
    context.members.table = { members: [{ id: 'ab12', name: '' }] } as MemberTable;
    const findings = [needing('ab12', { action: 'removeMember', command: ['etcdctl'] })];
    stepsOf(findings, context).buttons[0]?.run();
    expect(context.members.proposal).toMatchObject({ kind: 'remove', member: { id: 'ab12' } });
    const restricted = stepsOf(findings, { ...context, canChangeMembers: false });
    expect([restricted.buttons.length, restricted.commands.length]).toEqual([0, 1]);
  });

  it('compare hashes on request, and report a run that fails', async () => {
    const { fake, context } = setup();
    stepsOf([needing('n1', { action: 'compareData' })], context).buttons[0]?.run();
    expect(fake.lastCall('diagnosis.run').input).toMatchObject({ depth: 'full', hash: true });
    fake.lastCall('diagnosis.run').reject(new ContractCallError('Unavailable', 'no response'));
    await expect.poll(() => context.checkRun.call.errorText).toBe('No response.');
    expect(context.checkRun).toMatchObject({ running: null, finishedAtMs: null });
  });
});
