import { type Hold, type HolderProcess, LONG_TTL } from '#base/lease-ledger.ts';
import type { CallContext } from '../rpc/service.ts';

const MAX_CLIENT_CHARS = 120;
/** A client with a new lease renews it as soon as it has opened its stream. */
const SILENT_MS = 500;

/**
 * These libraries read responses independently of their requests, ignore unknown leases, and derive their deadline and
 * their next renewal from the latest TTL. Others may pair each request with one response, and so get no extra ones.
 *
 * The long TTL lets them survive a stop of up to 16 hours. They may still give up if they were stopped before the pause
 * or before their first renewal, or if they run while all nodes are down for longer than the real TTL.
 */
const FOLLOWS_TTL = /\bgrpc-(go|java)\b/;
/** The npm package etcd3 keeps its own interval, but gives up if no response is waiting when it continues. */
const NEEDS_REMINDER = /\bgrpc-node-js\b/;

export type SendTtl = (id: bigint, ttl: number) => void;

/** One keep-alive stream, and the responses that it was sent without a request. */
export class ClientStream {
  readonly peer: string;
  /** As in a Hold. */
  readonly client: string;
  readonly openedAtMs: number;
  /** The leases that were renewed on this stream, by ID. */
  readonly holds = new Map<string, Hold>();
  /** The leases whose TTL this stream was sent because it may continue a stream that has ended, by ID. */
  readonly heirs = new Map<string, Hold>();
  /** Undefined until it has been searched for, and null if it was not found. */
  process: HolderProcess | null | undefined;
  /** True if the stream was open at any time during a pause. */
  sawPause = false;
  readonly #send: SendTtl;
  readonly #userAgent: string;
  /** The last extra TTL of each lease since its last renewal. */
  readonly #sent = new Map<string, number>();
  #firstRequestAtMs = Number.POSITIVE_INFINITY;
  #hasResponded = false;

  constructor(context: CallContext, send: SendTtl, nowMs: number) {
    this.peer = context.peer;
    this.client = clientOf(context);
    this.#userAgent = String(context.metadata.get('user-agent'));
    this.#send = send;
    this.openedAtMs = nowMs;
  }

  /** Returns true if the client began with no request, as one does that has reconnected and still has a long TTL. */
  isSilent(nowMs: number, minMs = SILENT_MS): boolean {
    const quietMs = Math.min(nowMs, this.#firstRequestAtMs) - this.openedAtMs;
    return quietMs >= minMs && FOLLOWS_TTL.test(this.#userAgent);
  }

  requested(nowMs: number): void {
    this.#firstRequestAtMs = Math.min(this.#firstRequestAtMs, nowMs);
  }

  /** Call this after each ordinary response, which has given the client the real TTL. */
  responded(id: string, hold: Hold | undefined): void {
    this.#hasResponded = true;
    this.#sent.delete(id);
    const heir = this.heirs.get(id);
    if (heir !== undefined) Object.assign(heir, { isRenewed: true, isWithdrawn: true });
    if (hold === undefined) this.holds.delete(id);
    else this.holds.set(id, Object.assign(hold, { isStreaming: true, extendedAtMs: undefined }));
  }

  /** Gives the client the long TTL, if its library needs that. */
  extend(hold: Hold, nowMs: number): void {
    if (!FOLLOWS_TTL.test(this.#userAgent)) return;
    Object.assign(hold, { isStreaming: true, extendedAtMs: nowMs, isWithdrawn: false });
    this.tell(hold.id, LONG_TTL);
  }

  /** Sends the real TTL of each lease whose last one was the long one. Returns false if there is none. */
  withdraw(): boolean {
    const extended = [...this.holds.values(), ...this.heirs.values()].filter(
      ({ id }) => this.#sent.get(id) === LONG_TTL,
    );
    for (const hold of extended) {
      hold.isWithdrawn = true;
      this.tell(hold.id, hold.ttl);
    }
    return extended.length > 0;
  }

  /** Sends a TTL for the lease of a stream that has ended, and returns its record unless it was the last TTL. */
  inherit({ id, ttl }: Hold, sentTtl: number, nowMs: number): Hold | undefined {
    if (this.#sent.get(id) === sentTtl) return undefined;
    const process = this.process ?? undefined;
    const facts = { id, ttl, client: this.client, process, isGranter: false, isRenewed: false };
    const heir = {
      ...facts,
      sinceMs: nowMs,
      extendedAtMs: nowMs,
      isWithdrawn: sentTtl !== LONG_TTL,
    };
    this.heirs.set(id, Object.assign(this.heirs.get(id) ?? heir, heir));
    this.tell(id, sentTtl);
    return this.heirs.get(id);
  }

  /** Leaves a response in the socket of a stopped client, if its library needs that. */
  remind(hold: Hold): void {
    if (NEEDS_REMINDER.test(this.#userAgent)) this.tell(hold.id, hold.ttl);
  }

  /** Returns true if this may be the new stream of a client that got the long TTL on a stream that has ended. */
  mayInherit({ id, sinceMs }: Hold, nowMs: number): boolean {
    if (this.openedAtMs < sinceMs || this.holds.has(id) || this.#sent.get(id) === 0) return false;
    // A single renewal takes the first response for its own.
    const isInUse = this.sawPause && this.#hasResponded && FOLLOWS_TTL.test(this.#userAgent);
    return isInUse || this.isSilent(nowMs);
  }

  /** Sends a TTL unless it was the last one. Zero means that the lease no longer exists. */
  tell(id: string, ttl: number): void {
    if (this.#sent.get(id) === ttl) return;
    this.#sent.set(id, ttl);
    this.#send(BigInt(id), ttl);
  }

  forget(hold: Hold): void {
    if (this.holds.get(hold.id) !== hold) return;
    this.holds.delete(hold.id);
    this.#sent.delete(hold.id);
  }
}

export function clientOf({ peer, metadata }: CallContext): string {
  const host = peer.slice(0, peer.lastIndexOf(':') + 1);
  return `${host}${metadata.get('user-agent')}`.slice(0, MAX_CLIENT_CHARS);
}
