import { readdir, readFile, realpath, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';
import type { Disposable } from '#base/disposable.ts';
import { errorMessage } from '#base/errors.ts';
import { checkPid } from '#base/fs/liveness.ts';
import { isLeaseExpiryPaused, leasePauseFile } from '#base/lease-pause.ts';
import { Sequencer } from '#base/sequencer.ts';
import {
  RECORD_FILE,
  TEST_FOLDER_PREFIX,
  type TestClusterRecord,
} from '#base/test-cluster-record.ts';
import type { ClusterTraits, TlsFacts } from '#contract/clusters/summary.ts';
import { Access } from '#remote/access.ts';
import { Poller } from '../shared/poller.ts';
import { Cluster } from './cluster.ts';
import { type ClusterContext, operationsDir, removeCluster } from './cluster-context.ts';

const POLL_MS = 2_000;

/** Built on first use, because most starts of the app find no record. */
const recordSchema = (): z.ZodType<TestClusterRecord> =>
  z.object({
    id: z.string().regex(/^test_[\da-f]{1,32}$/),
    dataDir: z.string(),
    pid: z.number().int().positive(),
    startTicks: z.string().optional(),
    pidNamespace: z.string().optional(),
    cwd: z.string(),
    endpoints: z.array(z.string().regex(/^https?:\/\/127\.0\.0\.1:\d{1,5}$/)).min(1),
    clientHost: z.object({ name: z.string(), address: z.string() }).optional(),
    tls: z.object({ ca: z.string().optional(), cert: z.string().optional() }).optional(),
  });

interface Listed {
  record: TestClusterRecord;
  cluster: Cluster;
}

/** Lists the running clusters of `raftdeck run` and `raftdeck/testing`, which other processes own. */
export class TestClusters {
  readonly #context: ClusterContext;
  readonly #poller: Poller;
  readonly #scans = new Sequencer();
  /** By folder. */
  readonly #listed = new Map<string, Listed>();
  #isClosed = false;

  constructor(context: ClusterContext) {
    this.#context = context;
    const { clock } = context.times;
    this.#poller = new Poller({ read: () => this.refresh(), intervalMs: POLL_MS, clock });
  }

  /** Adds the clusters that have started, and removes those whose owner has stopped them or has exited. */
  refresh(): Promise<void> {
    return this.#scans.take(() =>
      this.#scan().catch((error: unknown) =>
        this.#context.logger.warn('cannot list the test clusters', { error: errorMessage(error) }),
      ),
    );
  }

  /** Refreshes the list regularly until the result is disposed of. */
  poll(): Disposable {
    return this.#poller.follow(() => {});
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#poller.dispose();
    await this.#scans.idle;
  }

  async #scan(): Promise<void> {
    if (this.#isClosed) return;
    const names = await readdir(tmpdir()).catch(() => []);
    const folders = names
      .filter((name) => name.startsWith(TEST_FOLDER_PREFIX))
      .map((name) => join(tmpdir(), name));
    for (const [folder, { record, cluster }] of this.#listed) {
      if (folders.includes(folder) && hasOwner(record)) continue;
      this.#listed.delete(folder);
      const { secrets } = this.#context.profiles;
      await removeCluster(this.#context, cluster, () => secrets.forget(record.id));
    }
    for (const folder of folders) {
      const record = this.#listed.has(folder) ? undefined : await this.#read(folder);
      if (record === undefined || this.#isClosed || this.#context.clusters.find(record.id))
        continue;
      this.#listed.set(folder, { record, cluster: this.#open(folder, record) });
    }
  }

  /** Returns undefined unless the folder has a running cluster of this user and this data folder. */
  async #read(folder: string): Promise<TestClusterRecord | undefined> {
    try {
      // Every user can create folders there.
      if (process.getuid && (await stat(folder)).uid !== process.getuid()) return undefined;
      const text = await readFile(join(folder, RECORD_FILE), 'utf8');
      const record = recordSchema().parse(JSON.parse(text));
      const own = await realpath(this.#context.registry.dataDir);
      return (await realpath(record.dataDir)) === own && hasOwner(record) ? record : undefined;
    } catch {
      // The cluster is still starting, or is being deleted.
      return undefined;
    }
  }

  #open(folder: string, record: TestClusterRecord): Cluster {
    const { id, pid, cwd, endpoints, clientHost, tls: files } = record;
    const { clusters, preferences, profiles, registry, times } = this.#context;
    const file = (path?: string) => (path === undefined ? null : ({ kind: 'file', path } as const));
    const [ca, cert] = [file(files?.ca), file(files?.cert)];
    // The test's own server certificate has a CA and a host name that only the test knows.
    const tls = {
      ca,
      cert,
      key: cert,
      serverName: null,
      skipVerify: ca === null,
    } satisfies TlsFacts;
    const traits = (): ClusterTraits => ({
      name: id,
      engine: 'bundled',
      throwAway: false,
      test: { pid, cwd },
      clientHost,
      tls: files && tls,
      user: profiles.localSettings(id).user?.name,
      isLeaseExpiryPaused: isLeaseExpiryPaused(leasePauseFile(folder)) || undefined,
      ...preferences.of(id),
    });
    const own = files && {
      tls: { skipVerify: tls.skipVerify, ...(ca && { ca }), ...(cert && { cert, key: cert }) },
    };
    const access = new Access({ ...own, ...profiles.localSettings(id) }, times.clock);
    const target = { id, endpoints, access, test: { folder, settings: own ?? {} } };
    return clusters.add(Cluster.remote(target, traits, operationsDir(registry, id), times));
  }
}

function hasOwner({ pid, startTicks, pidNamespace }: TestClusterRecord): boolean {
  return checkPid({ pid, startTime: startTicks, pidNamespace }) === 'running';
}
