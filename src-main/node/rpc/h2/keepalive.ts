export interface KeepaliveTimes {
  /** After this much silence the client gets a PING. */
  readonly idleMs: number;
  /** How long the client has to acknowledge the PING. */
  readonly responseMs: number;
}

/**
 * Detects clients that vanished without closing, even while data is waiting to be sent. In that state TCP keep-alive
 * sends no probes, and retransmission continues for about 15 minutes.
 */
export class Keepalive {
  readonly #times: KeepaliveTimes;
  readonly #ping: () => void;
  readonly #lost: () => void;
  #timer: NodeJS.Timeout | undefined;
  #heard = false;
  /** A PING is awaiting its acknowledgement. */
  #pingPending = false;

  constructor(times: KeepaliveTimes, ask: () => void, lost: () => void) {
    this.#times = times;
    this.#ping = ask;
    this.#lost = lost;
  }

  start(): void {
    this.#timer = setTimeout(() => this.#onSilence(), this.#times.idleMs);
  }

  /** Call for every chunk that arrives. It must be cheap. */
  beat(): void {
    this.#heard = true;
    if (!this.#pingPending) return;
    this.#pingPending = false;
    this.stop();
    this.start();
  }

  stop(): void {
    clearTimeout(this.#timer);
  }

  #onSilence(): void {
    if (this.#heard) {
      this.#heard = false;
      this.start();
      return;
    }
    this.#pingPending = true;
    this.#ping();
    this.#timer = setTimeout(this.#lost, this.#times.responseMs);
  }
}
