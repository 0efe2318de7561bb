import { assert } from './assert.ts';

/** The number of slots is always a power of two. */
const FIRST_SLOTS = 16;
/** 2^32 divided by the golden ratio. */
const SCATTER = 0x9e3779b1;

/**
 * Returns the slot at which the search for an ID starts. It scatters consecutive IDs, which would otherwise fill one run
 * of slots that every deletion has to scan.
 */
export function homeSlot(id: number, slots: number): number {
  return Math.imul(id, SCATTER) >>> (Math.clz32(slots) + 1);
}

/**
 * A hash table with integer keys, for entries that are added and removed with each request.
 *
 * A `Map` under constant churn keeps allocating new backing tables, and each old table points to its successor and its
 * former entries. Once one table reaches the old generation, minor GCs treat the entire chain as live, so most entries
 * are copied twice and survive until a full GC. This table is updated in place.
 */
export class IdTable<Value extends object> {
  /** The ID of the value in the same slot. It is stale in an empty slot. */
  #ids: number[] = new Array<number>(FIRST_SLOTS).fill(0);
  #values: (Value | undefined)[] = new Array<Value | undefined>(FIRST_SLOTS).fill(undefined);
  #size = 0;

  get size(): number {
    return this.#size;
  }

  get(id: number): Value | undefined {
    return this.#values[this.#slotOf(id)];
  }

  set(id: number, value: Value): void {
    let slot = this.#slotOf(id);
    if (this.#values[slot] === undefined) {
      if (2 * ++this.#size > this.#values.length) {
        this.#grow();
        slot = this.#slotOf(id);
      }
      this.#ids[slot] = id;
    }
    this.#values[slot] = value;
  }

  delete(id: number): boolean {
    const values = this.#values;
    const slots = values.length;
    let gap = this.#slotOf(id);
    if (values[gap] === undefined) return false;
    this.#size--;
    // Shift later entries of the probe sequence into the gap, or lookups would stop before reaching them.
    for (let slot = (gap + 1) % slots; values[slot] !== undefined; slot = (slot + 1) % slots) {
      const home = homeSlot(this.#ids[slot] as number, slots);
      if ((slot - home + slots) % slots < (slot - gap + slots) % slots) continue;
      values[gap] = values[slot];
      this.#ids[gap] = this.#ids[slot] as number;
      gap = slot;
    }
    values[gap] = undefined;
    return true;
  }

  clear(): void {
    this.#values.fill(undefined);
    this.#size = 0;
  }

  /** Returns a copy of all values, in order of their IDs. */
  values(): Value[] {
    const ids = this.#ids.filter((_, slot) => this.#values[slot] !== undefined);
    return ids.sort((a, b) => a - b).map((id) => this.get(id) as Value);
  }

  /** Returns the slot that has this ID, or the slot where it belongs. */
  #slotOf(id: number): number {
    const slots = this.#values.length;
    let slot = homeSlot(id, slots);
    while (this.#values[slot] !== undefined && this.#ids[slot] !== id) slot = (slot + 1) % slots;
    return slot;
  }

  #grow(): void {
    const [ids, values] = [this.#ids, this.#values];
    this.#ids = new Array<number>(2 * ids.length).fill(0);
    this.#values = new Array<Value | undefined>(2 * ids.length).fill(undefined);
    for (const [i, value] of values.entries()) {
      if (value === undefined) continue;
      const slot = this.#slotOf(ids[i] as number);
      assert(this.#values[slot] === undefined, 'an id is in a table twice');
      this.#ids[slot] = ids[i] as number;
      this.#values[slot] = value;
    }
  }
}
