/** Measures what a view costs the server when it opens, and then while it stays open. */
import { setTimeout as sleep } from 'node:timers/promises';
import { EtcdConnection } from '#remote/connection.ts';
import { COMPARISON, openView, withNewApp } from '../ui/new-app.ts';
import type { Baseline } from './scans.ts';
import { type Cost, keyOf, PREFIX, type Store } from './store.ts';

/** A view has finished loading when the server has been idle for this long. */
const LOADED_AFTER_MS = 2_000;
const WRITE_EVERY_MS = 1_000;

/** Each view has its route and the data that it may read. Views without keys have no baseline. */
export const VIEWS: Record<string, [route: string, ...data: Baseline[]]> = {
  // This view shows no cluster, so only the background checks run.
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
export function measureView(store: Store, route: string, openMs: number): Promise<ViewCost> {
  return withNewApp(async (app) => {
    const opening = await store.measure(async () => {
      await openView(app, store.url, route, 'kubernetes');
      await store.idle(LOADED_AFTER_MS);
    });
    const open = await measureWrites(store, openMs);
    return {
      ...opening,
      peakMib: Math.max(opening.peakMib, open.peakMib),
      openPercent: open.openPercent,
    };
  });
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
