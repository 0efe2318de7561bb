import { expect, test } from 'vitest';
import { ReadBatcher } from './reads.ts';

function setup() {
  const asked: number[] = [];
  let willing = true;
  const reads = new ReadBatcher((context) => {
    if (willing) asked.push(context);
    return willing;
  }, 100);
  const order: string[] = [];
  const request = (name: string, deadlineMs = 1_000) =>
    reads.request(deadlineMs).then(
      () => void order.push(name),
      (error: { code: string }) => void order.push(`${name}:${error.code}`),
    );
  return {
    reads,
    asked,
    order,
    request,
    refuse: () => (willing = false),
    accept: () => (willing = true),
  };
}

const settled = () => new Promise((resolve) => setImmediate(resolve));

test('one round serves all earlier reads, and later reads wait for the next round', async () => {
  const { reads, asked, order, request } = setup();
  void request('a');
  void request('b');
  reads.startRound(0);
  void request('late');
  reads.startRound(0);
  expect(asked).toEqual([1]);
  reads.confirmed(1, 5, 5);
  await settled();
  expect(order).toEqual(['a', 'b']);
  reads.startRound(1);
  expect(asked).toEqual([1, 2]);
  reads.confirmed(2, 5, 5);
  await settled();
  expect(order).toEqual(['a', 'b', 'late']);
});

test('a confirmed read waits until its index is applied', async () => {
  const { reads, order, request } = setup();
  void request('a');
  reads.startRound(0);
  reads.confirmed(1, 9, 5);
  reads.applied(8);
  await settled();
  expect(order).toEqual([]);
  reads.applied(9);
  await settled();
  expect(order).toEqual(['a']);
});

test('retries a rejected or timed-out round with a new context, and ignores stale responses', async () => {
  const { reads, asked, order, request } = setup();
  void request('a');
  reads.startRound(0);
  reads.confirmed(1, -1, 5);
  reads.tick(10);
  expect(asked).toEqual([1, 2]);
  reads.tick(200);
  expect(asked).toEqual([1, 2, 3]);
  reads.confirmed(2, 5, 5);
  await settled();
  expect(order).toEqual([]);
  reads.confirmed(3, 5, 5);
  await settled();
  expect(order).toEqual(['a']);
});

test('reads wait while Raft has no leader, until they time out or the node stops', async () => {
  const { reads, asked, order, request, refuse, accept } = setup();
  refuse();
  void request('early', 50);
  void request('a');
  reads.startRound(0);
  reads.tick(60);
  await settled();
  expect(order).toEqual(['early:Timeout']);
  accept();
  reads.tick(70);
  expect(asked).toHaveLength(1);
  reads.failAll('Stopped');
  await settled();
  expect(order).toEqual(['early:Timeout', 'a:Stopped']);
});

test('counts rounds without a response, and reads that time out', async () => {
  const { reads, asked, request } = setup();
  const served = request('served');
  reads.startRound(0);
  reads.confirmed(asked[0] as number, 1, 1);
  await served;
  reads.tick(100);
  expect(reads.counts).toEqual({ slowReadIndexes: 0, failedReadIndexes: 0 });
  const lost = request('lost', 300);
  for (const nowMs of [100, 200, 300, 400]) reads.tick(nowMs);
  await lost;
  expect(reads.counts).toEqual({ slowReadIndexes: 2, failedReadIndexes: 1 });
});
