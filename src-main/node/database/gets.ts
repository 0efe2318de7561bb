import type { RowReader } from './binary.ts';
import { hashOf, standsAt, type Version } from './version-ring.ts';
import { keyOf } from './version-rows.ts';

export interface Get {
  readonly key: Buffer;
  /** Once it is loaded. */
  version: Version;
  /** Another one whose key has the same hash. */
  readonly next: Get | undefined;
}

/** Single keys that are asked for together. They go from their rows to the answers, without a store between. */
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

  /** Before they are loaded again. */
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
