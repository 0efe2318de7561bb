import { expect, it, vi } from 'vitest';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import type { ContractClient } from '../../control/client.ts';
import { listTable } from './cluster-report.ts';
import { leaderBy, waitForStart } from './cluster-state.ts';

/** Returns a client whose cluster has a quorum, while its third node passes through these states. */
function clientWith(states: string[]): ContractClient {
  const toNode = (name: string, state = 'running') => ({
    name,
    term: 2,
    process: { state, lastExit: 'exited with code 2' },
  });
  const toOverview = () => ({
    cluster: { name: 'dev', kind: 'local', engine: 'bundled', health: 'degraded', findings: [] },
    leader: 'n1',
    quorum: 2,
    nodes: [toNode('n1'), toNode('n2'), toNode('n3', states[0])],
  });
  const follow = async (_name: string, _input: object, isLast: (item: object) => boolean) => {
    while (!isLast(toOverview()) && states.length > 1) states.shift();
  };
  return { follow } as unknown as ContractClient;
}

it('a start waits for a node that listens later than the quorum', async () => {
  const { nodes } = await waitForStart(
    clientWith(['backoff', 'starting', 'running']),
    'dev',
    'dev',
  );
  expect(nodes[2]?.process?.state).toBe('running');
});

it.each(['crashed', 'backoff', 'starting'])('a start fails if a node stays %s', async (state) => {
  await expect(waitForStart(clientWith(['starting', state]), 'dev', 'dev')).rejects.toThrow(
    'dev is running, but n3 does not listen (exited with code 2)',
  );
});

it('a start fails if the leader of its first overview is outdated', async () => {
  const nodes = ['n1', 'n2', 'n3'].map((name) => ({
    name,
    term: 2,
    process: { state: 'running' },
  }));
  const cluster = { name: 'dev', kind: 'local', engine: 'bundled' };
  const overviews = [
    { cluster: { ...cluster, health: 'starting' }, leader: 'n1', quorum: 2, nodes },
    { cluster: { ...cluster, health: 'noQuorum', findings: [] }, leader: null, quorum: 2, nodes },
  ];
  const follow = async (_name: string, _input: object, isLast: (item: unknown) => boolean) => {
    isLast(overviews.length > 1 ? overviews.shift() : overviews[0]);
  };
  await expect(waitForStart({ follow } as unknown as ContractClient, 'dev', 'dev')).rejects.toThrow(
    'dev has no leader',
  );
});

it.each([
  ['unreachable', true, 'unknown without a login'],
  ['unreachable', undefined, 'unreachable'],
  ['stopped', true, 'stopped'],
])(
  'a cluster with the health %s and needsLogin %s is listed as "%s"',
  (health, needsLogin, text) => {
    const cluster = { id: 'dev', name: 'dev', health, needsLogin, endpoints: [] };
    const [, row] = listTable([{ cluster, leader: null } as unknown as ClusterOverview]).split(
      '\n',
    );
    expect(row?.split(/ {2,}/)[1]).toBe(text);
  },
);

it("ends the wait for a leader as soon as another server responds on a node's port", async () => {
  const cluster = { name: 'dev', kind: 'local', engine: 'binary', health: 'starting' };
  const overviews = [undefined, true].map((hasOtherServer) => {
    const process = { state: 'starting', hasOtherServer };
    const nodes = [{ name: 'n1', clientUrl: 'http://127.0.0.1:7', process }];
    return { cluster, leader: null, quorum: 1, nodes } as unknown as ClusterOverview;
  });
  const waitFor = vi.fn(
    async (holds) => overviews.find(holds) ?? expect.unreachable('the wait timed out'),
  );
  await expect(leaderBy(waitFor, '')).rejects.toMatchObject({
    code: 'PortInUse',
    message: expect.stringContaining('not started with the arguments of node n1'),
    hint: expect.stringContaining('connections add NAME --endpoints http://127.0.0.1:7'),
  });
});
