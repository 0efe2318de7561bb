/** Tracks the responses that a test has asked to lose, so that it cannot pass without the loss. */
import { sleep } from '#base/clock.ts';
import { CodedError } from '#base/errors.ts';
import type { PendingLoss } from '#base/temporary-node.ts';
import { failuresMessage } from '#messages/failures.ts';
import type { WaitOptions } from './api.d.ts';
import { ownerClock, within } from './deadline.ts';
import { invalidOption } from './options.ts';

/** Below the default timeout of Jest and Vitest, so that the test fails with the reason. */
const HAPPENS_WITHIN_MS = 4_000;

interface Loss extends PendingLoss {
  settle(hasHappened: boolean): void;
}

export class Losses {
  readonly #pending = new Map<bigint, Loss>();

  get pending(): PendingLoss[] {
    return [...this.#pending.values()].map(({ lease, prefix }) => ({ lease, prefix }));
  }

  /** Returns the `happened` function of the failure. */
  add(lease: bigint, bytes: Buffer): (options?: WaitOptions) => Promise<void> {
    const prefix = bytes.toString();
    const outcome = new Promise<boolean>((settle) => {
      this.#pending.set(lease, { lease, prefix: bytes, settle });
    });
    return async ({ timeoutMs = HAPPENS_WITHIN_MS } = {}) => {
      if (!(Number.isFinite(timeoutMs) && timeoutMs >= 0)) {
        throw invalidOption('timeoutMs', 'needsMilliseconds');
      }
      const late = () => new CodedError('Timeout', failuresMessage('notLost', { prefix }));
      if (await within(timeoutMs, outcome, late)) return;
      throw new CodedError('Cancelled', failuresMessage('lossCancelled', { prefix }));
    };
  }

  settle(lease: bigint, hasHappened: boolean): void {
    this.#pending.get(lease)?.settle(hasHappened);
    this.#pending.delete(lease);
  }

  /** Cancels the pending losses, and returns their prefixes. */
  async cancel(): Promise<string[]> {
    // A client may have received its error before this process has read the node's notice.
    if (this.#pending.size > 0) await sleep(0, ownerClock);
    const { pending } = this;
    for (const { lease } of pending) this.settle(lease, false);
    return pending.map(({ prefix }) => prefix.toString());
  }
}
