/** Measures what a view costs the server when it opens, and then while it stays open. */
import { setTimeout as sleep } from 'node:timers/promises';
import { connectToApp } from '#hosts/control/client.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { openInBrowser, serve } from '../../e2e/hosts.ts';
import { removeDir, tempDir } from '../../support/tools.ts';
import type { Baseline } from './scans.ts';
import { type Cost, keyOf, PREFIX, type Store } from './store.ts';

/** A view has finished loading when the server has been idle for this long. */
const LOADED_AFTER_MS = 2_000;
const WRITE_EVERY_MS = 1_000;

/** This view shows no cluster, so only the background checks run. */
const COMPARISON = 'notes';

/** Each view has its route and the data that it may read. Views without keys have no baseline. */
export const VIEWS: Record<string, [route: string, ...data: Baseline[]]> = {
  Comparison: [COMPARISON],
  Overview: ['overview'],
  Keys: ['keys', 'names'],
  Watch: [`watch?key=${PREFIX}&prefix=1`],
  History: ['history', 'history'],
  Leases: ['leases'],
  Storage: ['storage', 'names'],
  Kubernetes: ['kubernetes', 'history'],
  Raft: ['raft'],
  Users: ['users'],
};

export interface ViewCost extends Cost {
  /** The CPU use while the view stays open, in % of a core. */
  openPercent: number;
}

/** Opens the view in a new app, so that nothing is cached. */
export async function measureView(store: Store, route: string, openMs: number): Promise<ViewCost> {
  const dataDir = tempDir();
  const served = await serve(dataDir);
  const stop = () => served.process.kill();
  process.once('exit', stop);
  const { page, close } = await openInBrowser(served);
  try {
    const app = await connectToApp(dataDir);
    if (app === null) throw new Error('the app has exited');
    const opening = await store.measure(async () => {
      const { id } = await app.call('clusters.addRemote', { name: 'far', endpoints: [store.url] });
      await page.getByTestId('sidebar-far').click();
      await page.getByTestId('nav-kubernetes').waitFor();
      if (route === COMPARISON) {
        await page.evaluate(`location.hash = '#/${route}'`);
        await page.getByTestId('nav-kubernetes').waitFor({ state: 'detached' });
      } else {
        await page.evaluate(`location.hash = '#/c/${id}/${route}'`);
        await page.locator(`[data-testid=nav-${route.split('?')[0]}][aria-current]`).waitFor();
      }
      await store.idle(LOADED_AFTER_MS);
    });
    app.close();
    const open = await measureWrites(store, openMs);
    return {
      ...opening,
      peakMib: Math.max(opening.peakMib, open.peakMib),
      openPercent: open.openPercent,
    };
  } finally {
    await close();
    process.off('exit', stop);
    removeDir(dataDir);
  }
}

/** Measures the server under a trickle of writes, because views poll less often while nothing changes. */
export async function measureWrites(store: Store, durationMs: number): Promise<ViewCost> {
  const etcd = new EtcdConnection([store.url]);
  const startedAtMs = performance.now();
  const { cpuSeconds, peakMib } = await store.measure(async () => {
    while (performance.now() - startedAtMs < durationMs) {
      await etcd.put({ key: Buffer.from(keyOf(1)), value: Buffer.from('changed') });
      await sleep(WRITE_EVERY_MS);
    }
  });
  etcd.dispose();
  const seconds = (performance.now() - startedAtMs) / 1_000;
  return { cpuSeconds: 0, peakMib, openPercent: (100 * cpuSeconds) / seconds };
}
