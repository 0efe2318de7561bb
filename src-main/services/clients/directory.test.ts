import { describe, expect, it } from 'vitest';
import { OWN_USER_AGENT } from '#base/etcd-release.ts';
import type { NamedProcess } from '#base/processes/connection-owners.ts';
import { Caller, ClientsResponse } from '#proto/raftdeck/recorder.ts';
import { ClientDirectory } from './directory.ts';
import { identify, isLike } from './identity.ts';

const GO = 'grpc-go/1.79.3';
const caller = (address: string, userAgent = GO) => Caller.create({ address, userAgent });

function setUp(processes: Record<string, NamedProcess> = {}) {
  const time = { nowMs: 0 };
  const directory = new ClientDirectory(
    async (observations) => observations.map((one) => processes[one.caller.address]),
    () => time.nowMs,
  );
  const report = (...connections: Caller[]) =>
    directory.update([{ ...ClientsResponse.create({ connections }), node: 'n1', atMs: 0 }]);
  const entries = () => directory.views(false).map(({ name, pid, runs }) => [name, pid, runs]);
  return { time, report, entries };
}

it("gives a lease's holder the name that is found after its report", async () => {
  let finish: (found: NamedProcess[]) => void = () => {};
  const search = () =>
    new Promise<NamedProcess[]>((resolve) => {
      finish = resolve;
    });
  const directory = new ClientDirectory(search, () => 0, {
    wait: () => new Promise(setImmediate),
    onNamed: () => {},
  });
  const leases = [{ id: 10n, caller: caller('127.0.0.1:1') }];
  await directory.update([{ ...ClientsResponse.create({ leases }), node: 'n1', atMs: 0 }]);
  const holder = directory.holderOf('a');
  expect(holder).toMatchObject({ name: GO, isProvisional: true });
  expect(directory.isSearching).toBe(true);
  finish([{ pid: 7, name: 'vault' }]);
  await expect.poll(() => holder).toEqual({ id: 'p7', name: 'vault', pid: 7, isOwn: false });
  expect(directory.isSearching).toBe(false);
});

describe('the list of clients', () => {
  it('names the nodes that each client uses, and follows a change of node', async () => {
    const directory = new ClientDirectory(
      async (observations) => observations.map(() => undefined),
      () => 0,
    );
    const nodesAfter = async (byNode: Record<string, Caller[]>) => {
      const reports = Object.entries(byNode).map(([node, connections]) => ({
        ...ClientsResponse.create({ connections }),
        node,
        atMs: 0,
      }));
      await directory.update(reports);
      return Object.fromEntries(directory.views(false).map(({ name, nodes }) => [name, nodes]));
    };
    const patroni = (port: number) => caller(`127.0.0.1:${port}`, 'patroni');
    expect(
      await nodesAfter({ n2: [caller('127.0.0.1:1')], n1: [caller('127.0.0.1:2'), patroni(3)] }),
    ).toEqual({ [GO]: ['n1', 'n2'], patroni: ['n1'] });
    expect(await nodesAfter({ n3: [patroni(4)] })).toEqual({ [GO]: [], patroni: ['n3'] });
  });

  it('has one entry for each user agent and host where processes are unknown', async () => {
    const { report, entries } = setUp();
    await report(caller('127.0.0.1:1'), caller('::1:2'), caller('::ffff:172.17.0.2:3'));
    await report(caller('127.0.0.1:4'), caller('127.0.0.1:5', `orders/1.2 ${GO}`));
    expect(entries().map(([name]) => name)).toEqual([GO, 'orders/1.2', `${GO} @ 172.17.0.2`]);
  });

  it('joins the brief runs of a tool, but not its connected or long-lived processes', async () => {
    const pids = [1, 2, 3, 4];
    const { time, report, entries } = setUp(
      Object.fromEntries(pids.map((pid) => [`127.0.0.1:${pid}`, { pid, name: 'etcdctl' }])),
    );
    const open = (...ports: number[]) =>
      report(...ports.map((port) => caller(`127.0.0.1:${port}`)));
    await open(1, 2, 3, 4);
    time.nowMs = 60_000;
    await open(3, 4);
    await open(4);
    expect(entries()).toEqual([
      ['etcdctl', 4, []],
      ['etcdctl', null, ['p1', 'p2']],
      ['etcdctl', 3, []],
    ]);
  });
});

it('keeps the client of a known connection while the search for another one is slow', async () => {
  let nowMs = 0;
  let finishSearch = (): void => {};
  const search = new Promise<void>((resolve) => {
    finishSearch = resolve;
  });
  const directory = new ClientDirectory(
    async (observations) => {
      if (observations.length > 0) await search;
      return [];
    },
    () => nowMs,
  );
  const own = { node: 'n1', caller: caller('127.0.0.1:1', OWN_USER_AGENT) };
  await directory.learn([own]);
  const learned = directory.learn([own, { node: 'n1', caller: caller('127.0.0.1:2') }]);
  nowMs = 60_000;
  await directory.update([]);
  finishSearch();
  await learned;
  expect(directory.refOf(own)).toMatchObject({ isOwn: true });
});

it.each([
  ['patronictl', 'patroni', false],
  ['python3 order-worker.py', 'Order-Worker', true],
  ['python3 worker.py', '3', false],
  ['python3 worker.py', '4711', true],
  ['etcdctl', 'grpc-go', true],
  ['etcdctl', 'grpc-go/', true],
])('selects the client "%s" by "%s": %s', (name, typed, isSelected) => {
  expect(isLike(identify(caller('127.0.0.1:1'), { pid: 4711, name }), GO, typed)).toBe(isSelected);
});
