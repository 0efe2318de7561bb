import type { ContractClient } from '#api/client.ts';
import type { KeyRow } from '#contract/keys/rows.ts';
import type { KeyPreview } from '#contract/keys/search.ts';
import { toHex } from '#lib/bytes.ts';

/** The pause after scrolling, so that rows that only pass by are not read. */
const DELAY_MS = 60;
/** The number of keys per call. */
const BATCH_KEYS = 40;
const MAX_CACHED = 2_000;

/** The value previews and sizes of the visible rows. */
export class KeyPreviews {
  readonly #client: ContractClient;
  readonly #clusterId: string;
  readonly #cache = new Map<string, KeyPreview | null>();
  /** Incremented when the cache gets entries, and when it is cleared. */
  #version = $state(0);
  #clears = $state(0);
  #timer: ReturnType<typeof setTimeout> | undefined;
  #abort: AbortController | undefined;

  constructor(client: ContractClient, clusterId: string) {
    this.#client = client;
    this.#clusterId = clusterId;
  }

  of(row: KeyRow): KeyPreview | null {
    return this.#version === 0 ? null : (this.#cache.get(nameOf(row)) ?? null);
  }

  /** Reads what is missing for these rows, instead of the previous ones. An effect that calls it reruns after `clear`. */
  load(rows: readonly KeyRow[], revision: number | null): void {
    void this.#clears;
    this.dispose();
    this.#timer = setTimeout(() => void this.#read(rows, revision ?? undefined), DELAY_MS);
  }

  clear(): void {
    this.#cache.clear();
    this.#clears++;
  }

  dispose(): void {
    clearTimeout(this.#timer);
    this.#abort?.abort();
  }

  async #read(rows: readonly KeyRow[], revision: number | undefined): Promise<void> {
    this.#abort = new AbortController();
    const { signal } = this.#abort;
    if (this.#cache.size > MAX_CACHED) this.#cache.clear();
    const missing = rows.filter((row) => !this.#cache.has(nameOf(row)));
    try {
      while (missing.length > 0) {
        const batch = missing.splice(0, BATCH_KEYS);
        const input = { clusterId: this.#clusterId, keys: batch.map(({ key }) => key), revision };
        const { previews } = await this.#client.call('keys.previews', input, { signal });
        for (const [i, row] of batch.entries()) this.#cache.set(nameOf(row), previews[i] ?? null);
        this.#version++;
      }
    } catch {
      // The cells stay empty. Scrolling or refreshing retries, and opening a key shows the error.
    }
  }
}

function nameOf({ key, modRevision }: KeyRow): string {
  return `${modRevision} ${toHex(key)}`;
}
