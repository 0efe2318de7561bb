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

/** Makes every creation of a cluster fail just after its definition is saved, as a kill would. */
async function openKilledApp(wasMarkedRunning = false) {
  const dir = tempDir();
  await (await openApp(dir)).close();
  await (await RunState.open(dir, silentLogger)).set('dev', wasMarkedRunning);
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
  const isMarkedRunning = async () => (await RunState.open(dir, silentLogger)).shouldRun('dev');
  return { app, isMarkedRunning };
}

it('marks the default cluster as running even if the app is killed just after saving it', async () => {
  const { app, isMarkedRunning } = await openKilledApp();
  await expect(app.startDefault()).rejects.toThrow('killed');
  expect(await isMarkedRunning()).toBe(true);
});

it.each([true, false])(
  'records start: %s for a new cluster even if the app is killed just after saving it',
  async (start) => {
    const { app, isMarkedRunning } = await openKilledApp(!start);
    const input = { name: 'dev', nodes: 1, start } as const;
    await expect(new TestClient(app).call('clusters.createLocal', input)).rejects.toThrow();
    expect(await isMarkedRunning()).toBe(start);
  },
);
