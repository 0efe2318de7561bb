/** The payload that grpc-go uses only to estimate the bandwidth. Its keepalive pings are all zeros. */
export const BANDWIDTH_PROBE: Buffer = Buffer.of(2, 4, 16, 16, 9, 14, 7, 7);
const PROBE_DELAY_MS = 200;
/** Half of the initial window. grpc-go enlarges its window only if two thirds of it arrive during one probe. */
const PROBE_BYTES = 32 * 1024;

/**
 * Decides when to acknowledge grpc-go's bandwidth probe. The client sends one after every response, unless one is still
 * unacknowledged, so an immediate acknowledgement doubles the socket reads and writes of small calls. The probe is held
 * only while so little data has been sent that it could not enlarge the client's window.
 */
export class BandwidthProbe {
  readonly #acknowledge: () => void;
  /** DATA bytes since the last acknowledgement. */
  #sentBytes = 0;
  /** Set while a probe is held. */
  #timer: NodeJS.Timeout | undefined;

  constructor(acknowledge: () => void) {
    this.#acknowledge = acknowledge;
  }

  /** Returns true if the PING is a probe that this object acknowledges. */
  take(payload: Buffer): boolean {
    if (this.#timer !== undefined || !BANDWIDTH_PROBE.equals(payload)) return false;
    if (this.#sentBytes >= PROBE_BYTES) this.#release();
    else this.#timer = setTimeout(() => this.#release(), PROBE_DELAY_MS);
    return true;
  }

  onDataSent(bytes: number): void {
    this.#sentBytes += bytes;
  }

  /** Call this after a flush, so that the acknowledgement follows all the data that the window allowed. */
  releaseIfDue(): void {
    if (this.#timer !== undefined && this.#sentBytes >= PROBE_BYTES) this.#release();
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  #release(): void {
    this.stop();
    this.#sentBytes = 0;
    this.#acknowledge();
  }
}
