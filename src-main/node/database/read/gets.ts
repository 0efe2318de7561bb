import type { RowReader } from '../binary.ts';
import { keyOf } from '../version-rows.ts';
import { hashOf, standsAt, type Version } from './version-ring.ts';

export interface Get {
  readonly key: Buffer;
  /** Valid after loading. */
  version: Version;
  /** The next entry whose key has the same hash. */
  readonly next: Get | undefined;
}

/** Single-key reads that share a statement. Their rows go straight into the responses, bypassing LoadedRows. */
export class Gets {
  readonly all: Get[] = [];
  readonly #byHash = new Map<number, Get>();

  add(key: Buffer): Get {
    const hash = hashOf(key);
    const next = this.#byHash.get(hash);
    let get = find(key, next);
    if (get === undefined) {
      get = { key, version: null, next };
      this.#byHash.set(hash, get);
      this.all.push(get);
    }
    return get;
  }

  found(row: RowReader): void {
    const { key, version } = keyOf(row, Buffer.allocUnsafe);
    const get = find(key, this.#byHash.get(hashOf(key)));
    if (get !== undefined) get.version = version;
  }

  /** Clears the results before a reload. */
  forget(): void {
    for (const get of this.all) get.version = null;
  }
}

function find(key: Buffer, first: Get | undefined): Get | undefined {
  for (let get = first; get !== undefined; get = get.next) {
    if (get.key.length === key.length && standsAt(key, get.key, 0)) return get;
  }
  return undefined;
}
