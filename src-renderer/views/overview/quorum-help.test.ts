import { describe, expect, it } from 'vitest';
import type { Finding } from '#contract/diagnosis/findings.ts';
import type { ClusterOverview, NodeView } from '#contract/overview/overview.ts';
import { I18n } from '#lib/i18n/i18n.svelte.ts';
import { downNode, node, overview, summary } from '#testing/fake-client.ts';
import { diagnosis, finding } from '#testing/findings.ts';
import { overviewMessages } from './messages.ts';
import { isOutOfService, operationStatuses, recoverySteps, startOrder } from './quorum-help.ts';

const w = new I18n('en').messages(overviewMessages);
const local = summary({ health: 'noQuorum' });

function lost(
  nodes: NodeView[],
  findings: Finding[] = [finding('no-quorum', null)],
): ClusterOverview {
  return overview(nodes, { diagnosis: diagnosis(findings) });
}

describe('a local cluster without a quorum', () => {
  const two = lost([
    node('n1', { role: 'candidate' }),
    downNode('n2', 'crashed', 'disk full'),
    downNode('n3'),
  ]);

  it('starts as many nodes as are needed, and cleanly stopped nodes first', () => {
    expect(startOrder(two).map((n) => n.name)).toEqual(['n3', 'n2']);
    const steps = recoverySteps(local, two, w);
    expect(steps.map((step) => step.start)).toEqual([['n3'], []]);
    expect(steps[1]?.title).toBe('Then bring back n2');
    const none = lost([downNode('n1'), downNode('n2'), downNode('n3')]);
    expect(recoverySteps(local, none, w)[0]?.start).toEqual(['n1', 'n2']);
  });

  it('resumes paused nodes', () => {
    const title = (...nodes: NodeView[]): string | undefined =>
      recoverySteps(local, lost([...nodes, downNode('n3', 'paused')]), w)[0]?.title;
    expect(title(node('n1'), downNode('n2', 'paused'))).toBe('Resume n2');
    expect(title(downNode('n1'), downNode('n2', 'paused'))).toBe('Resume n2 and start n1');
  });

  it('gives the exit reason of a node that has to be started', () => {
    const o = lost([
      node('n1'),
      downNode('n2', 'crashed', 'disk full'),
      downNode('n3', 'crashed', 'x'),
    ]);
    expect(recoverySteps(local, o, w)[0]?.text).toContain('disk full');
  });

  it('has no steps if enough nodes are running', () => {
    expect(recoverySteps(local, lost([node('n1'), node('n2'), downNode('n3')]), w)).toEqual([]);
  });

  it('promises serializable reads only if a node is up', () => {
    expect(operationStatuses(two, w)[0]).toMatchObject({
      works: true,
      text: 'from n1; may be stale',
    });
    expect(operationStatuses(lost([downNode('n1')]), w).some((item) => item.works)).toBe(false);
  });
});

describe('a remote cluster', () => {
  const far = (name: string, change: Partial<NodeView> = {}): NodeView =>
    node(name, { process: null, ...change });
  const silent = (name: string): NodeView => far(name, { role: 'down', reach: 'silent' });
  const remote = summary({ kind: 'remote', health: 'noQuorum' });
  const unreachable = summary({ kind: 'remote', health: 'unreachable' });
  const nodes = [far('m1'), silent('m2'), silent('m3')];

  it('is advised to start its stopped members after a lost quorum, and nothing destructive', () => {
    const steps = recoverySteps(remote, lost(nodes), w);
    expect(steps).toMatchObject([
      { title: expect.stringMatching(/^Start the stopped members/), start: [] },
    ]);
    expect(JSON.stringify(steps)).not.toMatch(/force-new-cluster|snapshot|lost permanently/);
  });

  it.each(['slow-disk', 'member-stalled'] as const)(
    'is not advised to start members because of %s',
    (id) => {
      expect(recoverySteps(remote, lost(nodes, [finding(id, 'm1')]), w)).toEqual([]);
      const both = finding('no-quorum', null, { symptoms: [finding(id, 'm1')] });
      expect(recoverySteps(remote, lost(nodes, [both]), w)).toEqual([]);
    },
  );

  it('is not advised to start members that respond, or without a finding', () => {
    expect(recoverySteps(remote, lost([far('m1'), far('m2')]), w)).toEqual([]);
    expect(recoverySteps(remote, lost(nodes, []), w)).toEqual([]);
  });

  it('is advised to log in if the members deny access', () => {
    const o = overview([far('m1', { reach: 'refuses', error: 'denied' })]);
    expect(recoverySteps(unreachable, o, w)[0]?.title).toBe('Log in with valid credentials');
  });

  it.each([
    ['locked', 'Unlock passwords and keys'],
    ['lost', 'Paste the private key again'],
  ] as const)('does not blame the network for a private key that is %s', (missingKey, title) => {
    const steps = recoverySteps({ ...unreachable, missingKey }, overview([silent('m1')]), w);
    expect(steps.map((step) => step.title)).toEqual([title]);
  });

  it('shows a shared connection error once', () => {
    const error = 'there is no context "prod" in config';
    const [first] = recoverySteps(
      unreachable,
      overview([far('m1', { error }), far('m2', { error })]),
      w,
    );
    expect(first?.text.split('There is no context "prod" in config. ')).toHaveLength(2);
  });
});

describe('nodes on a database', () => {
  it('are out of service only if none of them reaches it', () => {
    expect(isOutOfService(lost([], [finding('no-database', null)]))).toBe(true);
    expect(isOutOfService(lost([], [finding('no-database', 'n2')]))).toBe(false);
  });

  it('need a database password that was not saved', () => {
    const cluster = summary({ health: 'unreachable', engine: 'database', store: 'database' });
    const first = (exit: string) =>
      recoverySteps(cluster, overview([downNode('n1', 'crashed', exit)]), w)[0];
    expect(first('it wants a password')?.title).toBe('Enter the database password');
    expect(first('it was killed')).toMatchObject({ title: 'Start n1', start: ['n1'], logs: true });
    expect(first('it was killed')?.text).not.toContain('leader');
  });
});
