import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from '@playwright/test';
import { SHARED_WORKSPACE } from '#contract/app/shared.ts';
import { connectToApp } from '#hosts/control/client.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { ClusterRegistry } from '#supervisor/registry.ts';
import { freeBasePort, removeDir, tempDir } from '../support/cluster.ts';
import { closeChromium, launchApp, openInBrowser, type RunningApp, serve } from './hosts.ts';

const dev = { clusterId: 'dev' };
/** As both the start and the end of a range, this selects all keys. */
const ZERO = Buffer.alloc(1);
const DELETE_TIMEOUT_MS = 30_000;

/** Long enough that a node starved of CPU does not start an election, and short enough to wait for a failover. */
const TIMING = { heartbeatMs: 100, electionMs: 2_000 };

/** Returns the revision of the deletion. */
async function deleteAllKeys(endpoints: string[]): Promise<number> {
  const etcd = new EtcdConnection(endpoints, { timeoutMs: DELETE_TIMEOUT_MS });
  try {
    const { header } = await etcd.deleteRange({ key: ZERO, rangeEnd: ZERO });
    return header?.revision ?? 0;
  } finally {
    etcd.dispose();
  }
}

/** Creates `dev` as the first run would, but with a long election timeout. */
export async function createDev(dataDir: string): Promise<void> {
  const registry = await ClusterRegistry.open(dataDir);
  try {
    await registry.create({
      name: 'dev',
      nodes: 3,
      basePort: await freeBasePort(6),
      timing: TIMING,
    });
  } finally {
    await registry.close();
  }
  const running = { schemaVersion: 1, clusterIds: [dev.clusterId] };
  await writeFile(join(dataDir, 'running.json'), JSON.stringify(running));
}

interface Running {
  open(): Promise<RunningApp>;
  leave(app: RunningApp): Promise<void>;
  end(): Promise<unknown>;
}

async function inBrowser(dataDir: string): Promise<Running> {
  const served = await serve(dataDir);
  return {
    open: () => openInBrowser(served),
    leave: ({ page }) => page.context().close(),
    async end() {
      await closeChromium();
      await served.stop();
    },
  };
}

/** Electron's window has one page and one profile. */
async function inWindow(dataDir: string): Promise<Running> {
  const app = await launchApp('electron', dataDir);
  let isUsed = false;
  return {
    async open() {
      // Reload only now, after the cleanup, so that the UI loads the reset settings.
      if (isUsed) await app.page.reload();
      isUsed = true;
      return app;
    },
    async leave({ page }) {
      await page.evaluate("localStorage.clear(); history.replaceState(null, '', '/index.html')");
    },
    end: () => app.close(),
  };
}

/**
 * The app that most tests of a worker share, because its processes take seconds to start. Playwright replaces the
 * worker after a failure, so a failed test's state cannot affect other tests.
 */
export class SharedApp {
  readonly dataDir: string = tempDir();
  readonly #start: () => Promise<Running>;
  #running: Promise<Running> | undefined;

  constructor(project: string) {
    this.#start = async () => {
      await createDev(this.dataDir);
      return project === 'browser' ? inBrowser(this.dataDir) : inWindow(this.dataDir);
    };
  }

  /** Opens a page as a first-time user. `leave` closes the page and resets the app. */
  async open(): Promise<RunningApp> {
    this.#running ??= this.#start();
    return (await this.#running).open();
  }

  async leave(app: RunningApp): Promise<void> {
    await (await this.#running)?.leave(app);
    await this.#tidy();
  }

  /** Resets the app to its first-run state, except for the revision. */
  async #tidy(): Promise<void> {
    const app = await connectToApp(this.dataDir);
    if (app === null) throw new Error('the app that tests share is gone');
    try {
      await app.call('settings.set', {
        language: 'system',
        theme: 'system',
        confirmStop: true,
        hideValues: false,
        shell: 'system',
      });
      for (const { id: clusterId } of await app.call('clusters.list', {})) {
        if (clusterId === dev.clusterId) continue;
        // A removal that the test's last click started may have finished since the list was read.
        await app.call('clusters.remove', { clusterId, deleteData: true }).catch((error) => {
          if (error.code !== 'NotFound') throw error;
        });
      }
      await app.follow('workspace.follow', {}, async (entries) => {
        // The other entries belong to a cluster whose removal is still running, and go with it.
        const isKept = (id: string) => id === dev.clusterId || id === SHARED_WORKSPACE;
        for (const entry of entries.filter(({ clusterId }) => isKept(clusterId))) {
          await app.call('workspace.set', { ...entry, value: null });
        }
        return true;
      });
      app.confirm = 'dev';
      await app.call('clusters.unguard', dev);
      await app.call('clusters.start', dev);
      let endpoints: string[] = [];
      await app.follow('cluster.overview', dev, ({ cluster, nodes }) => {
        endpoints = nodes.map(({ clientUrl }) => clientUrl);
        return cluster.health === 'healthy';
      });
      // The overview has its own connections. The other connections may take longer to be ready after a start.
      await expect(() => app.call('keys.count', { ...dev, key: ZERO })).toPass();
      await app.follow('leases.follow', dev, async ({ added }) => {
        const ids = added.split(' ').filter(Boolean);
        if (ids.length > 0) await app.call('leases.revoke', { ...dev, ids });
        return true;
      });
      await app.follow('keys.operations', dev, async (all) => {
        for (const { id } of all) await app.call('keys.forget', { ...dev, id });
        return true;
      });
      // Create a new revision to compact to, because the latest one may already be compacted.
      await app.call('keys.put', { ...dev, key: ZERO, value: ZERO });
      const revision = await deleteAllKeys(endpoints);
      await app.call('clients.clear', dev);
      await app.call('storage.compact', { ...dev, revision, physical: false });
    } finally {
      app.close();
    }
  }

  async end(): Promise<void> {
    await (await this.#running)?.end();
    removeDir(this.dataDir);
  }
}
