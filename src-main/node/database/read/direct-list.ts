import {
  type RangeRequest,
  type RangeResponse,
  type ResponseHeader,
  RangeRequest_SortTarget as SortTarget,
} from '#proto/etcd/rpc.ts';
import { HeaderWriter } from '../../api/header-writer.ts';
import { type EncodedRange, RangeWriter } from '../../api/kv/range-writer.ts';
import { isEmptyRange, isSingleKey, keyRangeOf } from '../../mvcc/key-range.ts';
import type { KvState } from '../../mvcc/kv-state.ts';
import { hasRevisionFilter } from '../../mvcc/range.ts';
import type { Walked } from '../../mvcc/types.ts';
import { CURRENT_BYTES, withoutLease } from '../../storage/schema/current.ts';
import { NOT_LOADED } from '../load/loaded-rows.ts';
import type { LoadedState } from '../load/loading.ts';
import type { KeySink } from '../load/missing-rows.ts';
import type { LoadedKey } from '../version-rows.ts';

const NO_VALUE: Buffer = Buffer.alloc(0);

export interface ListResult extends Walked {
  response: RangeResponse | EncodedRange;
}

/** Returns true if the request lists a range in key order, without filters. */
export function isPlainList(request: RangeRequest): boolean {
  const { countOnly, sortTarget } = request;
  const range = keyRangeOf(request.key, request.rangeEnd);
  const isList = !isSingleKey(range) && !isEmptyRange(range);
  return isList && !countOnly && !hasRevisionFilter(request) && sortTarget === SortTarget.KEY;
}

/**
 * Builds the response to a list request. The database sends keys in order, so each is encoded as it arrives and is not
 * stored anywhere else.
 */
export class DirectList implements KeySink {
  isCut = false;
  readonly #request: RangeRequest;
  readonly #state: LoadedState;
  readonly #header: (revision: number) => ResponseHeader;
  readonly #writer = new RangeWriter(new HeaderWriter());
  #found = 0;
  #hasBegun = false;
  /**
   * True if a key arrived before the head row. The header must be encoded first, so the list must then be read again.
   */
  #isLate = false;

  constructor(
    request: RangeRequest,
    state: LoadedState,
    header: (revision: number) => ResponseHeader,
  ) {
    this.#request = request;
    this.#state = state;
    this.#header = header;
  }

  add({ key, version }: LoadedKey): void {
    const { limit, keysOnly } = this.#request;
    this.#isLate ||= !this.#state.hasHead;
    this.#found++;
    if (this.#isLate || (limit > 0 && this.#found > limit)) return;
    this.#begin();
    if (keysOnly) this.#writer.add(key, withoutLease(version), NO_VALUE, 0);
    else this.#writer.add(key, version, version, CURRENT_BYTES);
  }

  /** Throws NOT_LOADED if the response needs more rows than were received. */
  finish(kv: KvState): ListResult {
    const { key, rangeEnd, limit } = this.#request;
    const more = limit > 0 && this.#found > limit;
    if (this.#isLate || (this.isCut && !more)) throw NOT_LOADED;
    const count = more ? kv.counts.count(keyRangeOf(key, rangeEnd)) : this.#found;
    kv.operations.range++;
    this.#begin();
    return { more, count, response: this.#writer.finish({ more, count }) };
  }

  #begin(): void {
    if (this.#hasBegun) return;
    this.#hasBegun = true;
    this.#writer.begin(this.#header(this.#state.head.revision));
  }
}
