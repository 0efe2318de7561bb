import type { ConnectionState, ContractClient } from '#api/client.ts';

/** The idle time after which the main process is pinged. */
const PING_INTERVAL_SECONDS = 3;
/** The time after which an unanswered ping is reported. */
const PING_TIMEOUT_SECONDS = 4;

/** Tracks whether the main process is connected and responding. */
export class ConnectionStore {
  state = $state<ConnectionState>('connecting');
  /**
   * When contact was lost, in Unix milliseconds. Null while the main process responds, and before the first connection.
   */
  lostSinceMs = $state<number | null>(null);
  /** True if the connection is open but the main process does not respond. */
  isSilent = $state(false);
  readonly #client: ContractClient;
  readonly #nowMs: () => number;
  readonly #dispose: () => void;
  /** When the pending ping was sent, or null if there is none. */
  #pingedAtMs: number | null = null;
  /** The client's frame count at the last tick. */
  #received = 0;
  /** Counts ticks instead of measuring time, so that a stall of the renderer does not look like a timeout. */
  #seconds = 0;

  constructor(client: ContractClient, nowMs: () => number) {
    this.#client = client;
    this.#nowMs = nowMs;
    let wasOpen = false;
    this.#dispose = client.onState((state) => {
      this.state = state;
      this.#markAlive();
      if (state === 'open') {
        wasOpen = true;
        this.lostSinceMs = null;
      } else if (wasOpen || state === 'closed') {
        this.lostSinceMs ??= nowMs();
      }
    });
  }

  /** Call once a second. */
  tick(): void {
    if (this.state !== 'open') return;
    const { received } = this.#client;
    if (received !== this.#received) this.#markAlive();
    this.#received = received;
    this.#seconds++;
    if (this.#pingedAtMs === null) {
      if (this.#seconds < PING_INTERVAL_SECONDS) return;
      this.#seconds = 0;
      this.#pingedAtMs = this.#nowMs();
      const onResponse = () => this.#markAlive();
      void this.#client.call('app.info', {}).then(onResponse, onResponse);
    } else if (this.#seconds === PING_TIMEOUT_SECONDS) {
      this.isSilent = true;
      this.lostSinceMs = this.#pingedAtMs;
    }
  }

  dispose(): void {
    this.#dispose();
  }

  #markAlive(): void {
    this.#pingedAtMs = null;
    this.#seconds = 0;
    if (this.isSilent) this.lostSinceMs = null;
    this.isSilent = false;
  }
}
