import type { ContractClient } from '#api/client.ts';
import { ClusterModel } from '#api/cluster-model.ts';

/** The polling interval. Any client can renew the lease at any time. */
export const READ_EVERY_MS = 5_000;
/** Servers report whole seconds, so smaller differences are ignored. */
const READING_ERROR_MS = 1_000;

/** Tracks the remaining time of the open key's lease. */
export class LeaseClock extends ClusterModel {
  readonly id: string;
  grantedTtl = $state<number | null>(null);
  /** The expiry time on the local clock, or null until it is known. */
  endsAtMs = $state<number | null>(null);
  /** The lease no longer exists. */
  hasEnded = $state(false);
  /** The lease has expired, but the server has not revoked it yet. */
  isOverdue = $state(false);
  readonly #now: () => number;
  #isClosed = false;

  constructor(client: ContractClient, clusterId: string, id: string, now: () => number = Date.now) {
    super(client, clusterId);
    this.id = id;
    this.#now = now;
  }

  /** Polls the lease unless the tab is hidden. After a failure the countdown continues from the last known value. */
  async read(): Promise<void> {
    if (globalThis.document?.hidden) return;
    try {
      const input = { clusterId: this.clusterId, id: this.id };
      const found = await this.client.call('leases.ttl', input);
      if (this.#isClosed) return;
      this.hasEnded = found === null;
      this.isOverdue = found?.overdueSeconds !== undefined;
      if (found === null) return;
      this.grantedTtl = found.grantedTtl;
      const endsAtMs = this.#now() + (found.ttl - (found.overdueSeconds ?? 0)) * 1_000;
      const known = this.endsAtMs;
      if (known === null || Math.abs(known - endsAtMs) > READING_ERROR_MS) this.endsAtMs = endsAtMs;
    } catch {
      // The cluster may be unreachable. Reading the key reports that error.
    }
  }

  /** Returns the remaining seconds, rounded up, or null if they are unknown or the lease has ended. */
  secondsLeft(nowMs: number): number | null {
    if (this.hasEnded || this.endsAtMs === null) return null;
    return Math.max(0, Math.ceil((this.endsAtMs - nowMs) / 1_000));
  }

  /** Returns for how many whole seconds the lease has been overdue, or null if it is not. */
  secondsOverdue(nowMs: number): number | null {
    if (!this.isOverdue || this.endsAtMs === null) return null;
    return Math.max(1, Math.floor((nowMs - this.endsAtMs) / 1_000));
  }

  dispose(): void {
    this.#isClosed = true;
  }
}
