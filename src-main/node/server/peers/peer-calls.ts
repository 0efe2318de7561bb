import type { Clock } from '#base/clock.ts';
import { PeerCall, PeerCall_Kind, PeerReply } from '#proto/raftdeck/raft.ts';
import { nodeError } from '../../errors.ts';

/** The maximum number of pending requests to other members. */
const MAX_PENDING_CALLS = 10_000;

/** A request without its id. Fields that its kind does not need are optional. */
export type PeerRequest = Partial<Omit<PeerCall, 'id'>> & Pick<PeerCall, 'kind'>;

interface Pending {
  to: bigint;
  kind: PeerCall_Kind;
  resolve(reply: PeerReply | undefined): void;
  cancelTimer(): void;
}

/**
 * Requests to other members over the peer connections. If a request or its response is lost, the result is undefined.
 */
export class PeerCalls {
  readonly #clock: Clock;
  readonly #send: (to: bigint, call: PeerCall) => void;
  readonly #pending = new Map<number, Pending>();
  #nextId = 1;

  constructor(clock: Clock, send: (to: bigint, call: PeerCall) => void) {
    this.#clock = clock;
    this.#send = send;
  }

  get isFull(): boolean {
    return this.#pending.size >= MAX_PENDING_CALLS;
  }

  /** Sends one request without retries. Resolves with undefined on a timeout. Rejects with TooManyRequests. */
  ask(to: bigint, question: PeerRequest, timeoutMs: number): Promise<PeerReply | undefined> {
    if (this.isFull) {
      return Promise.reject(nodeError('TooManyRequests'));
    }
    const id = this.#nextId++;
    return new Promise((resolve) => {
      const cancelTimer = this.#clock.setTimer(timeoutMs, () => {
        this.#pending.delete(id);
        resolve(undefined);
      });
      this.#pending.set(id, { to, kind: question.kind, resolve, cancelTimer });
      this.#send(to, PeerCall.fromPartial({ ...question, id }));
    });
  }

  replies(replies: PeerReply[]): void {
    for (const reply of replies) this.#settle(reply.id, reply);
  }

  /**
   * Fails the hash requests to an exited member, whose long timeout would delay the next check. Other requests may have
   * had an effect, so they are left to time out.
   */
  processEnded(member: bigint): void {
    for (const [id, { to, kind }] of this.#pending) {
      if (to === member && kind === PeerCall_Kind.HASH_KV) this.#settle(id, undefined);
    }
  }

  stop(): void {
    for (const id of this.#pending.keys()) this.#settle(id, undefined);
  }

  #settle(id: number, reply: PeerReply | undefined): void {
    const pending = this.#pending.get(id);
    this.#pending.delete(id);
    pending?.cancelTimer();
    pending?.resolve(reply);
  }
}

/** Builds the reply to `call`. Omitted fields are empty. */
export function replyTo(call: Pick<PeerCall, 'id'>, fields: Partial<PeerReply>): PeerReply {
  return PeerReply.fromPartial({ ...fields, id: call.id });
}
