import { Call } from '#api/call.svelte.ts';
import { asCallError } from '#api/client.ts';
import { clientError } from '#api/errors.ts';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import { displayBytes } from '#lib/bytes.ts';
import { rendererMessage } from '#messages/renderer.ts';

/** The number of keys listed in the dialog. The rest are only counted. */
export const SAMPLE_KEYS = 8;
const CONCURRENT_READS = 8;

export interface RevokePort {
  /** Returns the keys attached to a lease. Throws NotFound if the lease is gone. */
  keys(id: string): Promise<{ keys: Uint8Array[] }>;
  revoke(ids: string[]): Promise<{ revoked: number }>;
}

export type RevokePhase = 'checking' | 'ready' | 'running' | 'failed';

export interface AttachedKey {
  key: Uint8Array;
  lease: string;
}

/** Previews the keys that revoking leases would delete, then revokes the leases. */
export class RevokePlan {
  /** The leases to revoke, excluding those that are already gone. */
  ids = $state.raw<readonly string[]>([]);
  /** Runs the preview and the revocation. */
  readonly call = new Call();
  keyCount = $state(0);
  sample = $state.raw<readonly AttachedKey[]>([]);
  /** The number of leases that were gone before they could be revoked. */
  goneCount = $state(0);
  /** Whether `call` is the revocation, as opposed to the preview. */
  isRevoking = $state(false);
  /** Keys were attached after the preview, so nothing more was revoked and the preview was updated. */
  hasNewKeys = $state(false);
  /** Null until the first preview. */
  #previewed = $state.raw<ReadonlySet<string> | null>(null);
  readonly #clusterId: string;
  readonly #port: RevokePort;

  constructor(clusterId: string, ids: readonly string[], port: RevokePort) {
    this.#clusterId = clusterId;
    this.ids = ids;
    this.#port = port;
  }

  get phase(): RevokePhase {
    if (this.call.isRunning) return this.isRevoking ? 'running' : 'checking';
    if (this.call.error !== null && !this.hasNewKeys) return 'failed';
    return this.#previewed === null ? 'checking' : 'ready';
  }

  async check(): Promise<void> {
    if (this.phase === 'running') return;
    this.isRevoking = false;
    this.hasNewKeys = false;
    await this.call.read(() => this.#preview());
  }

  /**
   * Revokes the leases and returns whether that succeeded. A failure can leave some revoked, so call `check` before
   * retrying.
   */
  async run(): Promise<boolean> {
    if (this.phase !== 'ready' || this.ids.length === 0) return false;
    this.isRevoking = true;
    this.hasNewKeys = false;
    const subject = this.ids.length === 1 ? this.ids.map(formatLeaseId)[0] : undefined;
    const write = { action: 'leases.revoke', clusterId: this.#clusterId, subject } as const;
    return (await this.call.write(write, () => this.#revoke(true))).ok;
  }

  /** Reads the attached keys, and returns whether any of them was not in the previous preview. */
  async #preview(): Promise<boolean> {
    const found = await this.#readAll();
    const living = this.ids.filter((id) => found.has(id));
    this.goneCount += this.ids.length - living.length;
    this.ids = living;
    const keys = living.flatMap((id) => (found.get(id) ?? []).map((key) => ({ key, lease: id })));
    const isKnown = ({ key }: AttachedKey) => this.#previewed?.has(displayBytes(key)) === true;
    const added = keys.filter((one) => !isKnown(one));
    // New keys come first, so that the sample shows what the user has not confirmed yet.
    this.sample = [...added, ...keys.filter(isKnown)].slice(0, SAMPLE_KEYS);
    this.#previewed = new Set(keys.map(({ key }) => displayBytes(key)));
    this.keyCount = keys.length;
    return added.length > 0;
  }

  /** etcd has no conditional revoke, so the keys are read again immediately before it. */
  async #revoke(mayRetry: boolean): Promise<void> {
    this.hasNewKeys = await this.#preview();
    if (this.hasNewKeys)
      throw clientError('Conflict', rendererMessage('leaseHasNewKeys'), 'notApplied');
    if (this.ids.length === 0) return;
    try {
      await this.#port.revoke([...this.ids]);
    } catch (error) {
      // A lease can expire between the preview and the revoke. That is not an error, so revoke the rest.
      if (!mayRetry || asCallError(error).code !== 'NotFound') throw error;
      await this.#revoke(false);
    }
  }

  async #readAll(): Promise<Map<string, Uint8Array[]>> {
    const found = new Map<string, Uint8Array[]>();
    const waiting = [...this.ids];
    const worker = async () => {
      for (let id = waiting.shift(); id !== undefined; id = waiting.shift()) {
        try {
          found.set(id, (await this.#port.keys(id)).keys);
        } catch (error) {
          if (asCallError(error).code !== 'NotFound') throw error;
        }
      }
    };
    await Promise.all(Array.from({ length: CONCURRENT_READS }, worker));
    return found;
  }
}
