import { Overlay } from './overlay.ts';
import type { TOMBSTONE } from './row-memory.ts';
import { TABLES, type TableName } from './types.ts';

/** Callbacks for the outcome of a layer's flush. They run synchronously with it, before the next flush starts. */
export interface LayerWaiter {
  durable(): void;
  failed(error: Error): void;
  /** An import replaced everything before the layer was flushed. */
  replaced(): void;
}

/** Everything written between two flush boundaries: one overlay per table. */
export class Layer {
  readonly tables: Record<TableName, Overlay> = Object.fromEntries(
    TABLES.map((name) => [name, new Overlay()]),
  ) as Record<TableName, Overlay>;
  readonly waiters: LayerWaiter[] = [];

  set(table: TableName, key: Uint8Array, value: Uint8Array | typeof TOMBSTONE): void {
    this.tables[table].set(key, value);
  }

  get rows(): number {
    return this.#sum((overlay) => overlay.size);
  }

  get dataBytes(): number {
    return this.#sum((overlay) => overlay.dataBytes);
  }

  get memoryBytes(): number {
    return this.#sum((overlay) => overlay.memoryBytes);
  }

  #sum(of: (overlay: Overlay) => number): number {
    let total = 0;
    for (const table of TABLES) total += of(this.tables[table]);
    return total;
  }
}
