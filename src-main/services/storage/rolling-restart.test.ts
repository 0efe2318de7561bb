import { expect, it } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import type { ClusterOverview, NodeView } from '#contract/overview/overview.ts';
import { RollingRestart } from './rolling-restart.ts';

/** Fakes three nodes that restart immediately or never. The leader transfers leadership when it stops. */
function cluster(
  options: Partial<Record<'down' | 'lost' | 'fails' | 'stalls' | 'newest', string>> = {},
) {
  const names = ['n1', 'n2', 'n3'];
  const done: string[] = [];
  let leader = 'n1';
  const gone = new Set([options.down]);
  const nodes = () =>
    names.map((name): Partial<NodeView> => {
      const isUp = !gone.has(name);
      const process = { state: 'running', pid: isUp ? 1 : null } as NodeView['process'];
      return {
        name,
        process,
        reach: isUp ? 'answers' : 'silent',
        isWorking: isUp,
        cutFrom: [],
        error: null,
        version: isUp ? '3.5' : null,
        commitIndex: 9,
        appliedIndex: 9,
      };
    });
  const monitor = {
    overview: () => {
      const up = names.filter((name) => !gone.has(name)).length;
      const voting = { voters: 3, quorum: 2, up, unseen: 0, spare: up - 2 };
      // A non-voting member that was added outside the app and runs elsewhere.
      const learner = { name: 'far', isLearner: true, reach: 'silent', process: null };
      return { nodes: [...nodes(), learner], leader, voting } as ClusterOverview;
    },
    follow: () => ({ dispose() {} }),
    until: async () => monitor.overview(),
    examine: async () => {
      if (options.stalls !== undefined) gone.add(options.stalls);
      return monitor.overview();
    },
  };
  const supervisor = {
    outdated: () => names.filter((name) => !done.includes(name) && name !== options.newest),
    async restartNode(name: string) {
      done.push(name);
      if (name === leader) leader = 'n3';
      if (name === options.lost) gone.add(name);
      if (options.fails !== undefined) gone.add(options.fails);
    },
  };
  const clock = new FakeClock({ autoAdvance: true });
  const rolling = new RollingRestart({ monitor, supervisor, clock } as never);
  return { rolling, done };
}

it('restarts nodes one at a time, the leader last', async () => {
  const { rolling, done } = cluster();
  const reported: string[] = [];
  rolling.restarting.on(() => reported.push(rolling.waiting.join(' ')));
  await rolling.run(async () => {
    expect(rolling.waiting).toHaveLength(3);
    await expect(rolling.run(async () => {})).rejects.toThrow('already');
  });
  expect(done).toEqual(['n2', 'n3', 'n1']);
  expect(reported).toEqual(['n2 n1 n3', 'n3 n1', 'n1']);
  expect(rolling.waiting).toEqual([]);
});

it('skips nodes that are already up to date', async () => {
  const { rolling, done } = cluster({ newest: 'n2' });
  await rolling.run(async () => {});
  expect(done).toEqual(['n3', 'n1']);
});

it('does not start if a restart would lose the quorum', async () => {
  const { rolling, done } = cluster({ down: 'n2' });
  const prepare = async () => void done.push('prepared');
  await expect(rolling.run(prepare)).rejects.toThrow('not working: n2');
  expect(done).toEqual([]);
});

it('does not start if only a fresh probe shows that a node has stalled', async () => {
  const { rolling, done } = cluster({ stalls: 'n3' });
  await expect(rolling.run(async () => {})).rejects.toThrow('not working: n3');
  expect(done).toEqual([]);
});

it('skips the remaining nodes if one does not come back', async () => {
  const { rolling, done } = cluster({ lost: 'n2' });
  await expect(rolling.run(async () => {})).rejects.toThrow('n2 did not come back');
  expect(done).toEqual(['n2']);
});

it('stops if another node fails meanwhile', async () => {
  const { rolling, done } = cluster({ fails: 'n3' });
  await expect(rolling.run(async () => {})).rejects.toThrow('n3 did not come back');
  expect(done).toEqual(['n2']);
});
