import { expect, it, vi } from 'vitest';
import type { RaftView } from '#contract/raft/raft.ts';
import type { ScenarioProgress } from '#contract/raft/scenarios.ts';
import type { EquippedCluster } from '../../clusters/cluster.ts';
import type { StreamSink } from '../../session/stream.ts';
import { ScenarioPlayer } from './player.ts';

/** A view that is built from either Status or Inspect responses. */
const seen = (source: 'status' | 'inspect') =>
  ({
    members: ['n1', 'n2', 'n3'].map((name) => ({
      name,
      source,
      role: name === 'n1' ? 'leader' : 'follower',
      term: 2,
      leader: 'n1',
    })),
    faultLab: source === 'inspect',
  }) as RaftView;

/** Plays a scenario without steps. `names` are the keys under its prefix, or null if they cannot be read. */
async function play(names: string[] | null) {
  const deleteRange = vi.fn();
  const range = async () => {
    if (names === null) throw new Error('no leader');
    return { kvs: names.map((name) => ({ key: Buffer.from(`raftdeck-scenario/${name}`) })) };
  };
  let view: StreamSink<RaftView> | undefined;
  const cluster = {
    supervisor: { snapshot: () => ({ nodes: [{ pid: 1 }] }) },
    etcd: { range, deleteRange },
    monitor: { summary: () => ({ kind: 'local', engine: 'bundled' }) },
    raft: {
      heal: async () => {},
      follow(sink: StreamSink<RaftView>) {
        view = sink;
        sink.push(seen('status'));
        return { dispose() {} };
      },
    },
  } as unknown as EquippedCluster;
  let nowMs = 0;
  const clock = {
    nowMs: () => nowMs,
    setTimer(ms: number, fire: () => void) {
      nowMs += ms;
      view?.push(seen('inspect'));
      setImmediate(fire);
      return () => {};
    },
  };
  const reports: ScenarioProgress[] = [];
  await new Promise<void>((end) => {
    new ScenarioPlayer({
      scenario: { id: 'empty', title: { en: '', zh: '' }, members: 3, steps: [] } as never,
      cluster,
      clock,
      wallClockMs: () => nowMs,
      onDone: () => {},
      sink: { push: (progress) => reports.push(progress), end },
    });
  });
  return { ...reports.at(-1), deletions: deleteRange.mock.calls.length };
}

it.each([
  [['value', '12', 'probe'], 'done', 1],
  [['value', 'notes'], 'failed', 0],
  [null, 'failed', 0],
])('deletes its prefix only if all keys are its own: %j', async (names, state, deletions) => {
  expect(await play(names)).toMatchObject({ state, deletions });
});

it('waits until a busy cluster has reported whether it supports faults', async () => {
  expect(await play([])).toMatchObject({ state: 'done', error: null, words: { oldTerm: '2' } });
});
