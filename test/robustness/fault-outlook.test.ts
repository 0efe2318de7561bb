/** Compares the fault lab's “What to expect” with what happens to a write, for each fault and for pairs of them, on three nodes. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import { freeBasePort } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import type { RaftView } from '#contract/raft/raft.ts';
import { fill } from '#lib/i18n/catalogue.ts';
import type { App } from '#services/app/app.ts';
import { caughtUp } from '#services/raft/scenarios/conditions.ts';
import { openAppOn, TestClient } from '#services/testing/client.ts';
import { consequences } from '#views/raft/consequences.ts';
import { outlookOf } from '#views/raft/fault-outlook.ts';
import {
  activeFaults,
  amountOf,
  FAULT_KINDS,
  type FaultRequest,
  isLinkKind,
  isProcessKind,
  planOf,
} from '#views/raft/fault-plan.ts';
import { type RaftTranslate, raftMessages } from '#views/raft/messages.ts';
import { removeDir, tempDir } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';

/** `TRIALS=all` tries every pair. `SHARD=2/4` selects a quarter of them. */
const TRIALS = process.env.TRIALS ?? '12';
const [SHARD = 1, SHARDS = 1] = (process.env.SHARD ?? '1/1').split('/').map(Number);
const SEED = Number(process.env.SEED ?? 1);
/** Several election timeouts. A write that is expected to succeed gets much longer. */
const FAILS_FOR_MS = 2_500;
const SUCCEEDS_WITHIN_MS = 30_000;

const w = ((key: keyof typeof raftMessages.en, params?: Record<string, string | number>) =>
  fill(raftMessages.en[key], params)) as RaftTranslate;

/** The nodes are numbered by role, with the leader first. */
type Fault = { kind: FaultRequest['kind']; node: number; peer: number };

const FAULTS = FAULT_KINDS.flatMap((kind) =>
  [0, 1, 2].flatMap((node) => {
    const peers = [0, 1, 2].filter((peer) => peer !== node);
    return (isLinkKind(kind) ? peers : [node]).map((peer): Fault => ({ kind, node, peer }));
  }),
);

/** The followers are interchangeable. */
const SINGLES = FAULTS.filter(({ node, peer }) => node === 1 || (node === 0 && peer !== 2));

/** A node that is down takes no further link or disk fault. */
const PAIRS = SINGLES.flatMap((first) =>
  FAULTS.filter(({ kind, node }) => {
    const isDown = node === first.node && (first.kind === 'kill' || first.kind === 'pause');
    return !isDown || kind === 'restart';
  }).map((second) => [first, second] as const),
);

function chosenPairs() {
  if (TRIALS === 'all') return PAIRS.filter((_, i) => i % SHARDS === SHARD - 1);
  const random = seededRandom(SEED);
  const left = [...PAIRS];
  return Array.from({ length: Number(TRIALS) }).flatMap(() =>
    left.splice(random.below(left.length), 1),
  );
}

describe('what to expect', inFull, () => {
  const dataDir = tempDir();
  let app: App;
  let client: TestClient;
  let clusterId = '';
  let views: { items: RaftView[] };

  beforeAll(async () => {
    app = await openAppOn(dataDir, { kind: 'bundled' });
    client = new TestClient(app);
    const made = { name: 'pairs', nodes: 3, basePort: await freeBasePort(6) } as const;
    clusterId = (await client.call('clusters.createLocal', made)).id;
    views = client.open('raft.follow', { clusterId });
    await nextView('the cluster has started', caughtUp);
  });

  afterAll(async () => {
    await app?.close();
    removeDir(dataDir);
  });

  /** Returns a view that was polled after this call. */
  function nextView(what: string, holds: (view: RaftView) => boolean): Promise<RaftView> {
    views.items.length = 0;
    return until(what, () => views.items.slice(1).findLast(holds));
  }

  async function inject(view: RaftView, request: FaultRequest): Promise<void> {
    const { kind, node } = request;
    if (isProcessKind(kind)) await client.call(`nodes.${kind}`, { clusterId, node });
    else
      await client.call('faults.set', {
        clusterId,
        nodes: planOf(view.members, request),
        mode: 'add',
      });
  }

  /** Writes through every node, as a client that knows all endpoints would. */
  async function isWritten(names: string[], withinMs: number): Promise<boolean> {
    const attempt = async () =>
      (await Promise.all(names.map((name) => timePut(name, 1_200)))).find(Boolean);
    return until('a write succeeds', attempt, withinMs).then(
      () => true,
      () => false,
    );
  }

  /** Heals the cluster, and returns its nodes with the leader first. */
  async function healed() {
    // A node whose disk failed in the previous trial may still be starting.
    await until('the faults are healed', () =>
      client.call('faults.heal', { clusterId }).catch(() => undefined),
    );
    const isHealthy = (view: RaftView) =>
      caughtUp(view) &&
      activeFaults(view).length === 0 &&
      view.members.every(({ faults }) => faults !== null);
    const healthy = await nextView('the cluster is healthy', isHealthy);
    const names = healthy.members
      .map(({ name }) => name)
      .sort((a, b) => Number(b === healthy.leader) - Number(a === healthy.leader));
    const requestOf = ({ kind, node, peer }: Fault): FaultRequest => ({
      kind,
      node: names[node] ?? '',
      peer: names[peer] ?? '',
      amount: amountOf(kind)?.start ?? 0,
      durationMs: null,
    });
    return { healthy, names, requestOf };
  }

  /** Returns how long a put through one node takes, or undefined if it fails. */
  function timePut(name: string, timeoutMs: number): Promise<number | undefined> {
    const { etcd, monitor } = app.clusters.get(clusterId);
    const put = { key: Buffer.from('probe'), value: Buffer.from('1') };
    const startedMs = performance.now();
    return etcd.putAt(monitor.urlOf(name) ?? '', put, { timeoutMs }).then(
      () => performance.now() - startedMs,
      () => undefined,
    );
  }

  /** Checks what the texts say about each node. A node that they do not name must serve writes at full speed. */
  async function expectPuts(texts: string[], names: string[], delayMs: number): Promise<void> {
    const sentenceOf = (name: string) =>
      texts.find((text) => /rites through/.test(text) && text.includes(name)) ?? '';
    const failing = names.filter((name) => sentenceOf(name).includes('fail or time out'));
    for (const name of names.filter((one) => !failing.includes(one))) {
      const sentence = sentenceOf(name);
      const limitMs = sentence === '' ? 0.9 * delayMs : Number.POSITIVE_INFINITY;
      const put = async () => {
        const tookMs = await timePut(name, FAILS_FOR_MS);
        return tookMs !== undefined && tookMs < limitMs ? tookMs : undefined;
      };
      const tookMs = await until(`a put through ${name} succeeds`, put, SUCCEEDS_WITHIN_MS);
      if (sentence.includes('take longer')) expect(tookMs, sentence).toBeGreaterThan(0.9 * delayMs);
    }
    const times = await Promise.all(failing.map((name) => timePut(name, FAILS_FOR_MS)));
    expect(times).toEqual(failing.map(() => undefined));
  }

  test.each(SINGLES)('agrees with a put through each node after %j', async (fault) => {
    const { healthy, names, requestOf } = await healed();
    const request = requestOf(fault);
    await inject(healthy, request);
    await expectPuts(consequences(healthy, request, w), names, request.amount || 200);
  });

  test('counts a response delay, which outlasts a later fault and leaves the quorum proven', async () => {
    const { names, requestOf } = await healed();
    await client.call('faults.trigger', { clusterId, failure: 'slow', delayMs: 300 });
    const isSlow = ({ members }: RaftView) =>
      members.every(({ faults }) => faults?.responseDelayMs);
    const view = await nextView('the delay shows', isSlow);
    const request = requestOf({ kind: 'cutBoth', node: 1, peer: 2 });
    const nodes = planOf(view.members, request);
    await client.call('faults.set', { clusterId, nodes, mode: 'add', durationMs: 100 });
    await nextView(
      'only the cut has ended',
      (next) => isSlow(next) && activeFaults(next).length === 3,
    );
    await expectPuts(consequences(view, request, w), names, 300);
    await client.call('faults.trigger', { clusterId, failure: 'slow', delayMs: 60_000 });
    await app.clusters.get(clusterId).etcd.confirmQuorum({ timeoutMs: 10_000 });
  });

  test.each(chosenPairs())('agrees with a write after %j and %j', async (first, second) => {
    const { healthy, names, requestOf } = await healed();
    await inject(healthy, requestOf(first));
    const isRunning = first.kind !== 'kill' && first.kind !== 'pause';
    const view = await nextView(
      'the first fault shows',
      ({ members }) =>
        members.filter(({ source }) => source === 'inspect').length === (isRunning ? 3 : 2),
    );
    const { writes } = outlookOf(view, requestOf(second));
    await inject(view, requestOf(second));
    const isExpected = writes !== 'fail';
    expect(await isWritten(names, isExpected ? SUCCEEDS_WITHIN_MS : FAILS_FOR_MS)).toBe(isExpected);
  });
});
