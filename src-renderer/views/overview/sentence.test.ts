import { describe, expect, it } from 'vitest';
import type { ClusterHealth, ClusterSummary } from '#contract/clusters/summary.ts';
import type { Check, Finding } from '#contract/diagnosis/findings.ts';
import type { ClusterOverview, NodeView } from '#contract/overview/overview.ts';
import { I18n } from '#lib/i18n/i18n.svelte.ts';
import type { Sentence } from '#lib/view.ts';
import { downNode, node, overview, summary } from '#testing/fake-client.ts';
import { diagnosis, finding } from '#testing/findings.ts';
import { membersSummary } from './members/summary.ts';
import { overviewMessages } from './messages.ts';
import { sentenceOf } from './sentence.ts';

const i18n = new I18n('en');
const w = i18n.messages(overviewMessages);
const leader = node('n1', { role: 'leader' });
const three = [leader, node('n2'), node('n3')];
const CHECKS: Check[] = [
  { id: 'no-quorum', result: 'passed', gaps: [] },
  { id: 'even-voters', result: 'failed', gaps: [] },
  { id: 'slow-disk', result: 'skipped', gaps: [] },
];

function sentence(cluster: Partial<ClusterSummary>, o: ClusterOverview): Sentence {
  return sentenceOf({ cluster: summary(cluster), overview: o, w, nowMs: 42_000, language: 'en' });
}

function render(cluster: Partial<ClusterSummary>, o: ClusterOverview): string {
  const { lead, rest } = sentence(cluster, o);
  return `${lead} ${rest}`.trim();
}

function found(
  nodes: NodeView[],
  findings: Finding[],
  change: Partial<ClusterOverview> = {},
): ClusterOverview {
  return overview(nodes, { diagnosis: diagnosis(findings, CHECKS), ...change });
}

describe('the sentence of a healthy cluster', () => {
  const healthy = { health: 'healthy' } as const;

  it('ignores informational findings', () => {
    const note = finding('even-voters', null, { severity: 'info' });
    expect(render(healthy, found(three, [note]))).toBe(
      'Healthy. The cluster can tolerate 1 node failure.',
    );
  });

  it('counts only voters towards the failure tolerance', () => {
    expect(render(healthy, overview([leader]))).toContain('This is the only node');
    expect(render(healthy, overview([...three, node('n4'), node('n5')]))).toContain(
      'tolerate 2 node failures',
    );
    const learner = node('n3', { role: 'learner' });
    expect(render(healthy, overview([leader, node('n2'), learner]))).toContain(
      'One more node failure',
    );
  });

  it('describes the database of nodes on SQL', () => {
    const nodes = ['n1', 'n2'].map((name) => node(name, { role: 'serving' }));
    expect(render({ store: 'database' }, overview(nodes))).toBe(
      'Healthy. The database is online. Each node serves requests independently.',
    );
  });

  it.each<ClusterHealth>([
    'degraded',
    'noQuorum',
    'noDatabase',
    'stopped',
    'unreachable',
    'starting',
  ])('is not shown for the health %s, even without a finding', (health) => {
    expect(render({ health }, found(three, []))).not.toContain('Healthy');
    expect(render({ health, store: 'database' }, found(three, []))).not.toContain('Healthy');
  });
});

describe('the sentence of a cluster with findings', () => {
  const degraded = { health: 'degraded' } as const;

  it('counts the problems, and leaves their titles to the findings', () => {
    const nodes = [leader, node('n2'), node('n3', { role: 'candidate' })];
    const o = found(nodes, [finding('member-isolated', 'n3'), finding('fragmented', 'n1')]);
    expect(sentence(degraded, o)).toEqual({
      tone: 'warn',
      lead: '2 problems need attention.',
      rest: 'One more node failure will take the cluster down.',
    });
  });

  it('counts a problem that several members share once, as the list shows it', () => {
    const o = found(
      three,
      ['n1', 'n2', 'n3'].map((name) => finding('quota', name)),
    );
    expect(sentence(degraded, o)).toMatchObject({ lead: '1 problem needs attention.' });
  });

  it('takes its tone from the worst problem', () => {
    const o = found(three, [finding('quota', 'n1', { severity: 'critical' })]);
    expect(sentence(degraded, o)).toMatchObject({
      tone: 'danger',
      lead: '1 problem needs attention.',
    });
  });

  it('gives the length of an outage, and no tolerance', () => {
    const nodes = [node('n1', { role: 'candidate' }), downNode('n2'), downNode('n3')];
    const o = found(nodes, [finding('no-quorum', null)], { noLeaderSinceMs: 2_000 });
    expect(sentence({ health: 'noQuorum' }, o).tone).toBe('danger');
    expect(render({ health: 'noQuorum' }, o)).toMatch(
      /^Out of service\. No read has succeeded since [\d:]+ \(40 s\)\.$/,
    );
  });

  it('points to the cause of an unreachable cluster if it is known', () => {
    const o = found([], [finding('certificate-expiry', null)]);
    expect(render({ health: 'unreachable' }, o)).toBe(
      'Cluster unreachable. 1 problem needs attention.',
    );
  });
});

describe('the sentence before a finding names the cause', () => {
  it('names a member that makes no progress', () => {
    const nodes = [leader, node('n2', { isWorking: false }), node('n3')];
    const o = overview(nodes, { diagnosis: { ...diagnosis([]), isSampling: true } });
    expect(render({ health: 'degraded' }, o)).toBe(
      'n2 makes no progress. Looking for the cause. One more node failure will take the cluster down.',
    );
  });

  it('distinguishes a missing leader from requests that time out', () => {
    const o = overview([node('n2', { role: 'candidate' })], { noLeaderSinceMs: 41_000 });
    expect(sentence({ health: 'degraded' }, o).lead).toBe('No leader.');
    expect(sentence({ health: 'noQuorum', isLeaderUnknown: true }, o).lead).toBe('Not responding.');
  });

  it('distinguishes starting nodes from running checks', () => {
    expect(sentence({ health: 'starting' }, overview([downNode('n1')])).lead).toBe('Starting.');
    expect(sentence({ health: 'starting' }, overview(three)).lead).toBe('Running checks.');
  });
});

describe('the sentence of a remote cluster', () => {
  const far = (name: string, change: Partial<NodeView> = {}): NodeView =>
    node(name, { process: null, ...change });
  const unseen = (name: string): NodeView => far(name, { role: 'unknown', reach: 'unseen' });
  const unreachable = { kind: 'remote', health: 'unreachable' } as const;

  it('counts the examined members and claims no tolerance', () => {
    const o = overview([unseen('m1'), far('m2'), unseen('m3')], {
      leader: 'm1',
      diagnosis: { ...diagnosis([]), members: { examined: 1, total: 3 } },
    });
    expect(render({ kind: 'remote' }, o)).toBe('No problem found. 1 of 3 members examined.');
    expect(render(unreachable, o)).toContain('The cluster itself may still be running.');
  });

  it('mentions a proxy that does not list members', () => {
    const cluster = { kind: 'remote', isMemberListKnown: false } as const;
    expect(render(cluster, overview([far('8e9e')]))).toMatch(
      /^No problem found\. Connected through a proxy/,
    );
  });

  it('is not called healthy if the user may not read the status, which has the alarms', () => {
    const denied = far('m1', { role: 'unknown', reach: 'refuses' });
    expect(render({ kind: 'remote' }, overview([denied]))).toMatch(
      /^No problem found\..* no permission to see alarms\.$/,
    );
    expect(render({ kind: 'remote' }, overview([denied, far('m2')]))).not.toContain('alarms');
  });

  it('explains why it is unreachable', () => {
    const refused = far('m1', {
      role: 'unknown',
      reach: 'refuses',
      error: 'the cluster refused this',
    });
    expect(render(unreachable, overview([refused]))).toBe(
      'Access denied. The cluster refused this.',
    );
    expect(render(unreachable, overview([]))).toContain('No endpoint is responding');
    expect(render(unreachable, overview([far('m4', { role: 'learner' })]))).toMatch(
      /^Only a learner/,
    );
    expect(render({ ...unreachable, missingKey: 'locked' }, overview([]))).toContain(
      'key for this connection is locked',
    );
    expect(render({ ...unreachable, missingKey: 'lost' }, overview([]))).toContain('was not saved');
    const blocked = far('m1', { reach: 'silent', isDefragmenting: true });
    expect(render(unreachable, overview([blocked]))).toContain('Raftdeck is defragmenting m1');
  });
});

describe('the summary of the members', () => {
  it('gives the tenure of the leader only if its election was observed', () => {
    expect(membersSummary(overview(three), 742_000, i18n)).toBe(
      'n1 has been the leader for 12 min. A quorum needs 2 of 3 voters.',
    );
    expect(membersSummary(overview(three, { isLeaderSinceExact: false }), 42_000, i18n)).toBe(
      'n1 is the leader. A quorum needs 2 of 3 voters.',
    );
  });

  it('explains a leader that the user may not see', () => {
    const o = overview([node('m1', { role: 'unknown', reach: 'refuses' })]);
    expect(membersSummary(o, 0, i18n)).toContain('no permission to see the leader');
  });
});

it('reports rejected writes instead of the failure tolerance during a NOSPACE alarm', () => {
  const full = found(three, [finding('quota', 'n2', { severity: 'critical' })]);
  expect(render({ health: 'degraded', alarms: ['NOSPACE'] }, full)).toBe(
    '1 problem needs attention. The cluster rejects writes.',
  );
});
