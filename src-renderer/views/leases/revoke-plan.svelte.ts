import { asCallError } from '#api/client.ts';
import { displayBytes } from '#lib/bytes.ts';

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
  phase = $state<RevokePhase>('checking');
  keyCount = $state(0);
  sample = $state.raw<readonly AttachedKey[]>([]);
  /** The number of leases that were gone before they could be revoked. */
  goneCount = $state(0);
  error = $state.raw<unknown>(null);
  /** Whether a revoke request has failed, as opposed to the preview. */
  ranOnce = $state(false);
  /** Keys were attached after the preview, so nothing more was revoked and the preview was updated. */
  hasNewKeys = $state(false);
  #previewed: ReadonlySet<string> = new Set();
  readonly #port: RevokePort;

  constructor(ids: readonly string[], port: RevokePort) {
    this.ids = ids;
    this.#port = port;
  }

  check(): Promise<void> {
    this.phase = 'checking';
    return this.#preview();
  }

  async #preview(): Promise<void> {
    this.error = null;
    try {
      const found = await this.#readAll();
      const living = this.ids.filter((id) => found.has(id));
      this.goneCount += this.ids.length - living.length;
      this.ids = living;
      const keys = living.flatMap((id) => (found.get(id) ?? []).map((key) => ({ key, lease: id })));
      const isKnown = ({ key }: { key: Uint8Array }): boolean =>
        this.#previewed.has(displayBytes(key));
      // New keys come first, so that the sample shows what the user has not confirmed yet.
      const ordered = [...keys.filter((one) => !isKnown(one)), ...keys.filter(isKnown)];
      this.#previewed = new Set(keys.map(({ key }) => displayBytes(key)));
      this.keyCount = keys.length;
      this.sample = ordered.slice(0, SAMPLE_KEYS);
      this.phase = 'ready';
    } catch (error) {
      this.error = error;
      this.phase = 'failed';
    }
  }

  /**
   * Revokes the leases and returns whether that succeeded. A failure can leave some revoked, so call `check` before
   * retrying.
   */
  async run(): Promise<boolean> {
    if (this.phase !== 'ready' || this.ids.length === 0) return false;
    return this.#revoke(true);
  }

  /** etcd has no conditional revoke, so the keys are read again immediately before it. */
  async #revoke(mayRetry: boolean): Promise<boolean> {
    const confirmed = this.#previewed;
    this.phase = 'running';
    await this.#preview();
    this.hasNewKeys = [...this.#previewed].some((key) => !confirmed.has(key));
    if (this.error !== null || this.hasNewKeys) return false;
    if (this.ids.length === 0) return true;
    this.phase = 'running';
    try {
      await this.#port.revoke([...this.ids]);
      return true;
    } catch (error) {
      // A lease can expire between the preview and the revoke. That is not an error, so revoke the rest.
      if (mayRetry && asCallError(error).code === 'NotFound') return this.#revoke(false);
      this.ranOnce = true;
      this.error = error;
      this.phase = 'failed';
      return false;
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
