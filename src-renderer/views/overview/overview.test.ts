import { describe, expect, it } from 'vitest';
import type { ClusterHealth, ClusterSummary } from '../../../src-main/contract/clusters/summary.ts';
import type {
  ClusterEvent,
  ClusterOverview,
  NodeView,
} from '../../../src-main/contract/overview/overview.ts';
import { ContractCallError } from '../../api/client.ts';
import { I18n } from '../../lib/i18n/i18n.svelte.ts';
import { downNode, FakeClient, node, overview, summary } from '../../testing/fake-client.ts';
import { Activity } from './activity.svelte.ts';
import { availabilityOf, MAX_SPAN_MS, MIN_SPAN_MS } from './availability.ts';
import { overviewMessages } from './messages.ts';
import { NodeActions, startFailureOf, votersWithout } from './node-actions.svelte.ts';
import { nodeActions } from './node-menu.ts';
import { eventText, isLagging, LAG_ENTRIES, shortAddress } from './overview-model.ts';
import { diagnosis, operationStatuses, recoverySteps, startOrder } from './quorum-help.ts';
import { sentenceOf } from './sentence.ts';

const w = new I18n('en').messages(overviewMessages);
const leader = node('n1', { role: 'leader' });

function sentence(
  health: ClusterHealth,
  o = overview([leader, node('n2'), node('n3')]),
  alarms: string[] = [],
) {
  return say(summary({ health, alarms }), o);
}

function say(cluster: ClusterSummary, o: ClusterOverview): string {
  const { lead, rest } = sentenceOf({ cluster, overview: o, w, nowMs: 42_000, language: 'en' });
  return `${lead} ${rest}`;
}

describe('the health sentence', () => {
  it('reports the leader and the failure tolerance', () => {
    expect(sentence('healthy')).toBe(
      'Healthy. n1 has been leader for 42 s, term 7. The cluster can tolerate 1 node failure.',
    );
    expect(sentence('degraded', overview([leader, node('n2'), downNode('n3')]))).toBe(
      'Degraded: 2 of 3 nodes online. n1 has been leader for 42 s, term 7. One more node failure will take the cluster down.',
    );
    expect(sentence('healthy', overview([leader]))).toContain('This is the only node');
    const five = [leader, ...['n2', 'n3', 'n4', 'n5'].map((name) => node(name))];
    expect(sentence('healthy', overview(five))).toContain('can tolerate 2 node failures');
  });

  it('omits the tenure if the election was not observed', () => {
    const o = overview([leader, node('n2'), node('n3')], { isLeaderSinceExact: false });
    expect(sentence('healthy', o)).toMatch(
      /^Healthy\. n1 is leader, term 7\. The cluster can tolerate/,
    );
  });

  it('describes the database instead of a leader for nodes on SQL', () => {
    const serving = (name: string) => node(name, { role: 'serving', process: null });
    const shared = { kind: 'remote', store: 'database' } as const;
    const tell = (
      health: ClusterHealth,
      nodes: NodeView[],
      change: Partial<ClusterOverview> = {},
    ) => say(summary({ ...shared, health }), overview(nodes, change));
    const [n1, n2] = [serving('n1'), serving('n2')];
    expect(tell('healthy', [n1, n2])).toBe(
      'Healthy. The database is online. Each node serves requests independently.',
    );
    const gone = { ...downNode('n2'), process: null };
    expect(tell('degraded', [n1, gone])).toBe(
      'n2 is unreachable. Clients of other nodes are not affected.',
    );
    expect(tell('degraded', [n1, { ...n2, role: 'waiting' }])).toMatch(
      /^n2 cannot reach the database/,
    );
    const waiting = [n1, n2].map((one) => ({ ...one, role: 'waiting' as const }));
    expect(tell('noDatabase', waiting, { noLeaderSinceMs: 2_000 })).toMatch(
      /^The database is not responding\. No response since [\d:]+ \(40 s\)\. 2 of 2 nodes are online and waiting for it\.$/,
    );
  });

  it('reports the missing nodes and the outage time without quorum', () => {
    const lost = overview([node('n1', { role: 'candidate' }), downNode('n2'), downNode('n3')], {
      noLeaderSinceMs: 2_000,
    });
    expect(sentence('noQuorum', lost)).toMatch(
      /^No quorum: writes fail\. 1 of 3 nodes is online, but quorum needs 2\. No leader since [\d:]+ \(40 s\)\.$/,
    );
    const split = overview([node('n1'), node('n2'), node('n3')], { noLeaderSinceMs: 2_000 });
    expect(sentence('noQuorum', split)).toContain(
      '3 of 3 nodes are online, but no leader has been elected',
    );
  });

  it('reports an election, an alarm and a stopped cluster', () => {
    const o = overview([node('n2', { role: 'candidate' }), node('n3'), downNode('n1')], {
      noLeaderSinceMs: 41_000,
    });
    expect(sentence('degraded', o)).toContain('Electing a leader. No leader since');
    expect(sentence('degraded', undefined, ['NOSPACE'])).toContain(
      'Database full: writes are rejected. n1',
    );
    expect(sentence('stopped')).toBe('Stopped. No nodes are running. Their data is preserved.');
    expect(sentence('unreachable', overview([]))).toContain('No endpoint is responding');
  });

  it('counts only online voters towards the failure tolerance', () => {
    const none = 'One more node failure will take the cluster down';
    const learner = node('n3', { role: 'learner' });
    expect(sentence('healthy', overview([leader, node('n2'), learner]))).toContain(none);
    const cutOff = node('n3', { role: 'candidate' });
    expect(sentence('healthy', overview([leader, node('n2'), cutOff]))).toContain(none);
    const added = ['n2', 'n3', 'n4'].map((name) => node(name));
    expect(sentence('healthy', overview([leader, ...added]))).toContain(
      'can tolerate 1 node failure',
    );
  });
});

describe('the sentence of a remote cluster', () => {
  const far = (name: string, change: Partial<NodeView> = {}) =>
    node(name, { process: null, ...change });
  const unseen = (name: string) => far(name, { role: 'unknown', reach: 'unseen', clientUrl: '' });
  const remote = (health: ClusterHealth) => summary({ kind: 'remote', health });

  it('reports the reachable members and claims no tolerance', () => {
    const o = overview([unseen('m1'), far('m2'), unseen('m3')], { leader: 'm1' });
    expect(say(remote('healthy'), o)).toBe(
      'Healthy. m1 has been leader for 42 s, term 7. Members reachable from this computer: 1 of 3.',
    );
  });

  it('is healthy for a user who may not see the member status', () => {
    const o = overview([far('m1', { role: 'unknown', reach: 'refuses' })], { leader: null });
    expect(say(remote('healthy'), o)).toBe(
      'Healthy. Reads succeed. This user has no permission to see the leader.',
    );
  });

  it('reports denied access with its reason', () => {
    const refused = {
      role: 'unknown',
      reach: 'refuses',
      error: 'the cluster refused this',
    } as const;
    const o = overview([far('m1', refused)], { leader: null });
    expect(say(remote('unreachable'), o)).toBe('Access denied. The cluster refused this.');
    for (const cluster of [remote('unreachable'), summary({ health: 'unreachable' })]) {
      expect(recoverySteps(cluster, o, w)[0]?.title).toContain('Log in with valid credentials');
    }
  });

  it.each([
    ['locked', 'The private key for this connection is locked.', 'Unlock passwords and keys'],
    ['lost', 'The private key for this connection was not saved.', 'Paste the private key again'],
  ] as const)(
    'does not blame the network for a private key that is %s',
    (missingKey, why, title) => {
      const cluster = { ...remote('unreachable'), missingKey };
      const o = overview([far('m1', { role: 'down', reach: 'silent' })], { leader: null });
      expect(say(cluster, o)).toBe(`Cluster unreachable. ${why}`);
      expect(recoverySteps(cluster, o, w).map((step) => step.title)).toEqual([title]);
    },
  );

  it('reports a lone learner, and ignores learners in the tolerance', () => {
    const learner = far('m4', { role: 'learner' });
    expect(say(remote('unreachable'), overview([learner], { leader: 'm1' }))).toMatch(
      /^Only a learner is reachable\./,
    );
    // A member that has not started yet is unreachable and has no vote.
    const voting = { voters: 3, quorum: 2, up: 3, unseen: 0, spare: 1 };
    const o = overview([far('m1', { role: 'leader' }), far('m2'), far('m3'), unseen('m4')], {
      voting,
    });
    expect(say(remote('healthy'), o)).toContain('can tolerate 1 node failure');
  });

  it('mentions a proxy that does not list members', () => {
    const cluster = { ...remote('healthy'), isMemberListKnown: false };
    const o = overview([far('8e9e', { role: 'leader' })]);
    expect(say(cluster, o)).toContain('Connected through a proxy');
  });

  it('reports timeouts as not responding, with the cause if it is known', () => {
    const cluster = { ...remote('noQuorum'), isLeaderUnknown: true };
    const silent = (isDefragmenting: boolean) =>
      overview([far('m1', { reach: 'silent', isDefragmenting })], { leader: null });
    expect(say(cluster, silent(false))).toBe(
      'Not responding. No member has reported losing the leader.',
    );
    expect(say(remote('unreachable'), silent(true))).toContain('Raftdeck is defragmenting m1');
  });

  it('neither claims lost quorum nor suggests destructive recovery', () => {
    const o = overview([unseen('m1'), far('m2', { role: 'candidate' }), unseen('m3')], {
      ...{ leader: null, noLeaderSinceMs: 2_000 },
    });
    expect(say(remote('noQuorum'), o)).toMatch(
      /^No leader\. No read has succeeded since [\d:]+ \(40 s\)\. Members reachable from this computer: 1 of 3/,
    );
    expect(say(remote('unreachable'), o)).toContain('The cluster itself may still be running.');
    for (const health of ['noQuorum', 'unreachable'] as const) {
      const steps = recoverySteps(remote(health), o, w).map(({ title, text }) => title + text);
      expect(steps.join()).not.toMatch(/force-new-cluster|snapshot|lost permanently/);
    }
  });

  it('shows a shared connection error once', () => {
    const error = 'there is no context "prod" in config';
    const o = overview([far('m1', { error }), far('m2', { error })]);
    const [first] = recoverySteps(remote('unreachable'), o, w);
    expect(first?.text.split('There is no context "prod" in config. ')).toHaveLength(2);
  });
});

it('suggests entering a database password that was not saved', () => {
  const ended = (lastExit: string | null) =>
    node('n1', {
      ...{ role: 'down', reach: 'silent' },
      process: {
        ...{ state: 'crashed', pid: null, restarts: 0, lastExit },
        ...{ startedAtMs: null, nextRestartAtMs: null },
      },
    });
  const cluster = summary({ health: 'unreachable', engine: 'database', store: 'database' });
  const [first] = recoverySteps(cluster, overview([ended('it wants a password')]), w);
  expect(first?.title).toBe('Enter the database password');
  const [other] = recoverySteps(cluster, overview([ended('it was killed')]), w);
  expect(other).toMatchObject({ title: 'Start n1', start: ['n1'], logs: true });
  expect(other?.text).not.toContain('leader');
});

describe('events', () => {
  const event = (kind: ClusterEvent['kind'], detail: ClusterEvent['detail']): ClusterEvent => ({
    id: 1,
    atMs: 0,
    node: 'n2',
    kind,
    text: 'from main',
    detail,
  });

  it('are worded here', () => {
    expect(eventText(event('leader', { term: 8, noLeaderMs: 391 }), w, 'en')).toBe(
      'Became leader in term 8, after 391 ms without a leader',
    );
    expect(eventText(event('leader', { term: 8, noLeaderMs: 61_000 }), w, 'en')).toContain(
      '1 min 1 s',
    );
    expect(eventText(event('leader', { term: 8, noLeaderMs: 391, unseen: 1 }), w, 'en')).toBe(
      'Was already leader, term 8',
    );
    expect(eventText(event('crashed', { exit: 'killed by SIGKILL' }), w, 'en')).toBe(
      'Crashed: killed by SIGKILL',
    );
    expect(eventText(event('compacted', { revision: 41_002 }), w, 'en')).toContain('41,002');
    expect(eventText(event('alarm', { type: 'NOSPACE' }), w, 'en')).toContain('disarmed');
    expect(eventText(event('later' as never, {}), w, 'en')).toBe('from main');
  });
});

it('marks a node that is clearly behind, not one that is read a moment earlier', () => {
  const at = (appliedIndex: number) => node('n2', { appliedIndex });
  const o = (n: ReturnType<typeof at>) => overview([node('n1', { commitIndex: 1_000 }), n]);
  expect(isLagging(at(1_000 - LAG_ENTRIES), o(at(1_000 - LAG_ENTRIES)))).toBe(true);
  expect(isLagging(at(1_001 - LAG_ENTRIES), o(at(1_001 - LAG_ENTRIES)))).toBe(false);
});

it('shortens addresses of this machine only', () => {
  expect(shortAddress('http://127.0.0.1:2379')).toBe(':2379');
  expect(shortAddress('https://10.0.0.1:2379')).toBe('10.0.0.1:2379');
});

describe('help without quorum', () => {
  const lost = overview([
    node('n1', { role: 'candidate' }),
    downNode('n2', 'crashed', 'exited with code 2: disk full'),
    downNode('n3'),
  ]);

  it('starts as many as are needed, those first that were stopped on purpose', () => {
    expect(startOrder(lost).map((n) => n.name)).toEqual(['n3', 'n2']);
    const steps = recoverySteps(summary(), lost, w);
    expect(steps.map((step) => step.start)).toEqual([['n3'], []]);
    expect(steps[1]?.title).toBe('Then bring back n2');
    const none = overview([downNode('n1'), downNode('n2'), downNode('n3')]);
    expect(recoverySteps(summary(), none, w)[0]?.start).toEqual(['n1', 'n2']);
  });

  it('resumes those that are paused', () => {
    const title = (...nodes: ReturnType<typeof node>[]) =>
      recoverySteps(summary(), overview([...nodes, downNode('n3', 'paused')]), w)[0]?.title;
    expect(title(node('n1'), downNode('n2', 'paused'))).toBe('Resume n2');
    expect(title(downNode('n1'), downNode('n2', 'paused'))).toBe('Resume n2 and start n1');
  });

  it('says why a node ended that has to be started', () => {
    const o = overview([
      node('n1'),
      downNode('n2', 'crashed', 'disk full'),
      downNode('n3', 'crashed', 'x'),
    ]);
    expect(recoverySteps(summary(), o, w)[0]?.text).toContain('disk full');
  });

  it('does not offer to start running or remote nodes', () => {
    const split = overview([node('n1'), node('n2'), node('n3')]);
    expect(recoverySteps(summary(), split, w)[0]).toMatchObject({ start: [], logs: true });
    const remote = overview([
      node('a', { process: null }),
      ...['b', 'c'].map((name) => node(name, { process: null, role: 'down' })),
    ]);
    const steps = recoverySteps(summary({ kind: 'remote' }), remote, w);
    expect(steps[0]?.title).toBe('Check each member on its host');
    expect(steps.every((step) => step.start.length === 0)).toBe(true);
  });

  it('promises reads only where a node is up', () => {
    expect(operationStatuses(lost, w)[0]).toMatchObject({
      works: true,
      text: 'from n1; may be stale',
    });
    const none = overview([downNode('n1')]);
    expect(operationStatuses(none, w).some((item) => item.works)).toBe(false);
  });

  it('can be told to others', () => {
    const text = diagnosis(summary({ health: 'noQuorum' }), lost, 'Diagnosis', 'No quorum.');
    expect(text).toContain('n2: down');
    expect(text).toContain('last exit: exited with code 2: disk full');
    expect(text).toContain('quorum 2 of 3');
  });
});

describe('NodeActions', () => {
  const healthy = overview([leader, node('n2'), node('n3')]);
  const setup = () => {
    const fake = new FakeClient();
    return { fake, actions: new NodeActions(fake.client, 'c1') };
  };

  it('says why a cluster did not start with the app, while it is stopped', () => {
    const startFailure = { code: 'PortInUse', message: 'port 1 of node n1 is in use' } as const;
    const told = { action: 'start', text: 'Port 1 of node n1 is in use.', isPortTaken: true };
    expect(startFailureOf(summary({ health: 'stopped', startFailure }))).toEqual(told);
    expect(startFailureOf(summary({ health: 'healthy', startFailure }))).toBeNull();
    expect(startFailureOf(summary({ health: 'stopped' }))).toBeNull();
  });

  it('runs what leaves a quorum at once', async () => {
    const { fake, actions } = setup();
    actions.request('kill', 'n1', healthy);
    expect(actions.pending).toBeNull();
    expect(actions.running.get('n1')).toBe('kill');
    expect(fake.lastCall('nodes.kill').input).toEqual({ clusterId: 'c1', node: 'n1' });
    fake.lastCall('nodes.kill').resolve({});
    await expect.poll(() => actions.running.size).toBe(0);
  });

  it('asks before a name that was typed is taken at its word', () => {
    const { fake, actions } = setup();
    nodeActions(healthy, actions, w)
      .find(({ id }) => id === 'stop-n3')
      ?.run();
    expect(actions.pending).toMatchObject({ action: 'stop', node: 'n3' });
    expect(votersWithout('n3', healthy)).toBe(2);
    expect(fake.calls).toEqual([]);
  });

  it('asks before it breaks the quorum, and runs after a yes', () => {
    const { fake, actions } = setup();
    const two = overview([leader, node('n2'), downNode('n3')]);
    actions.request('stop', 'n2', two);
    expect(actions.pending).toEqual({
      kind: 'node',
      action: 'stop',
      node: 'n2',
    });
    expect(votersWithout('n2', two)).toBe(1);
    expect(fake.calls).toEqual([]);
    actions.cancel();
    expect(actions.pending).toBeNull();
    actions.request('stop', 'n2', two);
    actions.confirm();
    expect(fake.lastCall('nodes.stop').input).toMatchObject({ node: 'n2' });
  });

  it('asks for a restart that interrupts service, never for a start', () => {
    const { fake, actions } = setup();
    actions.request('restart', 'n1', overview([leader]));
    expect(actions.pending).toMatchObject({ action: 'restart' });
    expect(votersWithout('n1', overview([leader]))).toBe(0);
    actions.request('start', 'n2', overview([downNode('n2')]));
    expect(fake.lastCall('nodes.start').input).toMatchObject({ node: 'n2' });
  });

  it('does one thing to a node at a time, and tells a failure', async () => {
    const { fake, actions } = setup();
    actions.request('stop', 'n1', healthy);
    actions.request('kill', 'n1', healthy);
    expect(fake.calls).toHaveLength(1);
    fake.lastCall('nodes.stop').reject(new ContractCallError('FailedPrecondition', 'not running'));
    await expect
      .poll(() => actions.failure)
      .toMatchObject({ action: 'stop', text: 'Not running.' });
    expect(actions.running.size).toBe(0);
    actions.request('kill', 'n1', healthy);
    expect(actions.failure).toBeNull();
  });

  it('asks before the cluster is stopped', async () => {
    const { fake, actions } = setup();
    actions.requestStopCluster();
    expect(fake.calls).toEqual([]);
    actions.confirm();
    expect(actions.clusterBusy).toBe('stop');
    fake.lastCall('clusters.stop').resolve({});
    await expect.poll(() => actions.clusterBusy).toBeNull();
  });
});

describe('the service', () => {
  const event = (id: number, atMs: number, kind: ClusterEvent['kind'], noLeaderMs?: number) => ({
    ...{ id, atMs, node: 'n1', kind, text: '' },
    detail: noLeaderMs === undefined ? {} : { noLeaderMs },
  });
  /** Takes the events oldest first, for readability. */
  const at = (atMs: number, events: ClusterEvent[], leaderName: string | null = 'n1') =>
    availabilityOf(
      overview([leader], {
        ...{ atMs, events: events.toReversed(), leader: leaderName, leaderSinceMs: null },
      }),
    );

  it('breaks while there is no leader, also now, but not before there was the first', () => {
    const events = [
      event(1, 1_000, 'started'),
      event(2, 4_000, 'leader', 3_000),
      event(3, 50_000, 'noLeader'),
      event(4, 50_700, 'leader', 700),
    ];
    expect(at(60_000, events)).toMatchObject({
      served: [
        { fromMs: 4_000, toMs: 50_000 },
        { fromMs: 50_700, toMs: 60_000 },
      ],
      outages: [{ fromMs: 50_000, toMs: 50_700 }],
    });
    const lost = at(60_000, [...events, event(5, 58_000, 'noLeader')], null);
    expect(lost.outages.at(-1)).toEqual({ fromMs: 58_000, toMs: 60_000, isMeasured: true });
  });

  it('does not call it a break when the cluster was stopped', () => {
    const events = [
      event(1, 1_000, 'leader'),
      event(2, 20_000, 'stopped'),
      event(3, 41_000, 'leader', 1_000),
    ];
    const { served, outages } = at(60_000, events);
    expect(outages).toEqual([]);
    expect(served).toEqual([
      { fromMs: 1_000, toMs: 20_000 },
      { fromMs: 41_000, toMs: 60_000 },
    ]);
  });

  it('breaks while all nodes are restarted, for as long as the event tells', () => {
    const events = [
      event(1, 1_000, 'leader'),
      event(2, 20_000, 'stopped'),
      event(3, 23_500, 'leader', 3_600),
    ];
    expect(at(60_000, events)).toMatchObject({
      served: [
        { fromMs: 1_000, toMs: 19_900 },
        { fromMs: 23_500, toMs: 60_000 },
      ],
      outages: [{ fromMs: 19_900, toMs: 23_500 }],
    });
  });

  it('breaks at a change of leader that nobody saw, for as long as it may have taken', () => {
    const changed = { ...event(2, 30_000, 'leader'), detail: { withinMs: 900 } };
    expect(at(60_000, [event(1, 1_000, 'leader'), changed])).toMatchObject({
      served: [
        { fromMs: 1_000, toMs: 29_100 },
        { fromMs: 30_000, toMs: 60_000 },
      ],
      outages: [{ fromMs: 29_100, toMs: 30_000 }],
    });
  });

  it('does not measure a break during which the cluster was not observed', () => {
    const late = { ...event(2, 50_000, 'leader'), detail: { electedWithinMs: 40_000 } };
    expect(at(60_000, [event(1, 1_000, 'leader'), late]).outages).toEqual([
      { fromMs: 10_000, toMs: 50_000, isMeasured: false },
    ]);
  });

  it('shows as much as is known, within bounds', () => {
    expect(at(5_000, [event(1, 4_000, 'leader')]).spanMs).toBe(MIN_SPAN_MS);
    expect(at(200_000, [event(1, 20_000, 'leader')]).spanMs).toBe(180_000);
    const long = at(3 * MAX_SPAN_MS, [event(1, 0, 'leader')]);
    expect(long.served).toEqual([{ fromMs: 2 * MAX_SPAN_MS, toMs: 3 * MAX_SPAN_MS }]);
  });
});

it('asks only for what is new of the activity, one question at a time', async () => {
  const fake = new FakeClient();
  const activity = new Activity(fake.client, 'c1');
  const sample = (atMs: number) => ({
    ...{ atMs, revision: 1, latencyMs: 1 },
    ...{ dbSizeBytes: 1, inUseBytes: 1 },
  });
  const first = activity.read();
  await activity.read();
  expect(fake.calls).toHaveLength(1);
  fake.lastCall('storage.samples').resolve([sample(1_000), sample(3_000)]);
  await first;
  const second = activity.read();
  expect(fake.lastCall('storage.samples').input).toEqual({ clusterId: 'c1', afterMs: 3_000 });
  fake.lastCall('storage.samples').reject(new ContractCallError('Unavailable', 'gone'));
  await second;
  expect(activity.samples.map(({ atMs }) => atMs)).toEqual([1_000, 3_000]);
});
