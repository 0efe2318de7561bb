import { afterEach, describe, expect, it, vi } from 'vitest';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { summary } from '#testing/fake-client.ts';
import { TroubleNotifier, troubleIn } from './trouble-notifier.ts';

const dev = summary({ id: 'dev' });

describe('troubleIn', () => {
  it('reports a lost quorum and each crash once', () => {
    const lost: ClusterSummary = { ...dev, health: 'noQuorum', upCount: 1 };
    const crashed: ClusterSummary = { ...dev, lastCrash: { node: 'n2', atMs: 5 } };
    expect(troubleIn([dev], [lost])).toEqual([{ kind: 'quorum', cluster: lost, node: '' }]);
    expect(troubleIn([lost], [lost])).toEqual([]);
    expect(troubleIn([dev], [crashed])).toEqual([{ kind: 'crash', cluster: crashed, node: 'n2' }]);
    expect(troubleIn([crashed], [crashed])).toEqual([]);
    expect(troubleIn([crashed], [{ ...dev, lastCrash: { node: 'n2', atMs: 9 } }])).toHaveLength(1);
  });

  it('reports a new critical finding, but not a warning or the result of the first checks', () => {
    const title = { text: 'Data diverged', ref: { id: 'test.title' } };
    const found = (severity: 'critical' | 'warning'): ClusterSummary => ({
      ...dev,
      health: 'degraded',
      findings: [{ id: 'diverged', severity, member: 'n2', title }],
    });
    expect(troubleIn([dev], [found('critical')])).toMatchObject([{ kind: 'finding' }]);
    expect(troubleIn([found('warning')], [found('critical')])).toHaveLength(1);
    expect(troubleIn([found('critical')], [found('critical')])).toEqual([]);
    expect(troubleIn([dev], [found('warning')])).toEqual([]);
    expect(troubleIn([{ ...dev, health: 'starting' }], [found('critical')])).toEqual([]);
    expect(troubleIn([dev], [{ ...found('critical'), health: 'noQuorum' }])).toHaveLength(1);
  });

  it('ignores the initial state and a cluster that was stopped', () => {
    expect(troubleIn([], [{ ...dev, health: 'noQuorum' }])).toEqual([]);
    expect(troubleIn([dev], [{ ...dev, health: 'stopped', upCount: 0 }])).toEqual([]);
  });
});

describe('TroubleNotifier', () => {
  afterEach(() => vi.unstubAllGlobals());

  function setUp(permission: NotificationPermission) {
    const shown: { title: string; options: NotificationOptions; onclick: () => void }[] = [];
    class Fake {
      static permission = permission;
      onclick = () => {};
      constructor(title: string, options: NotificationOptions) {
        shown.push({ title, options, onclick: () => this.onclick() });
      }
      close() {}
    }
    vi.stubGlobal('Notification', Fake);
    vi.stubGlobal('window', { focus: () => {} });
    const clicked: string[] = [];
    const words = { title: () => 'title', body: () => 'body' };
    const notifier = new TroubleNotifier(words, ({ cluster }) => clicked.push(cluster.id));
    return { notifier, shown, clicked };
  }

  it('notifies once about a new problem, and reports the cluster when the notification is clicked', () => {
    const { notifier, shown, clicked } = setUp('granted');
    notifier.update([dev], true);
    notifier.update([{ ...dev, health: 'noQuorum' }], true);
    notifier.update([{ ...dev, health: 'noQuorum' }], true);
    expect(shown).toMatchObject([{ title: 'title', options: { body: 'body' } }]);
    shown[0]?.onclick();
    expect(clicked).toEqual(['dev']);
  });

  it('shows nothing while disabled or denied, and does not notify later about missed problems', () => {
    const { notifier, shown } = setUp('granted');
    notifier.update([dev], false);
    notifier.update([{ ...dev, health: 'noQuorum' }], false);
    notifier.update([{ ...dev, health: 'noQuorum' }], true);
    const denied = setUp('denied');
    denied.notifier.update([dev], true);
    denied.notifier.update([{ ...dev, health: 'noQuorum' }], true);
    expect([...shown, ...denied.shown]).toEqual([]);
  });
});
