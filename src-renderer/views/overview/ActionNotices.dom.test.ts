import { expect, test } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import { renderInApp, settled } from '#testing/app.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import ActionNotices from './ActionNotices.svelte';
import { NodeActions } from './node-actions.svelte.ts';

function mounted() {
  const fake = new FakeClient();
  const actions = new NodeActions(fake.client, 'c1');
  const failAll = () => {
    const error = { code: 'DataDir', message: 'the disk is full', outcome: 'notApplied' } as const;
    for (const call of fake.calls) call.reject(ContractCallError.from(error));
    return settled();
  };
  const props = { cluster: summary(), overview: null, actions };
  return { actions, failAll, ...renderInApp(ActionNotices, props) };
}

const ACTIONS: [string, (actions: NodeActions) => Promise<void>][] = [
  ['Restarting the node (n1)', (actions) => actions.run('restart', 'n1')],
  ['Stopping the cluster', (actions) => actions.power(false)],
];

test.each(ACTIONS)('"%s" fails in the open view, without a toast', async (_, act) => {
  const { actions, app, failAll, view } = mounted();
  void act(actions);
  await failAll();
  expect(view.textContent).toContain('The disk is full.');
  expect(app.toasts.current).toBeNull();
});

test.each(ACTIONS)('"%s" fails in a toast after the view was left', async (name, act) => {
  const { actions, app, close, failAll } = mounted();
  void act(actions);
  close();
  await failAll();
  expect(app.toasts.current?.text).toContain(name);
});

test('of two nodes that fail together, one is displayed and the other is reported', async () => {
  const { actions, app, failAll, view } = mounted();
  void actions.run('start', 'n1');
  void actions.run('start', 'n2');
  await failAll();
  expect(view.textContent).toContain('The disk is full.');
  expect(app.toasts.current?.text).toContain('(n1)');
});
