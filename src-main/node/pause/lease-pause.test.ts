// @module-tag integration
import { setImmediate as nextTick } from 'node:timers/promises';
import { beforeEach, describe, expect, it } from 'vitest';
import { type Ledger, LONG_TTL } from '#base/lease-ledger.ts';
import { silentLogger } from '#base/logger.ts';
import { FakeClock } from '#base/testing/fake-clock.ts';
import type { CallContext } from '../rpc/service.ts';
import { LeasePause } from './lease-pause.ts';

const GO = 'grpc-go/1.79.3';
const TTL = 60;
const STEP_MS = 50;

let clock: FakeClock;
let isPaused: boolean;
let leases: Set<string>;
let ledgers: Map<string, Ledger>;
/** The pid behind each connection. It is empty on a system that cannot look processes up. */
let pids: Map<string, number>;
let exited: Set<number>;
const PROXY = 999;
let nodes: LeasePause[];
/** Every search for processes waits for this. */
let search: Promise<void>;

beforeEach(() => {
  clock = new FakeClock({ startMs: 1_000_000 });
  isPaused = false;
  leases = new Set(['7']);
  ledgers = new Map();
  pids = new Map();
  exited = new Set();
  search = Promise.resolve();
  nodes = [startNode('leader'), startNode('follower')];
});

function startNode(name: string): LeasePause {
  return new LeasePause({
    store: {
      isLeader: () => name === 'leader',
      missing: async (ids) => new Set(ids.filter((id) => !leases.has(id))),
      revoke: async (id) => leases.delete(id),
    },
    ledgers: {
      former: () => undefined,
      others: () => [...ledgers].flatMap(([owner, ledger]) => (owner === name ? [] : ledger)),
      write: (ledger) =>
        void (ledger ? ledgers.set(name, structuredClone(ledger)) : ledgers.delete(name)),
    },
    isPaused: () => isPaused,
    pausedSinceMs: () => 0,
    findProcesses: async (peers) =>
      (await search.then(() => peers))
        .map((peer) => pids.get(peer))
        .map((pid) => (pid ? { pid, startTicks: '', mayBeProxy: pid === PROXY } : undefined)),
    hasExited: ({ pid }) => exited.has(pid),
    clock,
    unixMs: () => clock.nowMs(),
    logger: silentLogger,
  });
}

function setPaused(value: boolean): void {
  isPaused = value;
  for (const node of nodes) node.check();
}

async function seconds(count: number): Promise<void> {
  for (let ms = 0; ms < count * 1_000; ms += STEP_MS) {
    clock.advance(STEP_MS);
    await nextTick();
  }
}

/** One connection. `extra` collects the TTLs that its stream gets without a request. */
function connect(peer: string, { agent = GO, node = nodes[1] as LeasePause } = {}) {
  const context = { peer, aborted: false, metadata: { get: () => agent } } as Partial<CallContext>;
  const extra: number[] = [];
  let stream: ReturnType<LeasePause['opened']> | undefined;
  const client = {
    extra,
    grant(id = 7n) {
      leases.add(String(id));
      node.granted(id, TTL, context as CallContext);
      return client;
    },
    open() {
      stream = node.opened(context as CallContext, (_id, ttl) => void extra.push(ttl));
      return client;
    },
    renew() {
      if (stream === undefined) client.open();
      stream?.requested();
      stream?.responded(7n, TTL);
      return client;
    },
    closeStream() {
      stream?.closed();
      stream = undefined;
      return client;
    },
    disconnect({ byClient = true } = {}) {
      node.disconnected(peer, byClient);
      client.closeStream();
    },
  };
  return client;
}

/** The program's next run connects and is granted another lease. */
function restart(agent = GO): void {
  connect('next', { agent }).grant(8n);
}

async function lifetimeSeconds(): Promise<number> {
  for (let count = 0; count <= TTL + 5; count++) {
    await seconds(1);
    if (!leases.has('7')) return count + 1;
  }
  return Number.POSITIVE_INFINITY;
}

describe('extra responses', () => {
  it('are never sent without a pause, and leave no timer or file behind', async () => {
    const client = connect('a').grant().renew();
    const silent = connect('b').open();
    await seconds(5);
    client.disconnect();
    silent.disconnect();
    await seconds(2 * TTL + 10);
    expect([client.extra, silent.extra, ledgers.size, clock.pendingTimers]).toEqual([[], [], 0, 0]);
    expect(leases.has('7')).toBe(true);
  });

  it('give the long TTL at the switch, the real one on Resume, and 0 if the client does not renew', async () => {
    const client = connect('a').renew();
    setPaused(true);
    expect(client.extra).toEqual([LONG_TTL]);
    setPaused(false);
    expect(client.extra).toEqual([LONG_TTL, TTL]);
    leases.clear();
    await seconds(1);
    expect([client.extra, ledgers.size]).toEqual([[LONG_TTL, TTL, 0], 0]);
  });

  it('stop once the client has renewed after Resume', async () => {
    setPaused(true);
    const client = connect('a').renew();
    setPaused(false);
    client.renew();
    leases.clear();
    await seconds(1);
    expect([client.extra, ledgers.size]).toEqual([[LONG_TTL, TTL], 0]);
  });

  it('give the real TTL before the node freezes, and the long one again afterwards', () => {
    setPaused(true);
    const client = connect('a').renew();
    expect(nodes[1]?.withdraw()).toBe(true);
    client.renew();
    expect(client.extra).toEqual([LONG_TTL, TTL]);
    nodes[1]?.restore();
    expect(client.extra).toEqual([LONG_TTL, TTL, LONG_TTL]);
  });

  it('give the real TTL to a reconnected client before its new node exits', async () => {
    setPaused(true);
    connect('a').renew().disconnect({ byClient: false });
    const heir = connect('b', { node: nodes[0] }).open();
    await seconds(2);
    nodes[0]?.withdraw();
    await seconds(2);
    expect(heir.extra).toEqual([LONG_TTL, TTL]);
    expect(ledgers.get('leader')?.heirs).toMatchObject([{ id: '7', isWithdrawn: true }]);
  });

  it('reach a client that leaves a hung node after Resume', async () => {
    setPaused(true);
    connect('a').renew();
    await seconds(1);
    nodes[1]?.stop();
    setPaused(false);
    const heir = connect('b', { node: nodes[0] }).open();
    await seconds(1);
    expect(heir.extra).toEqual([TTL]);
  });

  it('do not wait for the search for a process', async () => {
    search = new Promise(() => {});
    setPaused(true);
    const client = connect('a').renew();
    await seconds(2);
    leases.clear();
    await seconds(1);
    expect(client.extra).toEqual([LONG_TTL, 0]);
  });

  it('are not sent to a library that may pair requests with responses', async () => {
    setPaused(true);
    const client = connect('a', { agent: 'tonic/0.12.3' }).renew();
    await seconds(TTL);
    setPaused(false);
    expect(client.extra).toEqual([]);
  });

  it('reach a client that reconnects to another node only after Resume, and no new client', async () => {
    setPaused(true);
    connect('a').renew().disconnect({ byClient: false });
    await seconds(5);
    setPaused(false);
    const heir = connect('b', { node: nodes[0] }).open();
    const stranger = connect('c', { node: nodes[0] }).renew();
    await seconds(1);
    leases.clear();
    await seconds(1);
    expect([heir.extra, stranger.extra]).toEqual([[TTL, 0], []]);
  });
});

describe('the lease of a client that has gone', () => {
  beforeEach(() => setPaused(true));

  it.each([
    ['an unknown process closes the connection', undefined, false],
    ['a proxy closes the connection', PROXY, false],
    ['a proxy exits', PROXY, true],
  ])('is revoked only once the program has restarted if %s', async (_, pid, exits) => {
    if (pid !== undefined) pids.set('a', pid);
    const client = connect('a').grant().renew();
    await seconds(2);
    client.disconnect();
    if (exits) exited.add(PROXY);
    connect('stranger', { agent: 'grpc-java/1.70.0' }).grant(9n);
    connect('command').grant(10n).disconnect();
    expect(await lifetimeSeconds()).toBe(Number.POSITIVE_INFINITY);
    restart();
    expect(await lifetimeSeconds()).toBe(3);
  });

  it.each([
    ['that has closed its connection', () => connect('b').renew()],
    ['that granted it for a worker', () => connect('b').grant()],
  ])('is kept for a live process %s', async (_, start) => {
    pids.set('a', 100).set('b', 101);
    const live = start();
    const worker = connect('a').renew();
    await seconds(2);
    live.disconnect();
    worker.disconnect();
    exited.add(100);
    restart();
    expect(await lifetimeSeconds()).toBe(Number.POSITIVE_INFINITY);
    exited.add(101);
    expect(await lifetimeSeconds()).toBe(1);
  });

  it('is kept for another program that connects for each renewal', async () => {
    pids.set('a', 100);
    const client = connect('a').renew();
    await seconds(2);
    connect('b', { agent: 'curl' }).renew().closeStream().disconnect({ byClient: false });
    await seconds(2);
    client.disconnect();
    exited.add(100);
    restart();
    expect(await lifetimeSeconds()).toBe(Number.POSITIVE_INFINITY);
  });

  it('is kept if the process that exited had only inherited the connection', async () => {
    pids.set('a', 100);
    const client = connect('a').renew();
    await seconds(2);
    exited.add(100);
    pids.set('a', 101);
    await seconds(1);
    client.disconnect({ byClient: false });
    expect(await lifetimeSeconds()).toBe(Number.POSITIVE_INFINITY);
  });

  it('is revoked immediately if the process of an HTTP client has exited', async () => {
    pids.set('a', 100);
    const client = connect('a', { agent: 'Patroni' }).renew().closeStream();
    await seconds(2);
    client.disconnect({ byClient: false });
    await seconds(2 * TTL);
    expect(leases.has('7')).toBe(true);
    exited.add(100);
    expect(await lifetimeSeconds()).toBe(1);
  });

  it('is revoked if a session is killed in its first second', async () => {
    const granter = connect('a', { node: nodes[0] }).grant();
    const session = connect('b').renew();
    await seconds(0.1);
    granter.disconnect();
    session.disconnect();
    restart();
    expect(await lifetimeSeconds()).toBe(3);
  });

  it('is revoked although the next run takes half a second to renew its own lease', async () => {
    const client = connect('a').grant().renew();
    await seconds(2);
    client.disconnect();
    restart();
    const next = connect('next').open();
    await seconds(0.8);
    next.closeStream();
    expect(await lifetimeSeconds()).toBe(2);
  });

  it('gets its full TTL if it was never renewed', async () => {
    pids.set('a', 100);
    const client = connect('a').grant();
    await seconds(2);
    client.disconnect();
    exited.add(100);
    expect(await lifetimeSeconds()).toBe(TTL + 1);
  });

  it('is kept after commands that grant it and renew it once', async () => {
    connect('a').grant().disconnect();
    await seconds(0.1);
    connect('b').renew().disconnect();
    restart();
    expect(await lifetimeSeconds()).toBe(Number.POSITIVE_INFINITY);
  });

  it.each([
    ['the server closed the connection', false, () => {}],
    ['a client reconnects without a request', true, () => connect('b', { node: nodes[0] }).open()],
    ['a command renews it afterwards', true, () => connect('b').renew().closeStream().disconnect()],
  ])('is kept if %s', async (_, byClient, afterwards) => {
    const client = connect('a').renew();
    await seconds(2);
    client.disconnect({ byClient });
    await seconds(0.5);
    afterwards();
    restart();
    expect(await lifetimeSeconds()).toBe(Number.POSITIVE_INFINITY);
  });

  it('is kept while another program renews it', async () => {
    connect('a', { node: nodes[0] }).renew();
    const second = connect('b').renew();
    await seconds(2);
    second.disconnect();
    restart();
    expect(await lifetimeSeconds()).toBe(Number.POSITIVE_INFINITY);
  });

  it('is not confused with a new lease of the same ID', async () => {
    const client = connect('a').renew();
    await seconds(2);
    client.disconnect();
    await seconds(0.5);
    connect('b', { node: nodes[0] }).grant();
    expect(await lifetimeSeconds()).toBe(Number.POSITIVE_INFINITY);
  });
});
