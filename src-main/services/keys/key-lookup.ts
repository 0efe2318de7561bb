import { compareBytes, nameOf, successor } from '#base/bytes.ts';
import { crosses } from '#base/threshold.ts';
import type { KeyAccess } from '#common/users/key-access.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import { RangeRequest, type RequestOp } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import type { CallOptions } from '#remote/fail-over.ts';

/** Individual reads per transaction. */
const READS_PER_TXN = 128;
/** Range reads continue while they return at most this many rows per wanted key, because separate reads cost more. */
const MAX_ROWS_PER_KEY = 16;
const MAX_ROWS = 1_000;
/**
 * Raises the row limit, so that the next range usually covers all remaining keys instead of a series of shorter ones.
 */
const SLACK = 1.5;
/** The target size of a response. */
const MAX_BYTES = 1024 * 1024;

export type LookupEtcd = Pick<EtcdConnection, 'range' | 'txn'>;

interface LookupOptions {
  keysOnly: boolean;
  access?: KeyAccess | undefined;
}

/**
 * Looks up a list of keys. It uses a few range requests while the keys are close together, as in an exported or copied
 * folder, and otherwise reads each key individually.
 */
export class KeyLookup {
  readonly #etcd: LookupEtcd;
  readonly #keysOnly: boolean;
  readonly #access: KeyAccess | undefined;
  /** Set when the user lacks permission for the range between the keys. */
  #isRefused = false;

  /** With `access`, a key that the user may not read counts as missing, so that a plan can go on to name it. */
  constructor(etcd: LookupEtcd, { keysOnly, access }: LookupOptions) {
    this.#access = access;
    this.#etcd = etcd;
    this.#keysOnly = keysOnly;
  }

  /** Returns the key-value of each key in order, or null for a missing key. With `keysOnly`, leases may be missing. */
  async find(
    keys: readonly Uint8Array[],
    revision: number,
    options: CallOptions,
  ): Promise<(KeyValue | null)[]> {
    const sorted = keys.filter((key) => this.#access?.canRead(key) ?? true).sort(compareBytes);
    const found = new Map<string, KeyValue>();
    const take = (kv: KeyValue) => found.set(nameOf(kv.key), kv);
    const rest = await this.#together(sorted, revision, options, take);
    await this.#oneByOne(rest, revision, options, take);
    return keys.map((key) => found.get(nameOf(key)) ?? null);
  }

  /** Reads ranges, each starting at the next wanted key. Returns the keys that are cheaper to read individually. */
  async #together(
    sorted: readonly Uint8Array[],
    revision: number,
    options: CallOptions,
    take: (kv: KeyValue) => void,
  ): Promise<readonly Uint8Array[]> {
    const rangeEnd = successor(sorted.at(-1) ?? Buffer.alloc(0));
    let limit = sorted.length;
    let at = 0;
    while (at < sorted.length && !this.#isRefused) {
      const key = Buffer.from(sorted[at] as Uint8Array);
      const request = { key, rangeEnd, revision, limit, keysOnly: this.#keysOnly };
      const page = await this.#etcd.range(request, options).catch((error: unknown) => {
        const code = error instanceof RemoteError ? error.code : null;
        if (code === 'PermissionDenied') this.#isRefused = true;
        else if (code === 'TooLarge' && limit > 1) limit = Math.ceil(limit / 4);
        else throw error;
        return null;
      });
      if (page === null) continue;
      const { kvs, more } = page;
      const before = at;
      for (const kv of kvs) {
        while (at < sorted.length && compareBytes(sorted[at] as Uint8Array, kv.key) < 0) at++;
        if (at === sorted.length || compareBytes(sorted[at] as Uint8Array, kv.key) !== 0) continue;
        take(kv);
        while (at < sorted.length && compareBytes(sorted[at] as Uint8Array, kv.key) === 0) at++;
      }
      if (!more) return [];
      const rowsPerKey = kvs.length / Math.max(1, at - before);
      if (crosses('reads: scattered keys', rowsPerKey > MAX_ROWS_PER_KEY)) break;
      limit = nextLimit(kvs, (sorted.length - at) * rowsPerKey * SLACK);
    }
    return sorted.slice(at);
  }

  async #oneByOne(
    keys: readonly Uint8Array[],
    revision: number,
    options: CallOptions,
    take: (kv: KeyValue) => void,
  ): Promise<void> {
    for (let at = 0; at < keys.length; at += READS_PER_TXN) {
      const success = keys.slice(at, at + READS_PER_TXN).map((name): RequestOp => {
        const request = { key: Buffer.from(name), revision, keysOnly: this.#keysOnly };
        const value = { ...RangeRequest.create(), ...request };
        return { request: { $case: 'requestRange', value } };
      });
      const { responses } = await this.#etcd.txn({ success }, options);
      for (const { response } of responses) {
        if (response?.$case === 'responseRange') response.value.kvs.forEach(take);
      }
    }
  }
}

function nextLimit(rows: readonly KeyValue[], wanted: number): number {
  const bytes = rows.reduce((sum, { key, value }) => sum + key.length + value.length, 1);
  const fitting = Math.floor((MAX_BYTES * rows.length) / bytes);
  return Math.max(1, Math.min(Math.ceil(wanted), fitting, MAX_ROWS));
}
