import { expect, onTestFinished, test, vi } from 'vitest';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { Check, Finding } from '#contract/diagnosis/findings.ts';
import type { MemberRow } from '#contract/members/members.ts';
import { diagnosisMessage } from '#messages/diagnosis.ts';
import { fakeApp, renderInApp, settled, until } from '#testing/app.ts';
import { FakeClient, node, overview, summary } from '#testing/fake-client.ts';
import { diagnosis, finding, planStep } from '#testing/findings.ts';
import Overview from './index.svelte';

test('offers to edit the connection of a remote cluster that is unreachable', async () => {
  const cluster = summary({ kind: 'remote', health: 'unreachable' });
  const editConnection = vi.fn();
  const props = { cluster, client: new FakeClient().client, overview: null, params: {} };
  const { click } = renderInApp(Overview, props, fakeApp({ cluster, editConnection }));
  await click('edit-connection');
  expect(editConnection.mock.calls).toEqual([[cluster.id]]);
});

test('a read-only cluster offers no change of its members, and no way to take a node offline', async () => {
  // happy-dom has no popovers.
  HTMLElement.prototype.showPopover = () => {};
  onTestFinished(() => void Reflect.deleteProperty(HTMLElement.prototype, 'showPopover'));
  const { view, find } = diverged('n1', { readOnly: true });
  const row = await find('node-n2');
  await settled();
  row.querySelector<HTMLElement>('[aria-haspopup=menu]')?.click();
  for (const id of ['member-add', 'menu-kill', 'menu-pause', 'menu-remove']) {
    expect((await find(id)).getAttribute('aria-disabled'), id).toBe('true');
  }
  expect(view.querySelector('[data-testid=step-removeMember-n1]')).toBeNull();
});

test('does not count a check with gaps as passed', async () => {
  const gaps = [{ member: 'n2', reason: diagnosisMessage('gap.silent') }];
  const checks: Check[] = [
    { id: 'no-quorum', result: 'passed', gaps: [] },
    { id: 'quota', result: 'passed', gaps },
  ];
  const state = overview([node('n1')], { diagnosis: diagnosis([], checks) });
  const props = {
    cluster: summary(),
    client: new FakeClient().client,
    overview: state,
    params: {},
  };
  const { find } = renderInApp(Overview, props);
  expect((await find('checks-toggle')).textContent).toContain('1 passed, 1 passed in part');
});

/** Shows a cluster in which the data of n1 differs. Its plan removes `target`. */
function diverged(target: string, change: Partial<ClusterSummary> = {}) {
  const facts: Finding['facts'] = {
    kind: 'divergence',
    source: 'comparison',
    alarmMemberIds: [],
    suspects: ['n1'],
    hasMajority: true,
  };
  const steps = [
    planStep('save-snapshots', { command: { args: ['backup', '--to', 'a b'], access: 'read' } }),
    planStep('remove-member', {
      interrupts: 'member',
      command: { args: ['members', 'remove', target], access: 'write' },
    }),
  ];
  const nodes = ['n1', 'n2', 'n3'].map((name) => node(name, { memberId: `${name}-id` }));
  const cluster = summary({ health: 'degraded', guarded: true, ...change });
  const found = { ...diagnosis([finding('diverged', 'n1', { facts })]), steps };
  const state = overview(nodes, { cluster, diagnosis: found });
  const members = nodes.map(
    ({ name, memberId: id }) =>
      ({
        id,
        name,
        node: name,
        isWorking: true,
        cutFrom: [],
        peerUrls: [],
        clientUrls: [''],
      }) as unknown as MemberRow,
  );
  const fake = new FakeClient();
  const table = { members, leaderId: null, token: null, unsettled: [], waiting: null };
  fake.answer('members.list', () => table);
  fake.answer('diagnosis.run', () => state);
  const props = { cluster, client: fake.client, overview: state, params: {} };
  return { fake, cluster, ...renderInApp(Overview, props, fakeApp({ cluster })) };
}

test('shows the plan with its commands and warnings, and marks the member that differs', async () => {
  const { view, find, cluster } = diverged('n1');
  expect((await find('step-command')).textContent).toContain(
    `raftdeck backup --to 'a b' --cluster ${cluster.id}`,
  );
  expect((await find('step-warning')).textContent).toContain('requests to it fail');
  expect((await find('node-n1')).textContent).toContain('Data differs');
  expect((await find('node-n2')).textContent).toContain('In sync');
  expect(view.querySelectorAll('[data-testid=ring-differs]')).toHaveLength(1);
});

test('removes the member that differs without further consent', async () => {
  const { fake, click } = diverged('n1');
  await click('step-removeMember-n1');
  await click('member-submit');
  expect(fake.lastCall('members.remove').input).toMatchObject({ id: 'n1-id', insist: false });
});

test('removes a sound member only after the user accepts the risk to the data', async () => {
  const { fake, view, find, click } = diverged('n2');
  await click('step-removeMember-n2');
  expect((await find('member-data-risk')).textContent).toContain('It is n1 whose data differs');
  await until(() => view.querySelector('[data-testid=quorum-effect]'));
  expect((await find('member-submit')).matches('[disabled], [aria-disabled=true]')).toBe(true);
  await click('member-insist-data');
  await click('member-submit');
  expect(fake.lastCall('members.remove').input).toMatchObject({ id: 'n2-id', insist: true });
});

test('shows the start command after a member was added to a remote cluster', async () => {
  const cluster = summary({ kind: 'remote' });
  const state = overview([node('n1', { memberId: 'a1' })], { cluster });
  const member = (id: string, name: string, url: string) =>
    ({
      id,
      name,
      isWorking: true,
      cutFrom: [],
      peerUrls: [url],
      clientUrls: [],
    }) as unknown as MemberRow;
  let members = [member('a1', 'n1', 'http://a:2380')];
  const fake = new FakeClient();
  const table = () => ({ members, leaderId: null, token: null, unsettled: [], waiting: null });
  fake.answer('members.list', table);
  fake.answer('diagnosis.run', () => state);
  fake.answer('members.add', () => {
    members = [...members, member('b2', '', 'http://b:2380')];
    return { id: 'b2', name: null };
  });
  const props = { cluster, client: fake.client, overview: state, params: {} };
  const { view, find, click } = renderInApp(Overview, props, fakeApp({ cluster }));
  await click('member-add');
  const urls = (await find('member-urls')) as HTMLInputElement;
  urls.value = 'http://b:2380';
  urls.dispatchEvent(new Event('input', { bubbles: true }));
  await until(() => view.querySelector('[data-testid=quorum-effect]'));
  await click('member-submit');
  expect((await find('member-start-line')).textContent).toContain(
    '--initial-cluster=n1=http://a:2380,member2=http://b:2380 --initial-cluster-state=existing',
  );
  await click('member-start-close');
  expect(view.querySelector('[data-testid=member-start-dialog]')).toBeNull();
});
