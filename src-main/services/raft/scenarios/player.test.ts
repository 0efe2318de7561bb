import { expect, it } from 'vitest';
import type { RaftView } from '../../../contract/raft/raft.ts';
import type { ScenarioProgress } from '../../../contract/raft/scenarios.ts';
import type { Cluster } from '../../clusters/cluster.ts';
import type { StreamSink } from '../../session/stream.ts';
import { ScenarioPlayer } from './player.ts';

/** A view that is built from either Status or Inspect responses. */
const seen = (source: 'status' | 'inspect') =>
  ({
    members: ['n1', 'n2', 'n3'].map((name) => ({
      ...{ name, source, role: name === 'n1' ? 'leader' : 'follower' },
      ...{ term: 2, leader: 'n1' },
    })),
    faultLab: source === 'inspect',
  }) as RaftView;

it('waits until a busy cluster has reported whether it supports faults', async () => {
  let view: StreamSink<RaftView> | undefined;
  const cluster = {
    supervisor: { snapshot: () => ({ nodes: [] }) },
    monitor: { summary: () => ({ kind: 'local', engine: 'bundled' }) },
    raft: {
      heal: async () => {},
      follow(sink: StreamSink<RaftView>) {
        view = sink;
        sink.push(seen('status'));
        return { dispose() {} };
      },
    },
  } as unknown as Cluster;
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
      ...{ cluster, clock, pauseMs: 0, wallClockMs: () => nowMs, onDone: () => {} },
      sink: { push: (progress) => reports.push(progress), end },
    });
  });
  expect(reports.at(-1)).toMatchObject({ state: 'done', error: null, words: { oldTerm: '2' } });
});
