import { onTestFinished } from 'vitest';
import { startCluster } from '#hosts/testing/index.ts';
import { GrpcClients } from '../compat/support/grpc.ts';

/** Starts three nodes for the current test, and returns raw clients for each. A long timeout prevents elections. */
export async function threeNodes(): Promise<GrpcClients[]> {
  const cluster = await startCluster({ nodes: 3, flags: ['--election-timeout', '5000'] });
  const all = cluster.endpoints.map((url) => new GrpcClients({ address: new URL(url).host }));
  onTestFinished(() => {
    for (const clients of all) clients.close();
    return cluster.stop();
  });
  return all;
}
