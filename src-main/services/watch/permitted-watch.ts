/**
 * Chooses between a watch of the complete range and one of its readable parts. If etcd denies that choice, the role was
 * unknown or outdated, so the choice is made again once the role has been read.
 */
import { errorMessage } from '#base/errors.ts';
import type { StreamParsed } from '#contract/streams.ts';
import type { WatchItem } from '#contract/watch/watch.ts';
import { Backoff, classifyError, pause } from '#remote/retry-policy.ts';
import type { StreamSink } from '../session/stream.ts';
import type { Principal } from '../users/access.ts';
import { ReadableWatch, readableParts, type Sources } from './readable-watch.ts';
import type { OpenWatch } from './watch.ts';

/** Watches that start together share one read of the role. */
const ROLE_MAX_AGE_MS = 10_000;

type Input = StreamParsed<'watch.open'>;
type Sink = StreamSink<WatchItem>;

export class PermittedWatch implements OpenWatch {
  readonly #sources: Sources;
  readonly #input: Input;
  readonly #sink: Sink;
  readonly #abort = new AbortController();
  #watch: OpenWatch | undefined;
  #firstChoice: 'opening' | 'opened' | 'denied' = 'opening';
  #isPaused = false;

  private constructor(sources: Sources, input: Input, sink: Sink, principal: Principal) {
    this.#sources = sources;
    this.#input = input;
    this.#sink = sink;
    this.#watch = this.#choose(principal, {
      push: (item) => this.#takeFromFirst(item),
      end: (error) => {
        if (this.#firstChoice !== 'denied') sink.end(error);
      },
    });
  }

  static async open(sources: Sources, input: Input, sink: Sink): Promise<PermittedWatch> {
    return new PermittedWatch(sources, input, sink, await sources.access.current(ROLE_MAX_AGE_MS));
  }

  requestProgress(): void {
    this.#watch?.requestProgress();
  }

  pause(): void {
    this.#isPaused = true;
    this.#watch?.pause?.();
  }

  resume(): void {
    this.#isPaused = false;
    this.#watch?.resume?.();
  }

  dispose(): void {
    this.#abort.abort();
    this.#watch?.dispose();
  }

  #choose(principal: Principal, sink: Sink): OpenWatch {
    const parts = principal.kind === 'unknown' ? null : readableParts(principal, this.#input);
    // If nothing is readable, etcd gives the reason.
    const isPartial = parts !== null && !parts.isComplete && parts.ranges.length > 0;
    if (isPartial) return new ReadableWatch(this.#sources, this.#input, parts, sink);
    return this.#sources.open(this.#input, sink);
  }

  #takeFromFirst(item: WatchItem): void {
    if (this.#firstChoice === 'denied') return;
    if (item.kind === 'opened') this.#firstChoice = 'opened';
    // A cancelled watch carries no status code.
    const isDenied = item.kind === 'failed' && item.error.includes('permission denied');
    if (isDenied && this.#firstChoice === 'opening') {
      this.#firstChoice = 'denied';
      this.#chooseAgain().catch((error: unknown) => this.#sink.end(error));
    } else {
      this.#sink.push(item);
    }
  }

  async #chooseAgain(): Promise<void> {
    this.#watch?.dispose();
    this.#watch = undefined;
    const principal = await this.#readRole();
    if (principal === null) return;
    this.#watch = this.#choose(principal, this.#sink);
    if (this.#isPaused) this.#watch.pause?.();
  }

  /** Repeats a read that has failed for a temporary reason. Returns null once the watch is closed. */
  async #readRole(): Promise<Principal | null> {
    const { access, clock } = this.#sources;
    const { signal } = this.#abort;
    const backoff = new Backoff('stream', clock);
    while (!signal.aborted) {
      const principal = await access.fresh();
      if (signal.aborted) break;
      if (principal.kind !== 'unknown' || classifyError(principal.error) === 'rejected')
        return principal;
      const nextRevision = this.#input.startRevision ?? 0;
      this.#sink.push({ kind: 'reconnecting', nextRevision, error: errorMessage(principal.error) });
      await pause(backoff.fail(), clock, signal);
    }
    return null;
  }
}
