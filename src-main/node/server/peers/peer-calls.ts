import type { Clock } from '../../../base/clock.ts';
import { PeerCall, PeerCall_Kind, PeerReply } from '../../../proto/raftdeck/raft.ts';
import { nodeError } from '../../errors.ts';

/** Questions to other members that may wait at once. */
const MAX_PENDING_CALLS = 10_000;

/** A question without its number; fields that its kind does not need may be left out. */
export type PeerQuestion = Partial<Omit<PeerCall, 'id'>> & Pick<PeerCall, 'kind'>;

interface Pending {
  to: bigint;
  kind: PeerCall_Kind;
  resolve(reply: PeerReply | undefined): void;
  cancelTimer(): void;
}

/**
 * Questions to other members over the peer connections. A question or its answer may get lost: then the result is
 * undefined.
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

  /** Asks one member once; undefined if no answer came in time. Rejects with TooManyRequests. */
  ask(to: bigint, question: PeerQuestion, timeoutMs: number): Promise<PeerReply | undefined> {
    if (this.#pending.size >= MAX_PENDING_CALLS) {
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

  /** A hash is awaited for long, which would hold up the next check. Other questions may have had an effect: they time out. */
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

/** An answer to `call`; what is not given is empty. */
export function replyTo(call: Pick<PeerCall, 'id'>, fields: Partial<PeerReply>): PeerReply {
  return PeerReply.fromPartial({ ...fields, id: call.id });
}
