import { createServer, Server } from 'node:net';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { freeBasePort, freePorts } from '#base/testing/free-ports.ts';
import { composeDefinition } from '../definition.ts';
import { claimAsOther } from '../testing/claims.ts';
import { findPortOwner } from './port-owner.ts';
import { appBasePort, checkPorts, findFreeBlock, preferredPeerBase, probePort } from './ports.ts';

async function occupy(port = 0): Promise<number> {
  const server: Server = createServer();
  await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve));
  onTestFinished(() => new Promise<void>((resolve) => server.close(() => resolve())));
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('no TCP address');
  return address.port;
}

describe('port allocation', () => {
  it('distinguishes a free port from one in use', async () => {
    const [port = 0] = await freePorts(1);
    expect(await probePort(port)).toBeNull();
    await occupy(port);
    expect(await probePort(port)).toBe('EADDRINUSE');
  });

  it('names the port, node and owner of a collision', async () => {
    const port = await occupy();
    const [other = 0] = await freePorts(1);
    const definition = composeDefinition({ id: 'x', name: 'x', nodes: 1, basePort: 20_000 });
    const node = { name: 'n1', clientPort: other, peerPort: port, dataDir: 'd' };
    const error = await checkPorts(definition, [node]).catch((e: unknown) => e);
    expect(error).toMatchObject({ code: 'PortInUse' });
    expect(String(error)).toContain(`peer port ${port} of node n1 is in use`);
    if (process.platform === 'linux') expect(String(error)).toContain(`pid ${process.pid}`);
  });

  it.runIf(process.platform === 'linux')('finds no owner for a free port', async () => {
    const [port = 0] = await freePorts(1);
    expect(await findPortOwner(port)).toBeNull();
  });

  it('skips blocks that contain a used or excluded port', async () => {
    const from = await findFreeBlock(5, 20_000);
    await occupy(from + 3);
    const second = await findFreeBlock(5, from);
    expect(second).toBeGreaterThanOrEqual(from + 10);
    expect(await findFreeBlock(5, second, new Set([second + 9]))).toBeGreaterThanOrEqual(
      second + 10,
    );
  });

  it('fails with NoFreePorts if no block is left', async () => {
    await expect(findFreeBlock(3, 65_533)).rejects.toMatchObject({ code: 'NoFreePorts' });
  });
});

describe('port allocation beside another Raftdeck process', () => {
  let basePort = 0;
  const stored = () => composeDefinition({ id: 'x', name: 'x', nodes: 1, basePort });

  beforeEach(async () => {
    basePort = await freeBasePort(12);
  });

  it('does not bind a claimed port to probe it', async () => {
    await claimAsOther(basePort);
    const listen = vi.spyOn(Server.prototype, 'listen');
    onTestFinished(() => listen.mockRestore());
    expect(await findFreeBlock(1, basePort)).toBe(basePort + 10);
    const bound = listen.mock.calls.map(([{ port }]) => port);
    expect(bound).toEqual([basePort + 10, basePort + 11]);
  });

  it('keeps no claim on a block that is in use', async () => {
    await occupy(basePort + 1);
    await findFreeBlock(1, basePort);
    expect(await claimAsOther(basePort)).toBe(true);
    expect(await claimAsOther(basePort + 10)).toBe(false);
  });

  it('lets a stored cluster use a free port that is still claimed, and claims its others', async () => {
    await claimAsOther(basePort);
    await expect(checkPorts(stored())).resolves.toBeUndefined();
    expect(await claimAsOther(basePort + 1)).toBe(false);
  });
});

it.each([
  [1, [2379, 2380, 2381, 2382, 2389, 2479, 3379, 4001, 12379, 12380, 22379, 23790, 32379]],
  [7, [2379, 2380, 2479, 3379, 4001, 12379, 22379, 23790, 32379, 42379]],
])(
  'gives stopped clusters of %i nodes on different ports different peer ports',
  (nodes, chosen) => {
    const peers = new Set<number>();
    for (const port of chosen) {
      const basePort = preferredPeerBase(port);
      const definition = composeDefinition({ id: 'x', name: 'x', nodes, basePort, port });
      for (const { peerPort } of definition.nodes) peers.add(peerPort);
    }
    expect(peers.size).toBe(nodes * chosen.length);
    expect([...peers].filter((port) => chosen.includes(port))).toEqual([]);
  },
);

it('uses RAFTDECK_BASE_PORT as the base port only if it is valid', () => {
  expect(appBasePort({})).toBe(24_790);
  expect(appBasePort({ RAFTDECK_BASE_PORT: '31000' })).toBe(31_000);
  for (const wrong of ['', '80', '70000', '2.5e3x', '1024.5']) {
    expect(appBasePort({ RAFTDECK_BASE_PORT: wrong })).toBe(24_790);
  }
});
