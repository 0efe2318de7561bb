/** The fixture shared by the checks of one combination: the app and one cluster in one connection setup. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { prefixEnd } from '#base/bytes.ts';
import { silentLogger } from '#base/logger.ts';
import { until } from '#base/testing/wait.ts';
import type { CallInput, CallName, CallOutput } from '#contract/calls.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import type { StreamInput, StreamItem, StreamName } from '#contract/streams.ts';
import { type App, createApp } from '#services/app/app.ts';
import { bytes, TestClient, text } from '#services/testing/client.ts';
import type { TestMember } from '../support/cluster.ts';
import type { Server } from './servers.ts';
import { type Opened, TOPOLOGIES, type Topology, type TopologyName } from './topologies.ts';

type Of<Input> = Omit<Input, 'clusterId'>;

/** The prefix of all test keys. The least privileged user has access to it too. */
export const ROOT = '/app/';

interface Parts {
  server: Server;
  topologyName: TopologyName;
  opened: Opened;
  app: App;
  client: TestClient;
  clusterId: string;
  dir: string;
}

export class Scene {
  readonly #parts: Parts;

  private constructor(parts: Parts) {
    this.#parts = parts;
  }

  static async open(server: Server, topologyName: TopologyName): Promise<Scene> {
    const opened: Opened = await TOPOLOGIES[topologyName].open(server);
    const dir = await mkdtemp(join(tmpdir(), 'raftdeck-matrix-'));
    const options = {
      dataDir: join(dir, 'data'),
      hostKind: 'browser',
      logger: silentLogger,
    } as const;
    const app = await createApp(options);
    const client = new TestClient(app);
    const added = await client.call('clusters.addRemote', {
      name: topologyName,
      ...accessOf(opened),
    });
    if (opened.onceSeen !== undefined) {
      const seesAll = ({ cluster }: ClusterOverview) => cluster.upCount === opened.members.length;
      await client.overviewWhere(added.id, seesAll, 'all members are seen');
      opened.onceSeen();
    }
    return new Scene({ server, topologyName, opened, app, client, clusterId: added.id, dir });
  }

  get server(): Server {
    return this.#parts.server;
  }

  get topologyName(): TopologyName {
    return this.#parts.topologyName;
  }

  get client(): TestClient {
    return this.#parts.client;
  }

  get clusterId(): string {
    return this.#parts.clusterId;
  }

  /** The connection details that the user entered. */
  get access() {
    return accessOf(this.#parts.opened);
  }

  get topology(): Topology {
    return TOPOLOGIES[this.topologyName];
  }

  get members(): readonly TestMember[] {
    return this.#parts.opened.members;
  }

  call<N extends CallName>(name: N, input: Of<CallInput<N>>): Promise<CallOutput<N>> {
    return this.client.call(name, { ...input, clusterId: this.clusterId } as CallInput<N>);
  }

  open<N extends StreamName>(name: N, input: Of<StreamInput<N>>) {
    return this.client.open(name, { ...input, clusterId: this.clusterId } as StreamInput<N>);
  }

  /** Collects a stream's items until it ends. Throws the stream's error if it fails. */
  async gather<N extends StreamName>(name: N, input: Of<StreamInput<N>>): Promise<StreamItem<N>[]> {
    const stream = this.open(name, input);
    await until(`${name} ends`, () => stream.ends.length > 0, 30_000);
    if (stream.ends[0] !== undefined) throw stream.ends[0];
    return stream.items;
  }

  async last<N extends StreamName>(name: N, input: Of<StreamInput<N>>): Promise<StreamItem<N>> {
    return (await this.gather(name, input)).at(-1) as StreamItem<N>;
  }

  async put(key: string, value: string, lease?: string): Promise<number> {
    const input = { key: bytes(ROOT + key), value: bytes(value) };
    const { revision } = await this.call('keys.put', lease ? { ...input, lease } : input);
    return revision;
  }

  get(key: string) {
    return this.call('keys.get', { key: bytes(ROOT + key) });
  }

  /** Deletes the keys under a prefix, of which there may be at most 1,000. */
  async deleteAll(prefix: string): Promise<void> {
    const { rows } = await this.call('keys.list', { prefix: bytes(ROOT + prefix), limit: 1_000 });
    await this.call('keys.delete', { keys: rows.map(({ key }) => Buffer.from(key)) });
  }

  /** Returns the keys and values under a prefix. */
  async contents(prefix: string): Promise<Record<string, string>> {
    const { rows } = await this.call('keys.list', { prefix: bytes(ROOT + prefix), limit: 1_000 });
    const all = rows.map(async ({ key }): Promise<[string, string]> => {
      const detail = await this.call('keys.get', { key });
      return [text(key).slice(ROOT.length), text(detail?.value)];
    });
    return Object.fromEntries(await Promise.all(all));
  }

  async close(): Promise<void> {
    const { app, opened, dir } = this.#parts;
    await app.close();
    await opened.close?.();
    await Promise.all(opened.members.map((member) => member.dispose()));
    await rm(dir, { recursive: true, force: true });
  }
}

export const below = (prefix: string) => ({
  key: bytes(ROOT + prefix),
  rangeEnd: prefixEnd(Buffer.from(ROOT + prefix)),
});
const accessOf = ({ endpoints, user }: Opened) =>
  user === undefined ? { endpoints } : { endpoints, user };
