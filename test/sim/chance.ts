import { type Random, seededRandom } from '#base/prng.ts';

/**
 * A seeded random source. Each part of the simulator has its own, so that disabling one part does not change the
 * others' draws.
 */
export class Chance implements Random {
  readonly #random: Random;

  constructor(seed: number) {
    this.#random = seededRandom(seed);
    // Skip the first draw, which is similar for adjacent seeds.
    this.#random.below(2);
  }

  /** Returns an independent source. It is derived from a name, so the order of creation does not matter. */
  static of(seed: number, name: string): Chance {
    let mixed = seed >>> 0;
    for (const character of name) {
      mixed = Math.imul(mixed ^ character.charCodeAt(0), 0x9e3779b1) >>> 0;
      mixed = (mixed ^ (mixed >>> 15)) >>> 0;
    }
    return new Chance(mixed);
  }

  below(bound: number): number {
    return this.#random.below(bound);
  }

  /** In [0, 1). */
  share(): number {
    return this.#random.below(0x1000000) / 0x1000000;
  }

  happens(probability: number): boolean {
    return probability > 0 && this.share() < probability;
  }

  between(low: number, high: number): number {
    return low + this.share() * (high - low);
  }

  integer(low: number, high: number): number {
    return low + this.#random.below(high - low + 1);
  }

  /** Draws from an exponential distribution, capped at twenty times the mean. */
  around(mean: number): number {
    return Math.min(-Math.log(1 - this.share()), 20) * mean;
  }

  pick<T>(list: readonly T[]): T | undefined {
    return list.length === 0 ? undefined : list[this.#random.below(list.length)];
  }

  /** Returns between `least` and `most` elements of the list, in random order. */
  some<T>(list: readonly T[], least: number, most: number): T[] {
    const count = Math.min(list.length, this.integer(least, most));
    return this.shuffled(list).slice(0, count);
  }

  shuffled<T>(list: readonly T[]): T[] {
    const copy = [...list];
    for (let i = copy.length - 1; i > 0; i--) {
      const j = this.#random.below(i + 1);
      [copy[i], copy[j]] = [copy[j] as T, copy[i] as T];
    }
    return copy;
  }
}
