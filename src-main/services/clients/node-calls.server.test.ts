import { expect, it } from 'vitest';
import { systemClock } from '#base/clock.ts';
import { silentLogger } from '#base/logger.ts';
import type { NodeView } from '#contract/overview/overview.ts';
import { healthService } from '#node/api/health.ts';
import { createH2Server } from '#node/rpc/h2/server.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { NodeCalls } from './node-calls.ts';

it('suggests a local cluster for a server that has no recorder', async () => {
  const server = createH2Server({
    services: [healthService()],
    listen: [{ host: '127.0.0.1', port: 0 }],
    maxReceiveBytes: 1_024,
    logger: silentLogger,
  });
  const url = `http://127.0.0.1:${(await server.start())[0]?.port}`;
  const etcd = new EtcdConnection([url]);
  try {
    const nodes = () => [{ name: 'n1', process: null } as NodeView];
    const calls = new NodeCalls({ etcd, clock: systemClock, nodes, urlOf: () => url });
    expect(calls.coverage()).toBeNull();
    await calls.round(async () => void (await etcd.clients(url, Buffer.alloc(0))));
    await calls.settled();
    expect(calls.coverage()?.[0]?.problem).toMatchObject({
      message: expect.stringContaining('member n1 is not a Raftdeck node'),
      hint: 'Run your client against a local cluster of Raftdeck nodes.',
    });
  } finally {
    etcd.dispose();
    await server.stop(0);
  }
});
