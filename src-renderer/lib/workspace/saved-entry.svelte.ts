import { untrack } from 'svelte';
import { isRecord, itemsOf, parseEntry } from '#common/workspace/merge.ts';
import type { TextStorage } from '../text-storage.ts';

/**
 * A JSON entry of the workspace. A model derives its state from `items` or `fields` and keeps no copy, so that it follows
 * the other windows. A missing or malformed entry is empty.
 */
export class SavedEntry {
  readonly #storage: TextStorage;
  readonly #name: string;

  constructor(storage: TextStorage, name: string) {
    this.#storage = storage;
    this.#name = name;
  }

  /** This is derived separately, so that a change of another entry does not parse this one again. */
  readonly #text: string | null = $derived.by(() => this.#storage.getItem(this.#name));
  readonly #value: unknown = $derived(parseEntry(this.#text));

  get items(): readonly unknown[] {
    return itemsOf(this.#value);
  }

  get fields(): Readonly<Record<string, unknown>> {
    const value = this.#value;
    return isRecord(value) ? value : {};
  }

  setItems(items: readonly unknown[]): void {
    this.#storage.setItem(this.#name, JSON.stringify(items));
  }

  /** Leaves the other fields unchanged. */
  setFields(change: Record<string, unknown>): void {
    const saved = parseEntry(untrack(() => this.#storage.getItem(this.#name)));
    const fields = isRecord(saved) ? saved : {};
    this.#storage.setItem(this.#name, JSON.stringify({ ...fields, ...change }));
  }
}
