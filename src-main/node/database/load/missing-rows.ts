import { nameOf } from '#base/bytes.ts';
import type { MvccRange } from '../../mvcc/types.ts';
import type { LoadedKey } from '../version-rows.ts';

/** The key range [from, to). It has no end if `to` is undefined. */
export interface Span {
  from: Uint8Array;
  to: Uint8Array | undefined;
}

/** Receives the keys of a span in order, in place of LoadedRows. */
export interface KeySink {
  /** True if the limit was reached, so more keys may follow. */
  isCut: boolean;
  add(found: LoadedKey): void;
}

export interface WantedSpan extends Span {
  /** Loads in descending order. */
  reverse: boolean;
  /** The maximum number of rows. Further rows are loaded if a reader reaches them. */
  limit: number;
  values: boolean;
  sink?: KeySink | undefined;
}

export function nameOfRange({ key, end }: MvccRange): string {
  return `${key.length} ${nameOf(key)} ${nameOf(end ?? new Uint8Array())}`;
}

/** The rows at one revision that must be loaded before the requests can run. */
export class MissingRows {
  /** Keyed by `nameOf`. `value` is true if the value is needed too. */
  readonly keys = new Map<string, { key: Uint8Array; value: boolean }>();
  readonly spans: WantedSpan[] = [];
  readonly counts = new Map<string, MvccRange>();
  readonly leases = new Set<bigint>();
  /** Leases whose attached keys are needed. */
  readonly leaseKeys = new Set<bigint>();

  get isEmpty(): boolean {
    const { keys, spans, counts, leases, leaseKeys } = this;
    return keys.size + spans.length + counts.size + leases.size + leaseKeys.size === 0;
  }

  key(key: Uint8Array, value: boolean): void {
    const name = nameOf(key);
    const known = this.keys.get(name);
    if (known === undefined) this.keys.set(name, { key, value });
    else known.value ||= value;
  }

  span(span: WantedSpan): void {
    this.spans.push(span);
  }

  count(range: MvccRange): void {
    this.counts.set(nameOfRange(range), range);
  }
}
