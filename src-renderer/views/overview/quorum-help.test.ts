import { describe, expect, it } from 'vitest';
import type { Finding } from '#contract/diagnosis/findings.ts';
import type { ClusterOverview, NodeView } from '#contract/overview/overview.ts';
import { I18n } from '#lib/i18n/i18n.svelte.ts';
import { downNode, node, overview, summary } from '#testing/fake-client.ts';
import { diagnosis, finding } from '#testing/findings.ts';
import { overviewMessages } from './messages.ts';
import { connectionHelp, isOutOfService, operationStatuses, startOrder } from './quorum-help.ts';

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

  it('starts cleanly stopped nodes first, and leaves the steps to the plan', () => {
    expect(startOrder(two).map((n) => n.name)).toEqual(['n3', 'n2']);
    expect(connectionHelp(local, two, w)).toBeNull();
  });

  it('promises serializable reads only to clients that are logged in, if there is a login', () => {
    const withUser = { ...two, cluster: { ...two.cluster, user: 'root' } };
    expect(operationStatuses(withUser, w)[0]?.text).toContain('already logged in');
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

  it('gets no advice that competes with the plan', () => {
    expect(connectionHelp(remote, lost(nodes), w)).toBeNull();
    expect(connectionHelp(unreachable, lost(nodes), w)).toBeNull();
  });

  it('is advised to check the network if only a lesser finding remains', () => {
    const note = finding('even-voters', null, { severity: 'info' });
    expect(connectionHelp(unreachable, lost(nodes, [note]), w)?.title).toMatch(/network/);
  });

  it('is advised to log in if the members deny access', () => {
    const o = overview([far('m1', { reach: 'refuses', error: 'denied' })]);
    expect(connectionHelp(unreachable, o, w)?.title).toBe('Log in with valid credentials');
  });

  it.each([
    ['locked', 'Unlock passwords and keys'],
    ['lost', 'Paste the private key again'],
  ] as const)('does not blame the network for a private key that is %s', (missingKey, title) => {
    const help = connectionHelp({ ...unreachable, missingKey }, overview([silent('m1')]), w);
    expect(help?.title).toBe(title);
  });

  it('shows a shared connection error once', () => {
    const error = 'there is no context "prod" in config';
    const first = connectionHelp(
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
      connectionHelp(cluster, overview([downNode('n1', 'crashed', exit)]), w);
    expect(first('it wants a password')?.title).toBe('Enter the database password');
    expect(first('it was killed')).toMatchObject({ title: 'Start n1', start: ['n1'], logs: true });
    expect(first('it was killed')?.text).not.toContain('leader');
  });
});
