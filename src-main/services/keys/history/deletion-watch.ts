/** Replays the history of one member to a watch. The hard part is detecting when the replay is complete. */
import type { Clock } from '#base/clock.ts';
import { keysMessage } from '#messages/keys.ts';
import { Event_EventType, type KeyValue } from '#proto/etcd/kv.ts';
import {
  WatchCreateRequest,
  WatchCreateRequest_FilterType,
  type WatchRequest,
  type WatchResponse,
  WatchService,
} from '#proto/etcd/rpc.ts';
import type { EndpointChannel } from '#remote/channel.ts';
import { RemoteError, toRemoteError } from '#remote/errors.ts';

/**
 * A member that does not open a watch in this time is hung, so another one is tried. A server that opens the watch but
 * sends no progress is a proxy.
 */
const RESPONSE_TIMEOUT_MS = 3_000;
/** etcd sends a watch that is catching up at most this many revisions per sync round. */
const REVISIONS_PER_ROUND = 1_000;
/** Approximate upper bound of one sync round, for servers that do not signal the end of the replay. */
const ROUND_MS = 200;
/** A busy server starts its first sync round late. */
const FIRST_ROUND_MS = 1_000;
const TICK_MS = 50;

export interface Plan {
  range: { key: Buffer; rangeEnd?: Buffer };
  from: number;
  newest: number;
  /** A time of `clock`. It is postponed while data is being transferred. */
  deadline: number;
  clock: Clock;
  /** May receive a deletion twice, if a member fails and the next one repeats the replay. */
  onDeletion: (kv: KeyValue) => void;
  /** Without it, the server filters out the puts. */
  onPut?: ((kv: KeyValue) => void) | undefined;
  /** Called whenever a member starts the replay. */
  onStart?: () => void;
  /** Ends the replay once an event shows that `newest` is complete, instead of catching up with the store. */
  stopsAtNewest?: boolean;
  /** Repeats even an expensive replay after a lost connection. */
  alwaysResumes?: boolean;
  signal: AbortSignal | undefined;
  /** Makes the server split its responses, which is expensive; see remote/watch-responses.ts. */
  fragment?: boolean;
}

/** `quiet`: a proxy stopped sending, which does not prove that the replay is complete. */
export type ReplayEnd =
  { kind: 'done' | 'quiet' | 'late' } | { kind: 'compacted'; revision: number };

type Send = (request: WatchRequest) => void;

/** Reads a watch stream until `onResponse` or `onTick` returns a result. */
async function listen<T>(
  channel: EndpointChannel,
  clock: Clock,
  requests: readonly WatchRequest[],
  onResponse: (response: WatchResponse, send: Send) => T | null,
  /** Called periodically to check deadlines and send requests. */
  onTick: (send: Send) => T | null,
): Promise<T> {
  const stream = channel.duplex(WatchService.watch, { requireLeader: true });
  const failed = (cause: unknown) =>
    toRemoteError(cause, { endpoint: channel.endpoint.address, method: 'Watch' });
  let cancelTick = () => {};
  try {
    return await new Promise<T>((resolve, reject) => {
      const settle = (check: () => T | null) => {
        try {
          const end = check();
          if (end !== null) resolve(end);
        } catch (error) {
          reject(error instanceof RemoteError ? error : failed(error));
        }
      };
      stream.on('error', (error) => reject(failed(error)));
      stream.on('end', () => reject(failed(new Error(keysMessage('streamClosed').text))));
      const send: Send = (request) => void stream.write(request);
      stream.on('data', (response: WatchResponse) => settle(() => onResponse(response, send)));
      requests.forEach(send);
      const scheduleTick = () => {
        cancelTick = clock.setTimer(TICK_MS, () => {
          scheduleTick();
          settle(() => onTick(send));
        });
      };
      scheduleTick();
    });
  } finally {
    cancelTick();
    stream.removeAllListeners();
    // Cancelling the stream emits an error, which is expected.
    stream.on('error', () => {});
    stream.cancel();
  }
}

/**
 * Returns whether the server responds to progress requests; etcd's grpc-proxy does not. The probe uses a watch with no
 * history to replay, and is sent before the replay, because large values can delay the response.
 */
function supportsProgress(
  channel: EndpointChannel,
  { range, signal, clock }: Plan,
): Promise<boolean> {
  let silentSinceMs = clock.nowMs();
  let isOpen = false;
  return listen<boolean>(
    channel,
    clock,
    [createRequest({ ...WatchCreateRequest.create(), key: range.key, filters: NOTHING }), PROGRESS],
    ({ created, canceled }) => {
      isOpen ||= created;
      // A rejected watch is rejected again by the replay, which reports the error.
      return canceled || !created ? true : null;
    },
    (send) => {
      if (signal?.aborted) throw new Error('cancelled');
      if (channel.isTransferring) silentSinceMs = clock.nowMs();
      if (clock.nowMs() - silentSinceMs > channel.allowingForDistance(RESPONSE_TIMEOUT_MS)) {
        if (isOpen) return false;
        throw openTimeout(channel);
      }
      if (isOpen) send(PROGRESS);
      return null;
    },
  );
}

function openTimeout(channel: EndpointChannel): RemoteError {
  const endpoint = channel.endpoint.address;
  return new RemoteError(
    { code: 'Timeout', outcome: 'unsent', elsewhere: true, endpoint },
    keysMessage('watchOpenTimeout', { endpoint }),
  );
}

/** The index of the second watch on the stream. The witness watches follow it. */
const FENCE = 1;
/**
 * A revision below every compact revision, which is -1 on a store that was never compacted. An old etcd would accept -1
 * itself, and would then skip the events of all other watches that are catching up.
 */
const COMPACTED_ANYWHERE = -2;
/**
 * The minimum number of sync rounds to count. In this many rounds, an overload of watches is almost certain to show.
 */
const MIN_ROUNDS = 6;

/**
 * Opens a watch, sends a progress request, then opens a second watch, the fence. A server that sends the progress
 * response before it opens the fence may not wait for the first watch to catch up (etcd before 3.4.25 and 3.5.8). Other
 * servers are polled with progress requests until they respond.
 *
 * On servers that respond early, sync rounds are counted instead, because silence could also mean a stalled server.
 * They cancel a watch on a compacted revision in their next round, before sending that round's events, so a chain of
 * such witness watches counts the rounds. While more than 512 watches are catching up, a round serves only some of
 * them. Witnesses are then cancelled repeatedly, which restarts the count.
 */
export class DeletionWatch {
  readonly #channel: EndpointChannel;
  readonly #plan: Plan;
  /** True until the probe has shown otherwise. */
  #supportsProgress = true;
  #probeError: unknown = null;
  #progressSeen = false;
  /** Null until the fence is open. */
  #respondsEarly: boolean | null = null;
  /** The ids of the opened watches, in order. */
  readonly #ids: number[] = [];
  /** The maximum number of sync rounds that the replay needs. */
  readonly #maxRounds: number;
  #roundsSeen = 0;
  /** The witness that waits for the next round. It does not count on a member that lags. */
  #witness: { id: number; counts: boolean } | null = null;
  /** When to stop waiting for a server that does not respond to progress requests. */
  #quietAtMs = Number.POSITIVE_INFINITY;
  #checkedAtMs = 0;
  /** For how long large messages have been arriving. */
  #transferMs = 0;

  constructor(channel: EndpointChannel, plan: Plan) {
    this.#channel = channel;
    this.#plan = plan;
    this.#maxRounds = Math.ceil((plan.newest - plan.from + 1) / REVISIONS_PER_ROUND);
  }

  async run(): Promise<ReplayEnd> {
    this.#plan.onStart?.();
    const probe = new AbortController();
    supportsProgress(this.#channel, { ...this.#plan, signal: probe.signal }).then(
      (isSupported) => {
        this.#supportsProgress = isSupported;
      },
      (error: unknown) => {
        this.#probeError = error;
      },
    );
    this.#checkedAtMs = this.#plan.clock.nowMs();
    return listen(
      this.#channel,
      this.#plan.clock,
      this.#requests(),
      (response, send) => this.#onResponse(response, send),
      (send) => {
        // Polling before the fence has opened saves a round trip. These requests follow the fence on the stream.
        if (this.#respondsEarly !== true) send(PROGRESS);
        return this.#checkDeadlines();
      },
    ).finally(() => probe.abort());
  }

  #requests(): WatchRequest[] {
    const { range, from, onPut, fragment = false } = this.#plan;
    const replay = { ...WatchCreateRequest.create(), ...range, fragment };
    const fence = { ...WatchCreateRequest.create(), key: range.key };
    return [
      createRequest({
        ...replay,
        startRevision: from,
        filters: onPut === undefined ? [WatchCreateRequest_FilterType.NOPUT] : [],
      }),
      PROGRESS,
      createRequest({ ...fence, filters: NOTHING }),
    ];
  }

  #onResponse(response: WatchResponse, send: Send): ReplayEnd | null {
    const { newest } = this.#plan;
    const now = this.#plan.clock.nowMs();
    if (response.created) this.#ids.push(response.watchId);
    const isWitness = this.#ids.lastIndexOf(response.watchId) > FENCE;
    if (isWitness && (response.created || response.canceled))
      return this.#onWitness(response, send);
    if (response.canceled) {
      const { compactRevision, cancelReason } = response;
      // The compact revision itself can still be read.
      if (compactRevision > 0) return { kind: 'compacted', revision: compactRevision };
      // Depending on the server version, the response has no watch id or the requested one.
      throw this.#refusal(cancelReason);
    }
    if (response.created) {
      this.#quietAtMs = now + Math.max(FIRST_ROUND_MS, ROUND_MS * this.#maxRounds);
      if (this.#ids.length <= FENCE) return null;
      this.#respondsEarly = this.#progressSeen;
      if (this.#respondsEarly) this.#openWitness(send);
      return null;
    }
    if (response.events.length === 0) {
      this.#progressSeen = true;
      const hasAll = this.#respondsEarly === false && (response.header?.revision ?? 0) >= newest;
      return hasAll ? { kind: 'done' } : null;
    }
    this.#quietAtMs = Math.max(this.#quietAtMs, now + ROUND_MS);
    return this.#onEvents(response);
  }

  #onEvents({ events, fragment }: WatchResponse): ReplayEnd | null {
    const { newest, stopsAtNewest, onDeletion, onPut } = this.#plan;
    for (const { kv, type } of events) {
      if (kv === undefined) continue;
      if (type === Event_EventType.PUT) onPut?.(kv);
      else onDeletion(kv);
    }
    // A fragment may end in the middle of a revision.
    const complete = (events.at(-1)?.kv?.modRevision ?? 0) - (fragment ? 1 : 0);
    return stopsAtNewest && complete >= newest ? { kind: 'done' } : null;
  }

  #openWitness(send: Send): void {
    this.#witness = null;
    const { key } = this.#plan.range;
    const startRevision = COMPACTED_ANYWHERE;
    send(createRequest({ ...WatchCreateRequest.create(), key, startRevision, filters: NOTHING }));
  }

  #onWitness(response: WatchResponse, send: Send): ReplayEnd | null {
    const { created, canceled, cancelReason, watchId, header } = response;
    if (created && canceled) {
      if (!/compacted/.test(cancelReason)) throw this.#refusal(cancelReason);
      // Only servers that wait for the catch-up reject a witness immediately. This one had caught up before the
      // request.
      this.#respondsEarly = false;
    } else if (created) {
      this.#witness = { id: watchId, counts: (header?.revision ?? 0) >= this.#plan.newest };
    } else if (watchId === this.#witness?.id) {
      if (this.#witness.counts) this.#roundsSeen += 1;
      // The events of the last round arrive before the witness of the next round.
      if (this.#roundsSeen > Math.max(this.#maxRounds, MIN_ROUNDS)) return { kind: 'done' };
      this.#openWitness(send);
    } else {
      this.#roundsSeen = 0;
    }
    return null;
  }

  #checkDeadlines(): ReplayEnd | null {
    const { signal, deadline } = this.#plan;
    const now = this.#plan.clock.nowMs();
    if (signal?.aborted) throw new Error('cancelled');
    if (this.#probeError !== null && this.#ids.length === 0) throw this.#probeError;
    // Time during which this process was stalled, or a message was arriving, does not count as server silence.
    const elapsedMs = now - this.#checkedAtMs;
    const { isTransferring } = this.#channel;
    this.#quietAtMs += isTransferring ? elapsedMs : Math.max(0, elapsedMs - 2 * TICK_MS);
    if (isTransferring) this.#transferMs += elapsedMs;
    this.#checkedAtMs = now;
    const isProxy = !this.#supportsProgress && !this.#progressSeen;
    if (isProxy && now > this.#quietAtMs) return { kind: 'quiet' };
    return now > deadline + this.#transferMs ? { kind: 'late' } : null;
  }

  #refusal(reason: string): RemoteError {
    const endpoint = this.#channel.endpoint.address;
    const rule = { outcome: 'refused', elsewhere: false, endpoint } as const;
    return /permission denied/.test(reason)
      ? new RemoteError({ code: 'PermissionDenied', ...rule }, keysMessage('historyDenied'))
      : new RemoteError(
          { code: 'FailedPrecondition', ...rule },
          keysMessage('watchRejected', { reason }),
        );
  }
}

const NOTHING = [WatchCreateRequest_FilterType.NOPUT, WatchCreateRequest_FilterType.NODELETE];
const PROGRESS: WatchRequest = { requestUnion: { $case: 'progressRequest', value: {} } };

function createRequest(value: WatchCreateRequest): WatchRequest {
  return { requestUnion: { $case: 'createRequest', value } };
}
