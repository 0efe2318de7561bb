import { idToHex } from '#base/bytes.ts';
import { typedBytes } from '#lib/bytes.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { type Change, KINDS, type Kind, keyOf, LIVE_PREFIX, LiveValue } from './live-values.ts';

const TIMEOUT_MS = 30_000;
const LEASE_SECONDS = 36_000;
/** History needs more entries than one page, and Watch more than one screen. */
const COUNTER_WRITES = 150;

/** Another client of a cluster, which rewrites the keys that the user has open. */
export class Writer {
  readonly #etcd: EtcdConnection;
  readonly #values = new Map(KINDS.map((kind) => [keyOf(kind), new LiveValue(kind)]));
  #lease = 0n;

  constructor(endpoints: readonly string[]) {
    this.#etcd = new EtcdConnection(endpoints, {
      timeoutMs: TIMEOUT_MS,
      electionWaitMs: TIMEOUT_MS,
    });
  }

  /** The lease of its keys, in hex. */
  get lease(): string {
    return idToHex(this.#lease);
  }

  /** Writes these long values on a new lease. */
  async create(kinds: readonly Kind[]): Promise<void> {
    this.#lease = (await this.#etcd.leaseGrant({ ID: 0n, TTL: LEASE_SECONDS })).ID;
    for (const key of kinds.map(keyOf)) {
      const value = this.#values.get(key)?.next('the same bytes') ?? Buffer.alloc(0);
      await this.#etcd.put({ key: Buffer.from(key), value, lease: this.#lease });
    }
  }

  /** Writes a change in which every line of a long value is new. */
  async writeLongChange(kind: Kind): Promise<void> {
    await this.#etcd.put({ key: Buffer.from(keyOf(kind)), value: Buffer.from('short') });
    await this.create([kind]);
  }

  /** Replaces the value of a key, given in display form, with one word. Does nothing where `rewrite` returns null. */
  async shrink(name: string): Promise<void> {
    const key = Buffer.from(typedBytes(name));
    await this.#etcd.put({ key, value: Buffer.from('none'), ignoreLease: true }).catch(() => null);
  }

  async put(key: string, value: string): Promise<void> {
    await this.#etcd.put({ key: Buffer.from(key), value: Buffer.from(value) });
  }

  async delete(key: string): Promise<void> {
    await this.#etcd.deleteRange({ key: Buffer.from(key) });
  }

  async writeManyEvents(): Promise<void> {
    const key = Buffer.from(`${LIVE_PREFIX}counter`);
    const values = Array.from({ length: COUNTER_WRITES }, (_, i) => Buffer.from(String(i)));
    await Promise.all(values.map((value) => this.#etcd.put({ key, value })));
  }

  /**
   * Writes a key, given in display form, and keeps its lease. A key that is not one of the long values keeps its bytes.
   * Returns the revision, or null if the key does not exist or the walk has stopped or locked the cluster.
   */
  async rewrite(name: string, change: Change): Promise<number | null> {
    const key = Buffer.from(typedBytes(name));
    const value = this.#values.get(name)?.next(change);
    const content = value === undefined ? { ignoreValue: true } : { value };
    const response = await this.#etcd.put({ key, ignoreLease: true, ...content }).catch(() => null);
    return response === null ? null : Number(response.header?.revision);
  }

  dispose(): void {
    this.#etcd.dispose();
  }
}
