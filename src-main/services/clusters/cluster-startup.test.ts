import { expect, it, onTestFinished } from 'vitest';
import { closedEndpoint } from '#base/testing/free-ports.ts';
import { removeDir, tempDir } from '#test/support/tools.ts';
import { openApp, TestClient } from '../testing/client.ts';

it.each([
  [[], ['dev']],
  [['prod'], ['prod']],
])(
  'with the saved connections %j, the first start has the clusters %j',
  async (saved, expected) => {
    const dir = tempDir();
    const app = await openApp(dir);
    onTestFinished(async () => {
      await app.close();
      removeDir(dir);
    });
    await app.settings.set({ startClusters: 'none' });
    const endpoints = [await closedEndpoint()];
    for (const name of saved)
      await new TestClient(app).call('clusters.addRemote', { name, endpoints });
    await app.startDefault();
    expect(app.clusters.list().map(({ name }) => name)).toEqual(expected);
  },
);
