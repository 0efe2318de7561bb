import type { Clock } from '#base/clock.ts';
import { PeerCall_Kind } from '#proto/raftdeck/raft.ts';
import type { PeerCalls } from './peer-calls.ts';

/** Several requests also show a link that loses only some of them. */
const REQUESTS = 4;
/** A request without a response counts as a round trip of this length. */
const TIMEOUT_MS = 2_000;
/** A follower of any release rejects this request immediately, without any effect. */
const REQUEST = { kind: PeerCall_Kind.LEASE_TIME_TO_LIVE, leaseId: 0n };

/** Measures round trips between followers on request. They exchange no messages, so their links are otherwise untested. */
export class LinkProbe {
  readonly #calls: Pick<PeerCalls, 'ask'>;
  readonly #clock: Clock;
  readonly #observe: (member: bigint, ms: number) => void;
  readonly #inFlight = new Set<bigint>();

  constructor(
    calls: Pick<PeerCalls, 'ask'>,
    clock: Clock,
    observe: (member: bigint, ms: number) => void,
  ) {
    this.#calls = calls;
    this.#clock = clock;
    this.#observe = observe;
  }

  /** Does nothing while the previous probe of this member is in flight. Never rejects. */
  async probe(member: bigint): Promise<void> {
    if (this.#inFlight.has(member)) return;
    this.#inFlight.add(member);
    const startedAtMs = this.#clock.nowMs();
    const measure = async () => {
      await this.#calls.ask(member, REQUEST, TIMEOUT_MS);
      this.#observe(member, this.#clock.nowMs() - startedAtMs);
    };
    await Promise.allSettled(Array.from({ length: REQUESTS }, measure));
    this.#inFlight.delete(member);
  }
}
