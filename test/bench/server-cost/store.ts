/** An etcd with many small keys, on which the cost of a reader is measured. */
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { EtcdConnection } from '#remote/connection.ts';
import { Cluster, type Engine } from '../cluster.ts';
import { putPairs } from '../put-pairs.ts';

export const PREFIX = '/registry/';
/** Real objects, which make the app recognize a Kubernetes store. */
const SAMPLES = 'src-main/services/kubernetes-codec/testing/objects.jsonl';
/** The value of the newest revision, which marks the end of a replay. */
export const LAST_VALUE = 'end-of-history';
const LEASES = 100;
const LEASE_TTL_SECONDS = 86_400;
const SAMPLE_MS = 20;
/** A server that uses less than this share of a core has finished its work. */
const IDLE_SHARE = 0.1;

export interface Cost {
  cpuSeconds: number;
  /** The peak resident memory, including what the idle server holds. */
  peakMib: number;
}

export const keyOf = (i: number): string =>
  `${PREFIX}widgets/team-${i % 200}/widget-7d9f8c6b5-${i}`;

export class Store {
  readonly url: string;
  /** The revision at which the store was filled. */
  revision = 0;
  readonly #cluster: Cluster;

  private constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.url = cluster.clientUrls.join();
  }

  static async start(engine: Engine, keys: number): Promise<Store> {
    // Frequent snapshots keep the Raft log out of the restarted server's memory.
    const store = new Store(await Cluster.start({ ...engine, args: ['--snapshot-count=100'] }, 1));
    const etcd = new EtcdConnection([store.url], { timeoutMs: 60_000 });
    store.revision = await fill(etcd, keys).finally(() => etcd.dispose());
    return store;
  }

  /** Restarts the server, because Go keeps the memory of earlier work for minutes. */
  async restart(): Promise<void> {
    await this.#cluster.stop();
    this.#cluster.launch();
    await this.#cluster.leader();
    await this.idle(200);
  }

  /** Resolves once the server has been idle for this long. */
  async idle(periodMs: number): Promise<void> {
    for (;;) {
      const { cpuSeconds } = await this.measure(() => sleep(periodMs));
      if (cpuSeconds < (IDLE_SHARE * periodMs) / 1_000) return;
    }
  }

  async measure(work: () => Promise<unknown>): Promise<Cost> {
    const cpuBefore = this.#cluster.cpuSeconds();
    let peakMib = this.#cluster.residentMib();
    const timer = setInterval(() => {
      peakMib = Math.max(peakMib, this.#cluster.residentMib());
    }, SAMPLE_MS);
    await work().finally(() => clearInterval(timer));
    return { cpuSeconds: this.#cluster.cpuSeconds() - cpuBefore, peakMib };
  }

  destroy(): Promise<void> {
    return this.#cluster.destroy();
  }
}

/** Returns the revision of the last write. */
async function fill(etcd: EtcdConnection, keys: number): Promise<number> {
  const value = 'v'.repeat(100);
  await putPairs(etcd, keys, (i) => [keyOf(i), value]);
  for (const line of readFileSync(SAMPLES, 'utf8').trim().split('\n')) {
    const sample: { key: string; value: string } = JSON.parse(line);
    await etcd.put({ key: Buffer.from(sample.key), value: Buffer.from(sample.value, 'base64') });
  }
  for (let i = 0; i < LEASES; i++) {
    const { ID: lease } = await etcd.leaseGrant({ TTL: LEASE_TTL_SECONDS, ID: 0n });
    await etcd.put({ key: Buffer.from(keyOf(i)), value: Buffer.from(value), lease });
  }
  const { header } = await etcd.put({ key: Buffer.from(keyOf(0)), value: Buffer.from(LAST_VALUE) });
  return header?.revision ?? 0;
}
