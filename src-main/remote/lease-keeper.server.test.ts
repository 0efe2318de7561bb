import { type handleBidiStreamingCall, Server, ServerCredentials } from '@grpc/grpc-js';
import { afterEach, describe, expect, it } from 'vitest';
import { closedEndpoint } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import {
  type LeaseKeepAliveRequest,
  LeaseKeepAliveResponse,
  LeaseService,
} from '#proto/etcd/rpc.ts';
import { startMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { EtcdConnection } from './connection.ts';
import { LeaseKeeper, MAX_KEPT_ALIVE, renewOnce } from './lease-keeper.ts';
import { hasEtcd } from './testing/etcd.ts';

const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

async function start() {
  const etcd = await startMember('etcd');
  cleanups.push(() => etcd.dispose());
  const connection = new EtcdConnection([etcd.clientUrl]);
  cleanups.push(() => connection.dispose());
  const gone: bigint[] = [];
  const keeper = new LeaseKeeper(connection, (id) => gone.push(id));
  cleanups.push(() => keeper.dispose());
  const grant = async (TTL: number) => (await connection.leaseGrant({ TTL, ID: 0n })).ID;
  const ttl = async (id: bigint) => (await connection.leaseTimeToLive(id, false)).TTL;
  return { etcd, connection, keeper, gone, grant, ttl };
}

describe.skipIf(!hasEtcd)('LeaseKeeper with a real etcd', () => {
  it('keeps a lease alive beyond its TTL until it is removed', inFull, async () => {
    const { keeper, grant, ttl } = await start();
    const [keptAlive, left] = [await grant(2), await grant(2)];
    keeper.add(keptAlive);
    await until('the other ended', async () => ((await ttl(left)) < 0 ? true : undefined));
    expect(await ttl(keptAlive)).toBeGreaterThanOrEqual(0);
    keeper.remove(keptAlive);
    await until('it ended, too', async () => ((await ttl(keptAlive)) < 0 ? true : undefined));
  });

  it('resumes renewals after a server restart', inFull, async () => {
    const { etcd, keeper, grant, ttl } = await start();
    const keptAlive = await grant(5);
    keeper.add(keptAlive);
    await etcd.kill();
    await etcd.start();
    const other = await grant(5);
    await until('the other ended', async () => ((await ttl(other)) < 0 ? true : undefined));
    expect(await ttl(keptAlive)).toBeGreaterThan(0);
  });

  it('reports a revoked lease and stops renewing it', async () => {
    const { connection, keeper, gone, grant } = await start();
    const keptAlive = await grant(60);
    await connection.leaseRevoke(keptAlive);
    keeper.add(keptAlive);
    await until('the notification', () => gone.length > 0);
    expect(gone).toEqual([keptAlive]);
    expect(keeper.has(keptAlive)).toBe(false);
  });

  it('renewOnce returns the TTL, and fails with NotFound for a revoked lease', async () => {
    const { connection, grant } = await start();
    const id = await grant(30);
    expect(await renewOnce(connection, id)).toBe(30);
    await connection.leaseRevoke(id);
    await expect(renewOnce(connection, id)).rejects.toMatchObject({ code: 'NotFound' });
  });
});

/** Starts a server that renews every lease for 7 s, but never responds on the first `silentStreams` streams. */
async function leaseServer(silentStreams: number): Promise<string> {
  let streams = 0;
  const server = new Server();
  const { leaseKeepAlive } = LeaseService;
  const renew: handleBidiStreamingCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> = (call) => {
    const responses = streams++ >= silentStreams;
    call.on('error', () => {});
    call.on('data', ({ ID }: LeaseKeepAliveRequest) => {
      if (responses) call.write({ ...LeaseKeepAliveResponse.create(), ID, TTL: 7 });
    });
  };
  server.addService({ leaseKeepAlive }, { leaseKeepAlive: renew });
  const port = await new Promise<number>((resolve) => {
    const { createInsecure } = ServerCredentials;
    server.bindAsync('127.0.0.1:0', createInsecure(), (_, bound) => resolve(bound));
  });
  cleanups.push(() => server.forceShutdown());
  return `127.0.0.1:${port}`;
}

describe('renewOnce', () => {
  it('retries on another member if one does not respond', async () => {
    const urls = [await leaseServer(Number.POSITIVE_INFINITY), await leaseServer(0)];
    const connection = new EtcdConnection(urls);
    cleanups.push(() => connection.dispose());
    expect(await renewOnce(connection, 1n)).toBe(7);
  });

  it('retries on the only endpoint, because a proxy may have lost the request', async () => {
    const connection = new EtcdConnection([await leaseServer(1)]);
    cleanups.push(() => connection.dispose());
    expect(await renewOnce(connection, 1n)).toBe(7);
  });
});

describe('LeaseKeeper', () => {
  it('rejects more leases than its limit', async () => {
    const connection = new EtcdConnection([await closedEndpoint()]);
    const keeper = new LeaseKeeper(connection, () => {});
    for (let i = 1; i <= MAX_KEPT_ALIVE; i++) keeper.add(BigInt(i));
    expect(() => keeper.add(0n)).toThrow(/cannot keep more than 1000 leases alive/);
    keeper.dispose();
    connection.dispose();
  });
});
