import { expect, it } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { I18n } from '#lib/i18n/i18n.svelte.ts';
import { downNode, FakeClient, node, overview, summary } from '#testing/fake-client.ts';
import { overviewMessages } from './messages.ts';
import { NodeActions, startFailureOf } from './node-actions.svelte.ts';
import { nodeActions } from './node-menu.ts';
import { outageOf, outageWarning } from './outage.ts';

const i18n = new I18n('en');
const leader = node('n1', { role: 'leader' });
const healthy = overview([leader, node('n2'), node('n3')]);
const stalled = overview([leader, node('n2'), node('n3', { isWorking: false })]);

/** `fresh` is the result of a new probe. */
function setup(fresh?: ClusterOverview): {
  fake: FakeClient;
  actions: NodeActions;
  calls: () => string[];
} {
  const fake = new FakeClient();
  if (fresh !== undefined) fake.answer('diagnosis.run', () => fresh);
  return {
    fake,
    actions: new NodeActions(fake.client, 'c1'),
    calls: () => fake.calls.map(({ name }) => name),
  };
}

it('reports why a cluster did not start with the app, while it is stopped', () => {
  const startFailure = { code: 'PortInUse', message: 'port 1 of node n1 is in use' } as const;
  const failure = { action: 'start', text: 'Port 1 of node n1 is in use.', isPortTaken: true };
  expect(startFailureOf(summary({ health: 'stopped', startFailure }))).toEqual(failure);
  expect(startFailureOf(summary({ health: 'healthy', startFailure }))).toBeNull();
  expect(startFailureOf(summary({ health: 'stopped' }))).toBeNull();
});

it('kills a node without confirmation after a new probe shows that the quorum survives', async () => {
  const { fake, actions, calls } = setup();
  const done = actions.request('kill', 'n1');
  expect(fake.lastCall('diagnosis.run').input).toEqual({ clusterId: 'c1', depth: 'progress' });
  expect(calls()).toEqual(['diagnosis.run']);
  fake.lastCall('diagnosis.run').resolve(healthy);
  await expect.poll(() => actions.running.get('n1')).toBe('kill');
  expect(fake.lastCall('nodes.kill').input).toEqual({ clusterId: 'c1', node: 'n1' });
  fake.lastCall('nodes.kill').resolve({});
  await done;
  expect([actions.pending, actions.running.size]).toEqual([null, 0]);
});

it('needs confirmation for a name that was typed in the palette', async () => {
  const { actions, calls } = setup(healthy);
  nodeActions(healthy, actions, i18n.messages(overviewMessages), false)
    .find(({ id }) => id === 'stop-n3')
    ?.run();
  await expect.poll(() => actions.pending).toMatchObject({ action: 'stop', node: 'n3' });
  expect(calls()).toEqual(['diagnosis.run']);
});

it('needs confirmation if another member responds but makes no progress', async () => {
  const { fake, actions, calls } = setup(stalled);
  await actions.request('stop', 'n2');
  expect(outageWarning(actions.outageOf(stalled, 'n2'), 'n2', i18n).join(' ')).toMatch(
    /^The cluster will lose quorum: 1 of 3 voters would work, but quorum needs 2\. n3 makes no progress\./,
  );
  actions.cancel();
  actions.confirm();
  expect(calls()).toEqual(['diagnosis.run']);
  await actions.request('stop', 'n2');
  actions.confirm();
  expect(fake.lastCall('nodes.stop').input).toMatchObject({ node: 'n2' });
});

it('needs confirmation if the progress of the other members is unknown', async () => {
  const unknown = overview([leader, node('n2'), node('n3', { isWorking: null })]);
  const { actions } = setup(unknown);
  await actions.request('restart', 'n2');
  expect(actions.pending).toMatchObject({ action: 'restart' });
  expect(actions.outageOf(unknown, 'n2')).toEqual({ kind: 'unverified', unverified: ['n3'] });
});

it('needs confirmation if the probe fails', async () => {
  const { fake, actions } = setup();
  const done = actions.request('pause', 'n2');
  fake.lastCall('diagnosis.run').reject(new ContractCallError('Unavailable', 'no response'));
  await done;
  expect(actions.pending).toMatchObject({ action: 'pause', evidence: { error: 'No response.' } });
});

it('does not count a node that is being stopped', async () => {
  const { actions, calls } = setup(healthy);
  void actions.request('stop', 'n1');
  await actions.request('stop', 'n2');
  expect(actions.pending).toMatchObject({ node: 'n2' });
  expect(calls().filter((name) => name === 'nodes.stop')).toHaveLength(1);
});

it('needs only one other node on a database', () => {
  const cluster = summary({ store: 'database' });
  const [n1, n2] = [node('n1', { role: 'serving' }), node('n2', { role: 'serving' })];
  expect(outageOf(overview([n1, n2], { cluster }), 'n1', []).kind).toBe('survives');
  expect(outageOf(overview([n1, downNode('n2')], { cluster }), 'n1', []).kind).toBe('lastNode');
});

it('needs confirmation to restart the only node, and no probe to start one', async () => {
  const { actions, calls } = setup(overview([leader]));
  await actions.request('restart', 'n1');
  expect(actions.pending).toMatchObject({ action: 'restart' });
  void actions.request('start', 'n2');
  expect(calls()).toEqual(['diagnosis.run', 'nodes.start']);
});

it('runs one action per node at a time, and reports its failure', async () => {
  const { fake, actions, calls } = setup(healthy);
  const done = actions.request('stop', 'n1');
  await actions.request('kill', 'n1');
  await expect.poll(calls).toEqual(['diagnosis.run', 'nodes.stop']);
  fake
    .lastCall('nodes.stop')
    .reject(
      new ContractCallError('FailedPrecondition', 'not running', null, { outcome: 'notApplied' }),
    );
  await done;
  expect(actions.failure).toMatchObject({ action: 'stop', text: 'Not running.' });
  expect(actions.running.size).toBe(0);
  void actions.request('start', 'n1');
  expect(actions.failure).toBeNull();
});

it('needs confirmation to stop the cluster', async () => {
  const { fake, actions } = setup();
  actions.requestStopCluster();
  expect(fake.calls).toEqual([]);
  actions.confirm();
  expect(actions.clusterBusy).toBe('stop');
  fake.lastCall('clusters.stop').resolve({});
  await expect.poll(() => actions.clusterBusy).toBeNull();
});
