import type { Clock } from '#base/clock.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import type { TxnResponse } from '#proto/etcd/rpc.ts';
import { lengthOf, type ResponseBytes } from '../rpc/response-bytes.ts';
import type { CallContext } from '../rpc/service.ts';
import { RpcError, RpcStatus } from '../rpc/status.ts';

/**
 * The bytes read per event-loop tick before yielding: one or two milliseconds of work. A larger read gets a tick to
 * itself.
 */
const TICK_BYTES = 512 * 1024;
/** The overhead of an entry, as the number of bytes that could be copied in the same time. */
const ENTRY_BYTES = 256;
/** Smaller reads do not count against the budget. */
const SMALL_BYTES = 4 * 1024;
/** The interval for rechecking a congested client. */
const RETRY_MS = 10;

type Reader = Pick<CallContext, 'peer' | 'aborted' | 'isCongested'>;

interface Waiting {
  reader: Reader;
  read(): void;
  fail(error: RpcError): void;
}

/**
 * Spreads large reads over several event-loop ticks, so that a client that requests all keys a thousand times cannot
 * block the others. Clients are served round-robin, and a client that is not reading its responses waits, so they
 * cannot pile up. Small reads do not use up the budget.
 */
export class ReadScheduler {
  readonly #clock: Clock;
  /** The remaining budget of this tick. */
  #leftBytes = TICK_BYTES;
  /** The queued reads by client, least recently served first. */
  readonly #waiting = new Map<string, Waiting[]>();
  #isScheduled = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Runs `read` now or in a later tick. `bytesOf` returns the cost of its result; see `costOf`. */
  take<Result>(
    reader: Reader,
    read: () => Result,
    bytesOf: (result: Result) => number,
  ): Result | Promise<Result> {
    const counted = () => {
      const result = read();
      const bytes = bytesOf(result);
      if (bytes >= SMALL_BYTES) this.#spend(bytes);
      return result;
    };
    if (this.#leftBytes > 0 && reader.isCongested !== true) return counted();
    return new Promise((resolve, reject) => {
      const run = () => {
        try {
          resolve(counted());
        } catch (error) {
          reject(error);
        }
      };
      this.#wait({ reader, read: run, fail: reject });
    });
  }

  #spend(bytes: number): void {
    this.#leftBytes -= bytes;
    if (this.#leftBytes <= 0) this.#scheduleNext(0);
  }

  #wait(waiting: Waiting): void {
    const { peer } = waiting.reader;
    this.#waiting.getOrInsert(peer, []).push(waiting);
    this.#scheduleNext(RETRY_MS);
  }

  #scheduleNext(delayMs: number): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#clock.setTimer(delayMs, () => this.#next());
  }

  #next(): void {
    this.#isScheduled = false;
    this.#leftBytes = TICK_BYTES;
    // A client with more reads goes to the back of the queue.
    for (const [peer, reads] of this.#waiting) {
      if (this.#leftBytes <= 0) break;
      const [first] = reads;
      if (first?.reader.isCongested === true && !first.reader.aborted) continue;
      reads.shift();
      this.#waiting.delete(peer);
      if (reads.length > 0) this.#waiting.set(peer, reads);
      if (first?.reader.aborted === true) first.fail(gone());
      else first?.read();
    }
    if (this.#waiting.size > 0) this.#scheduleNext(RETRY_MS);
  }
}

export function costOf(kvs: readonly KeyValue[]): number {
  let bytes = kvs.length * ENTRY_BYTES;
  for (const { value } of kvs) bytes += value.length;
  return bytes;
}

export function costOfTxn({ responses }: TxnResponse): number {
  let bytes = 0;
  for (const { response } of responses) {
    if (response?.$case === 'responseRange') bytes += costOf(response.value.kvs);
    else if (response?.$case === 'responseDeleteRange') bytes += costOf(response.value.prevKvs);
    else if (response?.$case === 'responseTxn') bytes += costOfTxn(response.value);
  }
  return bytes;
}

/** Like `costOf`, for an encoded response. */
export function costOfBytes({ message, pairs }: { message: ResponseBytes; pairs: number }): number {
  return lengthOf(message) + pairs * ENTRY_BYTES;
}

function gone(): RpcError {
  return new RpcError(RpcStatus.CANCELLED, 'context canceled');
}
