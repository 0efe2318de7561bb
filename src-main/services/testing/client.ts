import { silentLogger } from '#base/logger.ts';
import { freeBasePort } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import type { CallInput, CallName, CallOutput } from '#contract/calls.ts';
import type { ContractError } from '#contract/errors.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import type { StreamInput, StreamItem, StreamName } from '#contract/streams.ts';
import type { ServerFrame } from '#contract/wire.ts';
import { ETCD, hasEtcd } from '#remote/testing/etcd.ts';
import type { Engine } from '#supervisor/definition.ts';
import { builtNodes } from '#test/support/built-nodes.ts';
import { type App, createApp } from '../app/app.ts';

/** Opens an app whose new local clusters run the real etcd, or our node if there is none or TEST_APP_ENGINE is `raftdeck`. */
export function openApp(dataDir: string): Promise<App> {
  const usesEtcd = hasEtcd && process.env.TEST_APP_ENGINE !== 'raftdeck';
  return openAppOn(dataDir, usesEtcd ? { kind: 'binary', path: ETCD } : { kind: 'bundled' });
}

export function openAppOn(dataDir: string, engine: Engine): Promise<App> {
  const launcher = builtNodes;
  return createApp({ dataDir, hostKind: 'browser', logger: silentLogger, launcher, engine });
}

export const bytes = (text: string) => new Uint8Array(Buffer.from(text));
export const text = (value: Uint8Array | undefined | null) => Buffer.from(value ?? []).toString();
export const hasLeader = (overview: ClusterOverview) => overview.leader !== null;

/** A minimal contract client, in place of the renderer. */
export class TestClient {
  readonly #app: App;
  readonly #session: ReturnType<App['openSession']>;
  readonly #onFrame = new Map<number, (frame: ServerFrame) => void>();
  #nextId = 1;

  constructor(app: App) {
    this.#app = app;
    this.#session = this.#app.openSession((frame) => this.#onFrame.get(frame.id)?.(frame));
  }

  call<N extends CallName>(name: N, input: CallInput<N>, confirm?: string): Promise<CallOutput<N>> {
    const id = this.#nextId++;
    return new Promise((resolve, reject) => {
      this.#onFrame.set(id, (frame) => {
        if (frame.t === 'result') resolve(frame.output as CallOutput<N>);
        else if (frame.t === 'error') reject(frame.error);
      });
      this.#session.receive({ t: 'call', id, name, input, confirm });
    });
  }

  open<N extends StreamName>(name: N, input: StreamInput<N>) {
    const id = this.#nextId++;
    const items: StreamItem<N>[] = [];
    const ends: (ContractError | undefined)[] = [];
    this.#onFrame.set(id, (frame) => {
      if (frame.t === 'end') ends.push(frame.error);
      if (frame.t !== 'items') return;
      items.push(...(frame.items as StreamItem<N>[]));
      this.#session.receive({ t: 'credit', id, credits: 1 });
    });
    this.#session.receive({ t: 'open', id, name, input, credits: 8 });
    const close = () => this.#session.receive({ t: 'close', id });
    return { items, ends, close };
  }

  overviewWhere(
    clusterId: string,
    holds: (overview: ClusterOverview) => boolean,
    what: string,
  ): Promise<ClusterOverview> {
    const stream = this.open('cluster.overview', { clusterId });
    return until(what, () => stream.items.find(holds)).finally(stream.close);
  }

  /** Starts the cluster "dev" with three nodes and the longest election timeout that the app offers. */
  async createDev(): Promise<void> {
    const basePort = await freeBasePort(6);
    await this.call('clusters.createLocal', { name: 'dev', nodes: 3, basePort, timing: 'etcd' });
  }
}
