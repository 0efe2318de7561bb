import { ACCEPT_DELAY_MS_PER_OFFENCE, MAX_ACCEPT_DELAY_MS, OFFENCE_DECAY_MS } from './limits.ts';

/** The number of protocol violations that cause no delay, since any client can have a bug. */
const FREE_OFFENCES = 3;

/**
 * Delays new connections while clients keep violating the protocol. Otherwise a client that reconnects immediately
 * after each disconnect could keep the node busy. Existing connections are unaffected, and a well-behaved new client
 * sees one short delay.
 */
export class AcceptThrottle {
  readonly #nowMs: () => number;
  /** The number of recent violations, decaying exponentially. */
  #level = 0;
  #atMs = 0;

  constructor(nowMs: () => number = () => performance.now()) {
    this.#nowMs = nowMs;
  }

  /** Call this when a connection was closed for a protocol violation. */
  onOffence(): void {
    this.#level = this.#levelNow() + 1;
    this.#atMs = this.#nowMs();
  }

  /** The current delay for a new connection. */
  get waitMs(): number {
    const level = this.#levelNow();
    return level <= FREE_OFFENCES
      ? 0
      : Math.min(level * ACCEPT_DELAY_MS_PER_OFFENCE, MAX_ACCEPT_DELAY_MS);
  }

  #levelNow(): number {
    if (this.#level === 0) return 0;
    return this.#level * Math.exp((this.#atMs - this.#nowMs()) / OFFENCE_DECAY_MS);
  }
}
