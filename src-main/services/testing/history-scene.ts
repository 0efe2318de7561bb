import { onTestFinished } from 'vitest';
import { until } from '#base/testing/wait.ts';
import type { CallInput } from '#contract/calls.ts';
import type { HistoryFilter } from '#contract/history/history.ts';
import type { StreamInput, StreamItem, StreamName } from '#contract/streams.ts';
import { etcdctl } from '#remote/testing/etcdctl.ts';
import { removeDir, TestCluster, tempDir } from '#test/support/cluster.ts';
import type { App } from '../app/app.ts';
import { bytes, openApp, TestClient } from './client.ts';

export function below(prefix: string, more: Partial<HistoryFilter> = {}): HistoryFilter {
  return { prefix: bytes(prefix), isKey: false, onlyDeletions: false, ...more };
}

/** Returns the last item of a stream, or throws its error. */
export async function finalItem<N extends StreamName>(
  client: TestClient,
  name: N,
  input: StreamInput<N>,
): Promise<StreamItem<N>> {
  const { items, ends } = client.open(name, input);
  await until(name, () => ends.length > 0);
  const last = items.at(-1);
  if (ends[0] || last === undefined) throw ends[0];
  return last;
}

/** An empty etcd and an app that is connected to it. Both are removed when the test finishes. */
export class HistoryScene {
  readonly etcd: TestCluster;
  client: TestClient;
  clusterId = '';
  readonly #dataDir: string;
  #app: App;
  #connections = 0;

  private constructor(etcd: TestCluster, dataDir: string, app: App) {
    this.etcd = etcd;
    this.#dataDir = dataDir;
    this.#app = app;
    this.client = new TestClient(app);
  }

  static async start(count = 1): Promise<HistoryScene> {
    const etcd = await TestCluster.start({ engine: 'etcd', count });
    const dataDir = tempDir();
    const scene = new HistoryScene(etcd, dataDir, await openApp(dataDir));
    onTestFinished(async () => {
      await scene.#app.close();
      await etcd.dispose();
      removeDir(dataDir);
    });
    await scene.connect();
    return scene;
  }

  async connect(options: Partial<CallInput<'clusters.addRemote'>> = {}): Promise<void> {
    const name = `shop${++this.#connections}`;
    const endpoints = this.etcd.members.map(({ clientUrl }) => clientUrl);
    const cluster = await this.client.call('clusters.addRemote', { name, endpoints, ...options });
    this.clusterId = cluster.id;
  }

  async whileClosed(work: () => unknown): Promise<void> {
    await this.#app.close();
    await work();
    this.#app = await openApp(this.#dataDir);
    this.client = new TestClient(this.#app);
  }

  ctl(...args: string[]): string {
    return etcdctl('--endpoints', this.etcd.at(0).clientUrl, ...args);
  }

  page(filter = below('')) {
    return this.client.call('history.page', { clusterId: this.clusterId, filter });
  }

  operation(id: string) {
    const { clusterId } = this;
    return this.client.call('history.operation', { clusterId, id, filter: below('') });
  }

  async preview(revision: number, filter = below(''), includesLeased = false, names?: string[]) {
    const keys = names?.map(bytes);
    const input = { clusterId: this.clusterId, filter, revision, rules: { includesLeased }, keys };
    const check = await finalItem(this.client, 'history.revertCheck', input);
    const { revision: checkedAt, digest } = check;
    const run = () => finalItem(this.client, 'history.revert', { ...input, checkedAt, digest });
    return { ...check, run };
  }

  undo(id: string) {
    return finalItem(this.client, 'keys.bulkUndo', { clusterId: this.clusterId, id });
  }
}
