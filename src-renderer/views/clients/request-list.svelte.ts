import type { ContractClient } from '#api/client.ts';
import { follow } from '#api/follow.ts';
import type { RequestFilter } from '#contract/clients/clients.ts';
import type { RequestRow } from '#contract/clients/rows.ts';

/** The main process keeps more, and a filter searches those too. */
export const MAX_ROWS = 2_000;

/** The newest requests that match a filter. The list freezes while the user reads a request or older rows. */
export class RequestList {
  rows = $state.raw<readonly RequestRow[]>([]);
  selected = $state.raw<RequestRow | null>(null);
  /** The rows that arrived while the list was frozen; null while it is live. */
  held = $state.raw<readonly RequestRow[] | null>(null);
  /** False until the first batch for the current filter has arrived. */
  isLoaded = $state(false);

  /** Returns a function that stops following. */
  follow(client: ContractClient, clusterId: string, filter: RequestFilter): () => void {
    let isFirst = true;
    const stream = follow(
      client,
      'clients.requests',
      { clusterId, filter, newest: MAX_ROWS },
      {
        onItems: (batches) => {
          // Every stream starts with the rows that are already recorded.
          if (isFirst) this.clear();
          isFirst = false;
          this.isLoaded = true;
          this.#add(batches.flatMap(({ rows }) => rows));
        },
        onEnd: () => {
          isFirst = true;
        },
      },
    );
    return () => stream.close();
  }

  select(index: number): void {
    this.selected = this.rows[index] ?? null;
    this.held ??= [];
  }

  scrolled(atEnd: boolean): void {
    if (!atEnd) this.held ??= [];
    else if (this.selected === null) this.resume();
  }

  resume(): void {
    const held = this.held ?? [];
    this.selected = null;
    this.held = null;
    this.#add(held);
  }

  clear(): void {
    this.rows = [];
    this.selected = null;
    this.held = null;
  }

  #add(rows: readonly RequestRow[]): void {
    if (rows.length === 0) return;
    if (this.held === null) this.rows = this.rows.concat(rows).slice(-MAX_ROWS);
    else this.held = this.held.concat(rows).slice(-MAX_ROWS);
  }
}
