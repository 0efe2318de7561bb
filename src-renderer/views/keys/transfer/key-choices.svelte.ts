import { SvelteMap } from 'svelte/reactivity';
import { displayBytes } from '#lib/bytes.ts';

/** Which keys a rule applies to. A key that the user has chosen keeps its choice when the rule or the preview changes. */
export class KeyChoices {
  readonly #choices = new SvelteMap<string, { key: Uint8Array; isOn: boolean }>();
  readonly #rule: () => boolean;

  constructor(rule: () => boolean) {
    this.#rule = rule;
  }

  has(key: Uint8Array): boolean {
    return this.#choices.get(displayBytes(key))?.isOn ?? this.#rule();
  }

  set(key: Uint8Array, isOn: boolean): void {
    this.#choices.set(displayBytes(key), { key, isOn });
  }

  clear(): void {
    this.#choices.clear();
  }

  /** Returns the listed keys whose choice is the opposite of the rule. */
  exceptionsAmong(listed: readonly Uint8Array[]): Uint8Array[] {
    return listed.filter((key) => this.has(key) !== this.#rule());
  }

  /** The keys that the user has taken out of the rule, even if the preview no longer lists them. */
  get spared(): Uint8Array[] {
    if (!this.#rule()) return [];
    return [...this.#choices.values()].flatMap(({ key, isOn }) => (isOn ? [] : [key]));
  }
}
