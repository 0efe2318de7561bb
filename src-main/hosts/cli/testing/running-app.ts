/** An open app that commands find through its data folder. Its local clusters run the real etcd. */
import { silentLogger } from '#base/logger.ts';
import { openApp } from '#services/testing/client.ts';
import { type ContractClient, clientOf } from '../../control/client.ts';
import { ControlServer } from '../../control/server.ts';

export interface RunningApp {
  client: ContractClient;
  close(nodes: 'stop' | 'leave'): Promise<void>;
}

export async function runningApp(dataDir: string): Promise<RunningApp> {
  const app = await openApp(dataDir);
  const server = await ControlServer.open(app, dataDir, silentLogger);
  return {
    client: clientOf(app),
    async close(nodes) {
      await server?.close();
      await app.close(nodes);
    },
  };
}
