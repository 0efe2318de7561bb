import { prefixEnd } from '#base/bytes.ts';
import { succeeds } from '#base/or-else.ts';
import { Event_EventType as EventType, type KeyValue } from '#proto/etcd/kv.ts';
import type { LeaderResponse } from '#proto/etcd/v3election.ts';
import type { WatchBatch } from '../../mvcc/types.ts';
import type { ResponseSink } from '../../rpc/service.ts';
import type { Backend } from '../backend.ts';
import { type Follower, follow, type Verdict } from './follow.ts';
import { PacedSink } from './paced-sink.ts';
import type { Queue } from './queue.ts';

interface LeaderUpdate {
  kv: KeyValue;
  /** The leader key is watched from the revision after this one. */
  revision: number;
}

/**
 * Serves one Observe call: sends the current leader, its new values, and its successors. Short-lived leaders may be
 * skipped, but never the latest.
 */
export class Observer {
  readonly #backend: Backend;
  readonly #queue: Queue;
  readonly #sink: PacedSink<LeaderResponse>;
  readonly #signal: AbortSignal;

  constructor(
    backend: Backend,
    queue: Queue,
    responses: ResponseSink<LeaderResponse>,
    signal: AbortSignal,
  ) {
    this.#backend = backend;
    this.#queue = queue;
    this.#sink = new PacedSink(responses, signal);
    this.#signal = signal;
  }

  /** Resolves when the call ends or the leader cannot be read. As in etcd, the latter is not an error. */
  async run(): Promise<void> {
    while (!this.#signal.aborted) {
      const found = await this.#queue.holder(this.#signal).catch(() => undefined);
      if (found === undefined) return;
      const { kv, revision } = found;
      const update = kv === undefined ? await this.#firstAfter(revision) : { kv, revision };
      if (update === undefined) continue;
      this.#write(update);
      await this.#sink.drained();
      await this.#whileLeading(update);
    }
  }

  /** Waits for the next candidate's key. Returns undefined if the watch ended first. */
  async #firstAfter(revision: number): Promise<LeaderUpdate | undefined> {
    let update: LeaderUpdate | undefined;
    const { prefix } = this.#queue;
    const keys = { key: prefix, end: prefixEnd(prefix), startRevision: revision + 1 };
    await this.#follow(keys, ({ events }) => {
      if (!this.#mayRead()) return 'enough';
      const kv = events.find(({ type }) => type === EventType.PUT)?.kv;
      if (kv === undefined) return 'more';
      update = { kv, revision: kv.modRevision };
      return 'enough';
    }).ended;
    return update;
  }

  async #whileLeading({ kv, revision }: LeaderUpdate): Promise<void> {
    const keys = { key: kv.key, end: undefined, startRevision: revision + 1 };
    const follower = this.#follow(keys, (batch) => this.#proclaimed(batch));
    this.#sink.onDrain = () => follower.resume();
    await follower.ended;
  }

  #proclaimed({ events, revision }: WatchBatch): Verdict {
    if (!this.#mayRead()) return 'enough';
    for (const { type, kv } of events) {
      if (type === EventType.DELETE) return 'enough';
      if (kv !== undefined) this.#write({ kv, revision });
    }
    return this.#sink.full ? 'full' : 'more';
  }

  /** Returns false if read permission was revoked. The next read of the queue then ends the call. */
  #mayRead(): boolean {
    return succeeds(() => this.#queue.requireRead());
  }

  #follow(keys: Parameters<typeof follow>[1], take: (batch: WatchBatch) => Verdict): Follower {
    return follow(this.#backend.state.hub, keys, this.#signal, take);
  }

  #write({ kv, revision }: LeaderUpdate): void {
    this.#sink.write({ header: this.#backend.header(revision), kv });
  }
}
