import { FloodGuard } from './flood-guard.ts';
import { ConnectionError, ErrorCode } from './frames.ts';
import {
  FLOOD_WINDOW_MS,
  MAX_CONTROL_FRAMES_PER_WINDOW,
  MAX_REFUSALS_PER_WINDOW,
  MAX_RESETS_PER_WINDOW,
} from './limits.ts';

/** Limits the frames of one connection that cause work without making progress. See limits.ts. */
export class AbuseGuards {
  readonly #control = new FloodGuard(MAX_CONTROL_FRAMES_PER_WINDOW, FLOOD_WINDOW_MS, Date.now);
  readonly #resets = new FloodGuard(MAX_RESETS_PER_WINDOW, FLOOD_WINDOW_MS, Date.now);
  readonly #refusals = new FloodGuard(MAX_REFUSALS_PER_WINDOW, FLOOD_WINDOW_MS, Date.now);

  /** Counts a control frame. Throws ConnectionError over the limit. */
  control(): void {
    if (this.#control.spend()) return;
    throw new ConnectionError(ErrorCode.ENHANCE_YOUR_CALM, 'too many control frames');
  }

  /** Counts a stream reset. Throws ConnectionError over the limit. */
  reset(): void {
    if (this.#resets.spend()) return;
    throw new ConnectionError(ErrorCode.ENHANCE_YOUR_CALM, 'too many resets');
  }

  /** Counts a rejected request. Throws ConnectionError over the limit. */
  refusal(): void {
    if (this.#refusals.spend()) return;
    throw new ConnectionError(ErrorCode.ENHANCE_YOUR_CALM, 'too many rejected requests');
  }

  payloadMoved(): void {
    this.#control.earn();
  }

  callFinished(): void {
    this.#resets.earn();
    this.#refusals.earn();
  }
}
