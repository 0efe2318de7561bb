/** One member replays its history to a watch. What is hard is to know when it has told all. */
import type { KeyValue } from '../../proto/etcd/kv.ts';
import {
  WatchCreateRequest,
  WatchCreateRequest_FilterType,
  type WatchRequest,
  type WatchResponse,
  WatchService,
} from '../../proto/etcd/rpc.ts';
import type { EndpointChannel } from '../../remote/channel.ts';
import { RemoteError, toRemoteError } from '../../remote/errors.ts';

/** A member that opens no watch for so long hangs; another may not. One that opens it and says no more is a proxy. */
const ANSWER_TIMEOUT_MS = 3_000;
/** etcd hands a watch that catches up so many, and lets it wait for its next turn. */
const REVISIONS_A_TURN = 1_000;
/** How long a turn takes at most, by and large, where nobody tells when they are over. */
const TURN_MS = 200;
/** A busy server comes late to its first turn. */
const FIRST_TURN_MS = 1_000;
const ASK_EVERY_MS = 50;

export interface Plan {
  range: { key: Buffer; rangeEnd?: Buffer };
  from: number;
  newest: number;
  /** By performance.now(). */
  deadline: number;
  /** What a member told before it failed comes again from the next one. */
  onDeletion: (kv: KeyValue) => void;
  signal: AbortSignal | undefined;
}

/** `quiet`: a proxy says no more, which may or may not mean that it has told all. */
export type End = { kind: 'done' | 'quiet' | 'late' } | { kind: 'compacted'; revision: number };

type Ask = (request: WatchRequest) => void;

/** Reads the answers of a watch stream until one of them, or the clock, brings the end. */
async function listen<T>(
  channel: EndpointChannel,
  requests: readonly WatchRequest[],
  onResponse: (response: WatchResponse, ask: Ask) => T | null,
  /** Looks at the clock, and may ask something. */
  onTick: (ask: Ask) => T | null,
): Promise<T> {
  const stream = channel.duplex(WatchService.watch, { requireLeader: true });
  const failed = (cause: unknown) =>
    toRemoteError(cause, { endpoint: channel.endpoint.address, method: 'Watch' });
  let timer: NodeJS.Timeout | undefined;
  try {
    return await new Promise<T>((resolve, reject) => {
      const settle = (look: () => T | null) => {
        try {
          const end = look();
          if (end !== null) resolve(end);
        } catch (error) {
          reject(error instanceof RemoteError ? error : failed(error));
        }
      };
      stream.on('error', (error) => reject(failed(error)));
      stream.on('end', () => reject(failed(new Error('the server ended the stream'))));
      const ask: Ask = (request) => void stream.write(request);
      stream.on('data', (response: WatchResponse) => settle(() => onResponse(response, ask)));
      requests.forEach(ask);
      timer = setInterval(() => settle(() => onTick(ask)), ASK_EVERY_MS);
    });
  } finally {
    clearInterval(timer);
    stream.removeAllListeners();
    // The cancellation comes back as an error that nobody needs.
    stream.on('error', () => {});
    stream.cancel();
  }
}

/**
 * Whether anybody answers questions for progress, which etcd's grpc-proxy does not. Asked beside a watch that has nothing
 * to catch up with: one that has may take long over large values.
 */
function answersProgress(channel: EndpointChannel, { range, signal }: Plan): Promise<boolean> {
  const untilMs = performance.now() + ANSWER_TIMEOUT_MS;
  let isOpen = false;
  return listen<boolean>(
    channel,
    [createRequest({ ...WatchCreateRequest.create(), key: range.key, filters: NOTHING })],
    ({ created, canceled }) => {
      isOpen ||= created;
      // What was refused is refused again, and told then.
      return canceled || !created ? true : null;
    },
    (ask) => {
      if (signal?.aborted) throw new Error('cancelled');
      if (performance.now() > untilMs) {
        if (isOpen) return false;
        throw openTimeout(channel);
      }
      if (isOpen) ask(PROGRESS);
      return null;
    },
  );
}

function openTimeout(channel: EndpointChannel): RemoteError {
  const endpoint = channel.endpoint.address;
  return new RemoteError(
    { code: 'Timeout', outcome: 'unsent', elsewhere: true, endpoint },
    `${endpoint} did not open the watch in time`,
  );
}

/** The second watch on a stream; the witnesses follow it. */
const FENCE = 1;
/**
 * Below every compact revision: that of a store that was never compacted is -1. Not -1 itself, which an old etcd would
 * take, and for which it would skip the events of all other watches that are catching up.
 */
const COMPACTED_ANYWHERE = -2;
/** Turns that are counted at least: in so many a crowd all but surely shows. */
const MIN_TURNS = 6;

/**
 * A watch, and a question for progress right behind it: whoever answers that before it opens a second
 * watch, the fence, may not wait until the first one has caught up (etcd before 3.4.25 and 3.5.8). All others
 * are asked until they answer.
 *
 * Of those that answer early the turns are counted, since silence may be that of a stalled server. They cancel a watch of
 * a compacted revision in their next turn, ahead of its events: one such witness follows the other. While more than 512
 * watches catch up, a turn serves only some of them. Witnesses are cancelled again and again then, and the count begins anew.
 */
export class DeletionWatch {
  readonly #channel: EndpointChannel;
  readonly #plan: Plan;
  #isAnswered = true;
  #progressSeen = false;
  /** null: not known yet. */
  #answersEarly: boolean | null = null;
  /** Of the watches that were opened, in their order. */
  readonly #ids: number[] = [];
  /** That the history takes at most. */
  readonly #turns: number;
  #turnsBegun = 0;
  /** The one that waits for its turn; at a member that lags it counts for nothing. */
  #witness: { id: number; counts: boolean } | null = null;
  /** From then on nothing is expected of a server that never answers. */
  #quietAtMs = Number.POSITIVE_INFINITY;
  #lookedAtMs = 0;

  constructor(channel: EndpointChannel, plan: Plan) {
    this.#channel = channel;
    this.#plan = plan;
    this.#turns = Math.ceil((plan.newest - plan.from + 1) / REVISIONS_A_TURN);
  }

  async run(): Promise<End> {
    this.#isAnswered = await answersProgress(this.#channel, this.#plan);
    this.#lookedAtMs = performance.now();
    return listen(
      this.#channel,
      this.#requests(),
      (response, ask) => this.#onResponse(response, ask),
      (ask) => {
        if (this.#answersEarly === false) ask(PROGRESS);
        return this.#look();
      },
    );
  }

  #requests(): WatchRequest[] {
    const { range, from } = this.#plan;
    const replay = { ...WatchCreateRequest.create(), ...range, fragment: true };
    const fence = { ...WatchCreateRequest.create(), key: range.key };
    return [
      createRequest({
        ...replay,
        startRevision: from,
        filters: [WatchCreateRequest_FilterType.NOPUT],
      }),
      PROGRESS,
      createRequest({ ...fence, filters: NOTHING }),
    ];
  }

  #onResponse(response: WatchResponse, ask: Ask): End | null {
    const { newest, onDeletion } = this.#plan;
    const now = performance.now();
    if (response.created) this.#ids.push(response.watchId);
    const isWitness = this.#ids.lastIndexOf(response.watchId) > FENCE;
    if (isWitness && (response.created || response.canceled)) return this.#onWitness(response, ask);
    if (response.canceled) {
      const { compactRevision, cancelReason } = response;
      // The compact revision itself can still be read.
      if (compactRevision > 0) return { kind: 'compacted', revision: compactRevision };
      // It names no watch, or the one that was asked for, by the server's version.
      throw this.#refusal(cancelReason);
    }
    if (response.created) {
      this.#quietAtMs = now + Math.max(FIRST_TURN_MS, TURN_MS * this.#turns);
      if (this.#ids.length <= FENCE) return null;
      this.#answersEarly = this.#progressSeen;
      if (this.#answersEarly) this.#callWitness(ask);
      return null;
    }
    if (response.events.length === 0) {
      this.#progressSeen = true;
      const hasAll = this.#answersEarly === false && (response.header?.revision ?? 0) >= newest;
      return hasAll ? { kind: 'done' } : null;
    }
    this.#quietAtMs = Math.max(this.#quietAtMs, now + TURN_MS);
    for (const { kv } of response.events) if (kv !== undefined) onDeletion(kv);
    return null;
  }

  #callWitness(ask: Ask): void {
    this.#witness = null;
    const { key } = this.#plan.range;
    const startRevision = COMPACTED_ANYWHERE;
    ask(createRequest({ ...WatchCreateRequest.create(), key, startRevision, filters: NOTHING }));
  }

  #onWitness(response: WatchResponse, ask: Ask): End | null {
    const { created, canceled, cancelReason, watchId, header } = response;
    if (created && canceled) {
      if (!/compacted/.test(cancelReason)) throw this.#refusal(cancelReason);
      // Only servers that wait refuse it at once: this one had caught up before it was asked.
      this.#answersEarly = false;
    } else if (created) {
      this.#witness = { id: watchId, counts: (header?.revision ?? 0) >= this.#plan.newest };
    } else if (watchId === this.#witness?.id) {
      if (this.#witness.counts) this.#turnsBegun += 1;
      // The events of the last turn came before the witness of the next one.
      if (this.#turnsBegun > Math.max(this.#turns, MIN_TURNS)) return { kind: 'done' };
      this.#callWitness(ask);
    } else {
      this.#turnsBegun = 0;
    }
    return null;
  }

  #look(): End | null {
    const { signal, deadline } = this.#plan;
    const now = performance.now();
    if (signal?.aborted) throw new Error('cancelled');
    // While this process did not run it heard nothing, whatever was said.
    this.#quietAtMs += Math.max(0, now - this.#lookedAtMs - 2 * ASK_EVERY_MS);
    this.#lookedAtMs = now;
    if (!this.#isAnswered && now > this.#quietAtMs) return { kind: 'quiet' };
    return now > deadline ? { kind: 'late' } : null;
  }

  #refusal(reason: string): RemoteError {
    const endpoint = this.#channel.endpoint.address;
    const rule = { outcome: 'refused', elsewhere: false, endpoint } as const;
    return /permission denied/.test(reason)
      ? new RemoteError(
          { code: 'PermissionDenied', ...rule },
          'permission denied: not all may be read',
        )
      : new RemoteError(
          { code: 'FailedPrecondition', ...rule },
          `the watch was refused: ${reason}`,
        );
  }
}

const NOTHING = [WatchCreateRequest_FilterType.NOPUT, WatchCreateRequest_FilterType.NODELETE];
const PROGRESS: WatchRequest = { requestUnion: { $case: 'progressRequest', value: {} } };

function createRequest(value: WatchCreateRequest): WatchRequest {
  return { requestUnion: { $case: 'createRequest', value } };
}
