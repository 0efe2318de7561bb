import { on, EventEmitter as Streams } from 'node:events';
import { expect, it } from 'vitest';
import { Emitter } from '#base/emitter.ts';
import { FakeClock } from '#base/testing/fake-clock.ts';
import type { NodeView } from '#contract/overview/overview.ts';
import type { NodeFaults } from '#contract/raft/raft.ts';
import { FaultSet } from '#proto/raftdeck/inspect.ts';
import { FAULTS_POLL_MS, InjectedFaults } from './injected-faults.ts';

const NONE = FaultSet.create();
const SLOW = FaultSet.fromPartial({ disk: { syncDelayMs: 200 } });

/** Follows two running nodes, whose reads stay pending until the test responds. */
function follow({ hasStreams = false } = {}) {
  const streams = new Streams();
  const watched: string[] = [];
  const clock = new FakeClock();
  const changes = new Emitter<void>();
  const pids = new Map<string, number | null>([
    ['n1', 1],
    ['n2', 2],
  ]);
  const reads: { node: string; resolve: (set: FaultSet) => void }[] = [];
  const faults = new InjectedFaults({
    nodes: () =>
      [...pids].map(
        ([name, pid], i) =>
          ({ name, memberId: `${i + 1}`, process: { pid, state: 'running' } }) as NodeView,
      ),
    onNodes: (listener) => changes.on(listener),
    read: (node) => new Promise((resolve) => reads.push({ node, resolve })),
    async *watch(node, signal) {
      watched.push(node);
      if (!hasStreams) throw new Error('the connection was refused');
      for await (const [set] of on(streams, node, { signal })) {
        if (set === null) return;
        yield set as FaultSet;
      }
    },
    clock,
    wallClockMs: () => clock.nowMs(),
  });
  const items: NodeFaults[][] = [];
  const stream = faults.follow({ push: (list) => items.push(list), end: () => {} });
  return {
    faults,
    reads,
    stream,
    streams,
    watched,
    /** null ends the node's stream. */
    send: async (name: string, set: FaultSet | null): Promise<void> => {
      streams.emit(name, set);
      await new Promise(setImmediate);
    },
    sent: (): string[] => items.map((list) => list.map(({ node }) => node).join()),
    respond: async (name: string, set: FaultSet): Promise<void> => {
      reads.findLast(({ node }) => node === name)?.resolve(set);
      await new Promise(setImmediate);
    },
    poll: async (): Promise<void> => {
      await new Promise(setImmediate);
      clock.advance(FAULTS_POLL_MS);
      await new Promise(setImmediate);
    },
    setPid: (name: string, pid: number | null): void => {
      pids.set(name, pid);
      changes.emit();
    },
  };
}

it('reports the faults that another client set, although another node hangs', async () => {
  const { respond, poll, sent, reads, stream } = follow();
  await respond('n2', NONE);
  await poll();
  await respond('n2', SLOW);
  await poll();
  await respond('n2', SLOW);
  expect(sent()).toEqual(['', 'n2']);
  stream.dispose();
  await poll();
  expect(reads.map(({ node }) => node)).toEqual(['n1', 'n2', 'n2', 'n2']);
});

it('reports a streamed change without waiting for a poll, and does not read meanwhile', async () => {
  const { respond, send, poll, sent, reads, stream, streams } = follow({ hasStreams: true });
  await respond('n1', NONE);
  await respond('n2', NONE);
  await poll();
  await send('n2', SLOW);
  expect(sent()).toEqual(['', 'n2']);
  expect(reads).toHaveLength(2);
  stream.dispose();
  expect(streams.listenerCount('n2')).toBe(0);
});

it('reads a node in the next poll after its stream has ended', async () => {
  const { respond, send, poll, sent, watched } = follow({ hasStreams: true });
  await respond('n2', NONE);
  await send('n2', null);
  await poll();
  await respond('n2', SLOW);
  expect(sent()).toEqual(['', 'n2']);
  expect(watched).toEqual(['n2', 'n2']);
});

it('reports a change immediately, and ignores an older response', async () => {
  const { faults, respond, sent } = follow();
  faults.note('n1', SLOW);
  faults.note('n1', NONE);
  await respond('n1', SLOW);
  expect(sent()).toEqual(['n1', '']);
});

it('drops the faults of a node that exited or restarted', () => {
  const { faults, setPid, sent } = follow();
  faults.note('n1', SLOW);
  faults.note('n2', SLOW);
  setPid('n1', null);
  setPid('n2', 7);
  expect(sent()).toEqual(['n1', 'n1,n2', 'n2', '']);
});

it('drops expired faults of a node that does not respond', async () => {
  const { faults, poll, sent } = follow();
  faults.note('n1', { ...SLOW, durationMs: FAULTS_POLL_MS + 1 });
  await poll();
  expect(sent()).toEqual(['n1']);
  await poll();
  expect(sent()).toEqual(['n1', '']);
});

it('does not report a link without delay or loss as a fault', () => {
  const { faults, sent } = follow();
  faults.note('n1', FaultSet.fromPartial({ links: [{ peer: 2n, delayMs: 5 }] }));
  faults.note('n1', FaultSet.fromPartial({ links: [{ peer: 2n }] }));
  expect(sent()).toEqual(['n1', '']);
});
