import type { Clock } from '#base/clock.ts';
import { Member } from '#proto/etcd/rpc.ts';
import type { TableSize, WorkerSize } from '../metrics/database-stats.ts';
import type { StoreSize } from '../storage/types.ts';
import { idOf, numberOf } from './columns.ts';
import type { Connections } from './connections.ts';
import type { Outage } from './outage.ts';
import { Sizes } from './sizes.ts';

const REPORT_MS = 3_000;
/** A node that has not reported for this long is dropped from the member list. */
const GONE = "interval '30 seconds'";
/** A node that has not reported for this long is no longer named as the leader. */
const SILENT = "interval '10 seconds'";

export interface Self {
  id: bigint;
  name: string;
  clientUrls: readonly string[];
}

/** The nodes that share this database. Each periodically writes its own row and reads the others. */
export class Nodes {
  readonly #self: Self;
  readonly #connections: Connections;
  readonly #clock: Clock;
  readonly #outage: Outage;
  readonly #sizes: Sizes;
  #members: Member[] = [];
  #first = 0n;
  #cleaned = 0;
  #cancel: () => void = () => {};
  #isStopped = false;

  constructor(self: Self, connections: Connections, clock: Clock, outage: Outage) {
    this.#self = self;
    this.#connections = connections;
    this.#clock = clock;
    this.#outage = outage;
    this.#sizes = new Sizes(connections, clock);
  }

  get members(): Member[] {
    return this.#members;
  }

  /**
   * The first live node is reported as the leader, so that all nodes agree. There is no leader during a long database
   * outage.
   */
  get leader(): bigint {
    return this.#outage.isLong ? 0n : this.#first || this.#self.id;
  }

  get tables(): readonly TableSize[] {
    return this.#sizes.tables;
  }

  get workers(): readonly WorkerSize[] {
    return this.#sizes.workers;
  }

  get size(): StoreSize {
    const bytes = this.tables.reduce((sum, table) => sum + table.bytes, 0);
    return { fileBytes: bytes, inUseBytes: bytes };
  }

  /** The database's estimate. */
  get keyCount(): number {
    return this.tables.find(({ name }) => name === 'live')?.rows ?? 0;
  }

  /** The oldest revision whose versions have not been deleted. */
  get oldestRevision(): number {
    return Math.max(1, this.#cleaned);
  }

  async start(): Promise<void> {
    await this.#report();
    await this.#sizes.start();
    this.#reportLater();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#cancel();
    this.#sizes.stop();
    const text = 'DELETE FROM node WHERE id = $1';
    await this.#connections.run({ text, values: [signed(this.#self.id)] }).catch(() => {});
  }

  #reportLater(): void {
    this.#cancel = this.#clock.setTimer(REPORT_MS, () => {
      this.#report()
        .catch((error: unknown) => this.#outage.failed(error))
        .finally(() => {
          if (!this.#isStopped) this.#reportLater();
        });
    });
  }

  async #report(): Promise<void> {
    const { id, name, clientUrls } = this.#self;
    await this.#connections.run({
      name: 'here',
      text:
        'INSERT INTO node VALUES ($1, $2, $3, now()) ON CONFLICT (id) DO UPDATE ' +
        'SET name = excluded.name, client_urls = excluded.client_urls, seen = now()',
      values: [signed(id), name, clientUrls.join()],
    });
    const rows = await this.#connections.run({
      name: 'nodes',
      text:
        `SELECT id, name, client_urls, seen > now() - ${SILENT} FROM node ` +
        `WHERE seen > now() - ${GONE} ORDER BY id`,
    });
    this.#members = rows.map(([node, called, urls]) =>
      Member.fromPartial({
        ID: BigInt.asUintN(64, idOf(node)),
        name: called ?? '',
        clientURLs: urls?.split(',') ?? [],
      }),
    );
    const first = rows.find(([, , , isHeard]) => isHeard === 't');
    this.#first = BigInt.asUintN(64, idOf(first?.[0]));
    const [sweep] = await this.#connections.run({ text: 'SELECT cleaned FROM sweep' });
    this.#cleaned = numberOf(sweep?.[0]);
  }
}

function signed(id: bigint): bigint {
  return BigInt.asIntN(64, id);
}
