/** A map that keeps at least the last `limit / 2` entries that were set, and at most `limit`. */
export class RecentMap<Key, Value> {
  readonly #limit: number;
  #newer = new Map<Key, Value>();
  #older = new Map<Key, Value>();

  constructor(limit: number) {
    this.#limit = limit;
  }

  get(key: Key): Value | undefined {
    return this.#newer.get(key) ?? this.#older.get(key);
  }

  set(key: Key, value: Value): void {
    if (this.#newer.set(key, value).size < this.#limit / 2) return;
    this.#older = this.#newer;
    this.#newer = new Map();
  }

  delete(key: Key): void {
    this.#newer.delete(key);
    this.#older.delete(key);
  }

  entries(): [Key, Value][] {
    return [...new Map([...this.#older, ...this.#newer])];
  }

  clear(): void {
    this.#newer.clear();
    this.#older.clear();
  }
}
