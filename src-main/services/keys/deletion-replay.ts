import type { KeyValue } from '../../proto/etcd/kv.ts';
import {
  WatchCreateRequest,
  WatchCreateRequest_FilterType,
  type WatchRequest,
  type WatchResponse,
  WatchService,
} from '../../proto/etcd/rpc.ts';
import type { EndpointChannel } from '../../remote/channel.ts';
import type { EtcdConnection } from '../../remote/connection.ts';
import { RemoteError, toRemoteError } from '../../remote/errors.ts';
import type { CallOptions } from '../../remote/fail-over.ts';
import { failure } from '../shared/errors.ts';
import { revisionNow } from './keys.ts';

/** A search of the history for deletions ends after this long, and says so. */
const SEARCH_TIMEOUT_MS = 15_000;
/** A member that opens no watch for so long hangs; another may not. One that opens it and says no more is a proxy. */
const ANSWER_TIMEOUT_MS = 3_000;
/**
 * The newest revisions, which are searched. etcd hands a watch 1,000 of them at a time and lets it
 * wait for its next turn, so that more would take too long.
 */
const MAX_REVISIONS = 50_000;
const REVISIONS_A_TURN = 1_000;
/** How long a turn takes at most, by and large, where nobody tells when they are over. */
const TURN_MS = 200;
/** A busy server comes late to its first turn. */
const FIRST_TURN_MS = 1_000;
const ASK_EVERY_MS = 50;

export interface ReplayRange {
  key: Buffer;
  /** Absent: the one key. One zero byte: to the end of the key space. */
  rangeEnd?: Buffer;
  /** Deletions up to this revision are known; absent: none is. */
  after?: number;
}

export interface Replayed {
  /** What came before this is not known; 0: nothing was compacted. */
  compactedAt: number;
  /** False: there is more history than is searched, or it took too long. */
  isComplete: boolean;
}

/**
 * The newest deletions within a range, oldest first, back to the compaction: the history is replayed
 * to a watch that lets deletions through only. The server reads all of the history for it, so this
 * is asked for, not done by itself.
 */
export async function replayDeletions(
  etcd: Pick<EtcdConnection, 'candidates' | 'range' | 'report'>,
  range: ReplayRange,
  onDeletion: (kv: KeyValue) => void,
  options: CallOptions,
): Promise<Replayed> {
  const newest = await revisionNow(etcd, range.key, options);
  const first = Math.max(1, newest - MAX_REVISIONS, (range.after ?? 0) + 1);
  const deadline = performance.now() + SEARCH_TIMEOUT_MS;
  let compactedAt = 0;
  for (;;) {
    const from = Math.max(first, compactedAt);
    const plan = { range, from, newest, deadline, onDeletion, signal: options.signal };
    const end = await replayAnywhere(etcd, plan);
    if (end.kind !== 'compacted') {
      const isAll = first === 1 || compactedAt >= first;
      return { compactedAt, isComplete: end.kind === 'done' && isAll };
    }
    compactedAt = end.revision;
  }
}

interface Plan {
  range: ReplayRange;
  from: number;
  newest: number;
  /** By performance.now(). */
  deadline: number;
  /** What a member told before it failed comes again from the next one. */
  onDeletion: (kv: KeyValue) => void;
  signal: AbortSignal | undefined;
}

type End = { kind: 'done' } | { kind: 'late' } | { kind: 'compacted'; revision: number };

async function replayAnywhere(
  etcd: Pick<EtcdConnection, 'candidates' | 'report'>,
  plan: Plan,
): Promise<End> {
  const channels = etcd.candidates();
  for (const [i, channel] of channels.entries()) {
    try {
      return await new DeletionReplay(channel, plan).run();
    } catch (error) {
      const isLast = i === channels.length - 1;
      if (!(error instanceof RemoteError) || !error.elsewhere || isLast) throw error;
      etcd.report(channel, false);
    }
  }
  throw failure('Unavailable', 'no endpoint to ask');
}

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

/** Of the second watch on a stream, as all servers count; etcd's grpc-proxy takes no other ids. */
const FENCE_ID = 1;
/**
 * Below every compact revision: that of a store that was never compacted is -1. Not -1 itself, which an old etcd would
 * take, and for which it would skip the events of all other watches that are catching up.
 */
const COMPACTED_ANYWHERE = -2;

interface Witness {
  id: number;
  /** Not at a member that lags. */
  counts: boolean;
}

/**
 * A watch, and a question for progress right behind it: whoever answers that before it opens a second
 * watch, the fence, may not wait until the first one has caught up (etcd before 3.4.25 and 3.5.8). All others
 * are asked until they answer.
 *
 * Of those that answer early the turns are counted, since silence may be that of a stalled server. They cancel a watch of
 * a compacted revision in their next turn, ahead of its events: one such witness follows the other. While more than 512
 * watches catch up, a turn serves only some of them, and the count may come out short.
 */
class DeletionReplay {
  readonly #channel: EndpointChannel;
  readonly #plan: Plan;
  #isAnswered = true;
  #progressSeen = false;
  /** null: not known yet. */
  #answersEarly: boolean | null = null;
  /** That the history takes at most; counted down by witnesses. */
  #turnsLeft: number;
  #witness: Witness | null = null;
  /** From then on nothing is expected of a server that never answers. */
  #quietAtMs = Number.POSITIVE_INFINITY;
  #lookedAtMs = 0;

  constructor(channel: EndpointChannel, plan: Plan) {
    this.#channel = channel;
    this.#plan = plan;
    this.#turnsLeft = Math.ceil((plan.newest - plan.from + 1) / REVISIONS_A_TURN);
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
    if (this.#witness !== null && (response.created || response.watchId > FENCE_ID)) {
      return this.#onWitness(this.#witness, response, ask);
    }
    if (response.canceled) {
      const { compactRevision, cancelReason } = response;
      // The compact revision itself can still be read.
      if (compactRevision > 0) return { kind: 'compacted', revision: compactRevision };
      // It names no watch, or the one that was asked for, by the server's version.
      throw this.#refusal(cancelReason);
    }
    if (response.created) {
      this.#quietAtMs = now + Math.max(FIRST_TURN_MS, TURN_MS * this.#turnsLeft);
      if (response.watchId !== FENCE_ID) return null;
      this.#answersEarly = this.#progressSeen;
      if (this.#answersEarly) this.#callWitness(FENCE_ID + 1, ask);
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

  #callWitness(id: number, ask: Ask): void {
    this.#witness = { id, counts: false };
    const { key } = this.#plan.range;
    const startRevision = COMPACTED_ANYWHERE;
    ask(createRequest({ ...WatchCreateRequest.create(), key, startRevision, filters: NOTHING }));
  }

  #onWitness(witness: Witness, response: WatchResponse, ask: Ask): End | null {
    const { created, canceled, cancelReason, watchId, header } = response;
    if (created && canceled) {
      if (!/compacted/.test(cancelReason)) throw this.#refusal(cancelReason);
      // Only servers that wait refuse it at once: this one had caught up before it was asked.
      this.#answersEarly = false;
    } else if (created) {
      witness.counts = (header?.revision ?? 0) >= this.#plan.newest;
    } else if (canceled && watchId === witness.id) {
      // The events of the last turn came before the witness of the next one.
      if (witness.counts && this.#turnsLeft-- <= 0) return { kind: 'done' };
      this.#callWitness(witness.id + 1, ask);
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
    const isQuiet = !this.#isAnswered && now > this.#quietAtMs;
    return isQuiet || now > deadline ? { kind: 'late' } : null;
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
