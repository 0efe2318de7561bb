/**
 * Proves that a stream has sent all events up to a revision, in as few round trips as its server allows.
 *
 * The watch is followed by a progress request and a second watch, the fence. A server that sends the progress response
 * before it opens the fence may not wait for the first watch to catch up (etcd before 3.4.25 and 3.5.8). Other servers
 * are polled with progress requests until they respond.
 *
 * On servers that respond early, sync rounds are counted instead, because silence could also mean a stalled server.
 * They cancel a watch on a compacted revision in their next round, before sending that round's events, so a chain of
 * such witness watches counts the rounds. While more than 512 watches are catching up, a round serves only some of
 * them. Witnesses are then cancelled repeatedly, which restarts the count.
 *
 * grpc-proxy never responds. A second stream without history detects that, because a replay can be silent for long.
 */
import type { Clock } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import type { WatchResponse } from '#proto/etcd/rpc.ts';
import { ATTEMPT_TIMEOUT_MS } from '../retry-policy.ts';
import { createRequest, ONLY, PROGRESS, WatchStream } from './watch-stream.ts';
import type { CatchUpGoal } from './watch-types.ts';

/** etcd sends a watch that is catching up at most this many revisions per sync round. */
export const REVISIONS_PER_ROUND = 1_000;
/** Approximate upper bound of one sync round, for servers that do not signal the end of the replay. */
const ROUND_MS = 200;
/** A busy server starts its first sync round late. */
const FIRST_ROUND_MS = 1_000;
/** In this many sync rounds, an overload of watches is almost certain to show. */
const MIN_ROUNDS = 6;
const TICK_MS = 50;
/** The index of the second watch on the stream. The witness watches follow it. */
const FENCE = 1;
/**
 * A revision below every compact revision, which is -1 on a store that was never compacted. An old etcd would accept -1
 * itself, and would then skip the events of all other watches that are catching up.
 */
const COMPACTED_ANYWHERE = -2;

interface Options extends CatchUpGoal {
  key: Buffer;
  startRevision: number;
  clock: Clock;
  onProgress(revision: number): void;
}

/** Belongs to one stream, whose own watch has just been requested. */
export class CatchUp implements Disposable {
  readonly #stream: WatchStream;
  readonly #options: Options;
  /** The maximum number of sync rounds that the replay needs. */
  readonly #maxRounds: number;
  /** The IDs of the opened watches, in order. */
  readonly #ids: number[] = [];
  /** The second stream, for as long as the server may be a proxy. */
  #probe: WatchStream | null;
  #hasProgress = false;
  /** Null until the fence is open. */
  #respondsEarly: boolean | null = null;
  #roundsSeen = 0;
  /** The witness that waits for the next round. It does not count on a member that lags. */
  #witness: { id: number; counts: boolean } | null = null;
  /** How much longer a server that ignores progress requests must be silent to count as quiet. */
  #quietInMs: number;
  #cancelTick = (): void => {};

  constructor(stream: WatchStream, options: Options) {
    const { key, startRevision, revision } = options;
    this.#stream = stream;
    this.#options = options;
    this.#maxRounds = Math.ceil((revision - startRevision + 1) / REVISIONS_PER_ROUND);
    this.#quietInMs = stream.channel.allowingForDistance(ATTEMPT_TIMEOUT_MS);
    const emptyWatch = createRequest({ key, filters: ONLY.none });
    stream.call.write(PROGRESS);
    stream.call.write(emptyWatch);
    const onProbed = ({ created, canceled }: WatchResponse): void => {
      if (canceled || !created) this.#closeProbe();
    };
    this.#probe = new WatchStream(stream.channel, onProbed, () => this.#closeProbe());
    this.#probe.call.write(emptyWatch);
    this.#probe.call.write(PROGRESS);
    this.#scheduleTick();
  }

  /** Polling before the fence has opened saves a round trip. These requests follow the fence on the stream. */
  request(): void {
    if (this.#respondsEarly !== true) this.#stream.call.write(PROGRESS);
    this.#probe?.call.write(PROGRESS);
  }

  /** Receives every response of the stream. Returns whether the watch must ignore it. */
  take(response: WatchResponse): boolean {
    const { created, canceled, watchId, events, header } = response;
    const silenceMs = created ? Math.max(FIRST_ROUND_MS, ROUND_MS * this.#maxRounds) : ROUND_MS;
    this.#quietInMs = Math.max(this.#quietInMs, silenceMs);
    if (created) this.#ids.push(watchId);
    const index = this.#ids.lastIndexOf(watchId);
    if (index > FENCE && (created || canceled)) return this.#takeWitness(response);
    if (canceled || events.length > 0 || (created && index < FENCE)) return false;
    if (created) {
      this.#respondsEarly = this.#hasProgress;
      if (this.#respondsEarly) this.#openWitness();
    } else {
      this.#hasProgress = true;
      this.#closeProbe();
      const { revision, onProgress } = this.#options;
      if (this.#respondsEarly === false && (header?.revision ?? 0) >= revision)
        onProgress(revision);
    }
    return true;
  }

  dispose(): void {
    this.#cancelTick();
    this.#closeProbe();
  }

  #closeProbe(): void {
    this.#probe?.close();
    this.#probe = null;
  }

  #openWitness(): void {
    this.#witness = null;
    const witness = { key: this.#options.key, startRevision: COMPACTED_ANYWHERE };
    this.#stream.call.write(createRequest({ ...witness, filters: ONLY.none }));
  }

  #takeWitness({ created, canceled, cancelReason, watchId, header }: WatchResponse): boolean {
    const { revision, onProgress } = this.#options;
    if (created && canceled) {
      if (!/compacted/.test(cancelReason)) return false;
      // Only servers that wait for the catch-up reject a witness immediately. This one had caught up before the request.
      this.#respondsEarly = false;
    } else if (created) {
      this.#witness = { id: watchId, counts: (header?.revision ?? 0) >= revision };
    } else if (watchId === this.#witness?.id) {
      if (this.#witness.counts) this.#roundsSeen += 1;
      // The events of the last round arrive before the witness of the next round.
      if (this.#roundsSeen > Math.max(this.#maxRounds, MIN_ROUNDS)) onProgress(revision);
      else this.#openWitness();
    } else {
      this.#roundsSeen = 0;
    }
    return true;
  }

  /** Time during which this process was stalled, or a message was arriving, does not count as silence. */
  #scheduleTick(): void {
    const { clock } = this.#options;
    const startedAtMs = clock.nowMs();
    this.#cancelTick = clock.setTimer(TICK_MS, () => {
      this.#scheduleTick();
      this.request();
      const silentMs = Math.min(clock.nowMs() - startedAtMs, 2 * TICK_MS);
      if (!this.#stream.channel.isTransferring) this.#quietInMs -= silentMs;
      const mayBeProxy = this.#probe !== null && this.#ids.length > 0;
      if (mayBeProxy && this.#quietInMs < 0) this.#options.onQuiet();
    });
  }
}
