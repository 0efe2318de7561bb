/** Detects an app that keeps its socket open but does not respond, as when it is suspended. */
import type { Disposable } from '#base/disposable.ts';
import { CodedError } from '#base/errors.ts';
import type { ContractErrorCode } from '#contract/errors.ts';

const BEAT_MS = 250;
export const MAX_SILENCE_MS = 10_000;

export interface HeartbeatOptions {
  /** Returns the number of bytes that have arrived so far. */
  received(): number;
  ping(): void;
  /** Called after each `MAX_SILENCE_MS` of silence. */
  onSilence(isFirst: boolean): void;
}

/** It counts beats instead of time, so that the suspension of this process is not taken for the app's. */
export class Heartbeat implements Disposable {
  readonly #timer: NodeJS.Timeout;
  #silentBeats = 0;

  constructor({ received, ping, onSilence }: HeartbeatOptions) {
    let before = 0;
    this.#timer = setInterval(() => {
      this.#silentBeats = received() === before ? this.#silentBeats + 1 : 0;
      before = received();
      const silentMs = this.#silentBeats * BEAT_MS;
      if (silentMs < MAX_SILENCE_MS) ping();
      else if (silentMs % MAX_SILENCE_MS === 0) onSilence(silentMs === MAX_SILENCE_MS);
    }, BEAT_MS);
  }

  /** Whether the latest pings have had no response. */
  get isSilent(): boolean {
    return this.#silentBeats > 1;
  }

  dispose(): void {
    clearInterval(this.#timer);
  }
}

export class SilentAppError extends CodedError<ContractErrorCode> {
  constructor(pid: number, wasConnected: boolean) {
    const check = wasConnected
      ? '; a write may still be applied, so check before you repeat it'
      : '';
    super('Unavailable', `the Raftdeck app, process ${pid}, does not respond`, {
      hint: `resume that process if it is suspended, or quit it${check}`,
    });
  }
}
