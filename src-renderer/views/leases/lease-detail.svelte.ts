import { Call } from '#api/call.svelte.ts';
import type { ContractClient } from '#api/client.ts';
import type { ContractCallError } from '#api/errors.ts';
import type { EndedLease } from '#contract/leases/ended.ts';
import type { LeaseHistory } from '#contract/leases/lease-state.ts';
import { equalBytes } from '#lib/bytes.ts';

/** A list of this many keys is expensive, so it is read again only after MANY_KEYS_MS, or if its length changes. */
export const MANY_KEYS = 1_000;
const MANY_KEYS_MS = 60_000;
/** A slow list of keys gets at most this share of the server's time. */
const SHARE = 0.01;
const RETRY_MS = 10_000;

/** The keys and the observed history of the open lease. Both remain after it has expired. */
export class LeaseDetail {
  readonly id: string;
  /** Null until they have been read. */
  keys = $state.raw<readonly Uint8Array[] | null>(null);
  /** Why the last reading of the keys failed. */
  keysError = $state.raw<ContractCallError | null>(null);
  /** `atMs` is the local time to which the history's times are relative. */
  history = $state.raw<(LeaseHistory & { atMs: number }) | null>(null);
  /** What is known of the lease's end, once it is gone. */
  ended = $state.raw<EndedLease | null>(null);

  readonly #client: ContractClient;
  readonly #input: { clusterId: string; id: string };
  readonly #nowMs: () => number;
  readonly #keysCall = new Call();
  readonly #historyCall = new Call();
  readonly #endCall = new Call();
  #keysDueAtMs = 0;
  /** The number of keys that the list showed at the last reading. */
  #listedCount: number | null = null;

  constructor(client: ContractClient, clusterId: string, id: string, nowMs: () => number) {
    this.id = id;
    this.#client = client;
    this.#input = { clusterId, id };
    this.#nowMs = nowMs;
  }

  /** Reads what is due. `listedCount` is the number of keys that the list shows for the lease. */
  refresh(listedCount: number | null): void {
    // The ID may have been granted again.
    this.ended = null;
    void this.#readHistory();
    const hasChanged = listedCount !== this.#listedCount && listedCount !== this.keys?.length;
    if (this.#keysCall.isRunning || (this.#nowMs() < this.#keysDueAtMs && !hasChanged)) return;
    this.#listedCount = listedCount;
    void this.#readKeys();
  }

  /** Reads the last observations of a lease that is gone, unless they have been read. */
  async readEnd(): Promise<void> {
    if (this.ended !== null) return;
    const result = await this.#endCall.poll((signal) =>
      this.#client.call('leases.ended', this.#input, { signal }),
    );
    const [ended] = result.ok ? result.value : [];
    if (ended === undefined) return;
    const { history, lastSeenAtMs, keys } = ended;
    this.ended = ended;
    if (history !== undefined && lastSeenAtMs !== null)
      this.history = { ...history, atMs: lastSeenAtMs };
    if (keys.length > 0) this.keys = keys.map(({ key }) => key);
  }

  dispose(): void {
    this.#endCall.reset();
    this.#keysCall.reset();
    this.#historyCall.reset();
  }

  async #readHistory(): Promise<void> {
    const result = await this.#historyCall.poll((signal) =>
      this.#client.call('leases.history', this.#input, { signal }),
    );
    if (result.ok && result.value !== null) this.history = { ...result.value, atMs: this.#nowMs() };
  }

  async #readKeys(): Promise<void> {
    const startedAtMs = this.#nowMs();
    const result = await this.#keysCall.read((signal) =>
      this.#client.call('leases.keys', this.#input, { signal }),
    );
    const nowMs = this.#nowMs();
    const isMany = (result.ok ? result.value.keys.length : (this.#listedCount ?? 0)) >= MANY_KEYS;
    const isDenied = !result.ok && result.error?.code === 'PermissionDenied';
    if (isDenied) this.#keysDueAtMs = Number.POSITIVE_INFINITY;
    else if (isMany)
      this.#keysDueAtMs = nowMs + Math.max(MANY_KEYS_MS, (nowMs - startedAtMs) / SHARE);
    else this.#keysDueAtMs = result.ok || result.error?.code !== 'Timeout' ? 0 : nowMs + RETRY_MS;
    // The list reports that a lease is gone.
    this.keysError = result.ok || result.error?.code === 'NotFound' ? null : result.error;
    if (result.ok && !areEqual(this.keys, result.value.keys)) this.keys = result.value.keys;
  }
}

function areEqual(a: readonly Uint8Array[] | null, b: readonly Uint8Array[]): boolean {
  return a?.length === b.length && a.every((key, index) => equalBytes(key, b[index] ?? key));
}
