import { expect, it, onTestFinished, vi } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { closedEndpoint } from '#base/testing/free-ports.ts';
import { ClusterRegistry } from '#supervisor/registry.ts';
import { removeDir, tempDir } from '#test/support/tools.ts';
import { openApp, TestClient } from '../testing/client.ts';
import { RunState } from './run-state.ts';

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

it('runs the default cluster at the next start if the app is killed just after saving it', async () => {
  const dir = tempDir();
  const app = await openApp(dir);
  const { create } = ClusterRegistry.prototype;
  const killed = vi.spyOn(ClusterRegistry.prototype, 'create');
  onTestFinished(async () => {
    killed.mockRestore();
    await app.close();
    removeDir(dir);
  });
  killed.mockImplementation(async function (this: ClusterRegistry, ...args) {
    await create.apply(this, args);
    throw new Error('killed');
  });
  await expect(app.startDefault()).rejects.toThrow('killed');
  expect((await RunState.open(dir, silentLogger)).shouldRun('dev')).toBe(true);
});
