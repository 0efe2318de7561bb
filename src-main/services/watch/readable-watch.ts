/** Watches the parts of a range that a restricted user may read, and follows changes of the role. */

import { isDeepStrictEqual } from 'node:util';
import type { Clock } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import { contains, toSpan } from '#common/users/spans.ts';
import type { StreamParsed } from '#contract/streams.ts';
import type { WatchItem } from '#contract/watch/watch.ts';
import { usersMessage } from '#messages/users.ts';
import { toRange } from '../keys/keys.ts';
import type { StreamSink } from '../session/stream.ts';
import type { ClusterAccess, KnownPrincipal } from '../users/access.ts';
import { within } from '../users/permitted-ranges.ts';
import { MergedWatch, type OpenPart } from './merged-watch.ts';
import type { OpenWatch } from './watch.ts';
import { WatchBatcher } from './watch-batcher.ts';

/** Each range needs a stream of its own. */
export const MAX_RANGES = 64;

type Input = StreamParsed<'watch.open'>;

export interface Sources {
  access: Pick<ClusterAccess, 'current' | 'fresh' | 'onChange'>;
  clock: Clock;
  open(input: Input, sink: StreamSink<WatchItem>): OpenWatch;
}

interface PermittedParts {
  /** Sorted and disjoint. Empty if nothing is permitted. */
  ranges: { key: Buffer; rangeEnd: Buffer }[];
  /** `ranges` holds only the requested range, because all of it is permitted. */
  isComplete: boolean;
}

export function readableParts({ keys }: KnownPrincipal, input: Input): PermittedParts {
  const { key, rangeEnd } = toRange(input);
  if (contains(keys.readSpans, toSpan(key, rangeEnd)))
    return { ranges: [{ key, rangeEnd }], isComplete: true };
  const parts = within({ key, end: rangeEnd }, keys.readSpans);
  return { ranges: parts.map(({ key, end }) => ({ key, rangeEnd: end })), isComplete: false };
}

export class ReadableWatch implements OpenWatch {
  readonly #sources: Sources;
  readonly #input: Input;
  readonly #sink: StreamSink<WatchItem>;
  readonly #batcher: WatchBatcher | null;
  readonly #roleChanges: Disposable;
  #parts: PermittedParts;
  #merged: MergedWatch | null = null;
  #isPaused = false;
  #isDisposed = false;

  constructor(sources: Sources, input: Input, parts: PermittedParts, sink: StreamSink<WatchItem>) {
    this.#sources = sources;
    this.#input = input;
    this.#sink = sink;
    this.#parts = parts;
    this.#batcher = input.packed
      ? new WatchBatcher(sources.clock, (count, bytes, isComplete) =>
          sink.push({ kind: 'batch', count, bytes, isComplete }),
        )
      : null;
    this.#roleChanges = sources.access.onChange(() => void this.#followRole());
    this.#start(input);
  }

  requestProgress(): void {
    this.#merged?.requestProgress();
  }

  pause(): void {
    this.#isPaused = true;
    this.#merged?.pause();
  }

  resume(): void {
    this.#isPaused = false;
    this.#merged?.resume();
  }

  dispose(): void {
    this.#isDisposed = true;
    this.#roleChanges.dispose();
    this.#batcher?.dispose();
    this.#merged?.dispose();
  }

  #start(input: Input): void {
    this.#merged?.dispose();
    const { ranges } = this.#parts;
    if (ranges.length > MAX_RANGES) {
      const error = usersMessage('tooManyRanges', { n: ranges.length, max: MAX_RANGES }).text;
      this.#send({ kind: 'failed', error });
      return;
    }
    // A checkpoint describes one range, so it cannot identify the history of a part.
    const shared = { ...input, packed: false, progress: true, checkpoint: undefined };
    const end = (error?: unknown) => this.#sink.end(error);
    const parts = ranges.map((range): OpenPart => {
      return (push) => this.#sources.open({ ...shared, ...range }, { push, end });
    });
    const send = (item: WatchItem) => this.#send(item, input.followsOutage);
    this.#merged = new MergedWatch(parts, input.startRevision ?? 0, send, this.#sources.clock);
    if (this.#isPaused) this.#merged.pause();
  }

  #continueAt(startRevision: number): void {
    this.#start({ ...this.#input, startRevision, ifExpensive: undefined, followsOutage: false });
  }

  async #followRole(): Promise<void> {
    const principal = await this.#sources.access.current();
    if (principal.kind === 'unknown') return;
    const parts = readableParts(principal, this.#input);
    const isSame = isDeepStrictEqual(parts, this.#parts);
    if (this.#isDisposed || isSame || parts.ranges.length === 0) return;
    this.#parts = parts;
    this.#continueAt(this.#merged?.nextRevision ?? 0);
  }

  #send(item: WatchItem, isUnchecked = false): void {
    if (item.kind === 'progress' && !this.#input.progress) return;
    if (item.kind === 'events' && this.#batcher !== null) {
      this.#batcher.push(item.events);
      return;
    }
    this.#batcher?.flush();
    const { ranges, isComplete } = this.#parts;
    const details = { ...(!isComplete && { ranges }), ...(isUnchecked && { isUnchecked }) };
    this.#sink.push(item.kind === 'opened' ? { ...item, ...details } : item);
    if (item.kind === 'failed') this.#sink.end();
    if (item.kind === 'replaced') this.#continueAt(item.revision + 1);
  }
}
