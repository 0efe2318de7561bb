import type { ContractClient } from '#api/client.ts';
import { Task } from '#api/task.svelte.ts';
import type { SkippedKey } from '#contract/keys/operations.ts';
import { displayBytes, plainText } from '#lib/bytes.ts';

/** Streams the list of keys that an operation skipped. */
export class SkippedKeys extends Task<'keys.skipped'> {
  /** The number of keys received so far. */
  count = $state(0);
  readonly #keys: SkippedKey[] = [];

  constructor(client: ContractClient, clusterId: string, id: string) {
    super();
    const input = { clusterId, id };
    this.run(client, 'keys.skipped', input, {
      onItems: (pages) => {
        for (const page of pages) this.#keys.push(...page);
        this.count = this.#keys.length;
      },
    });
  }

  at(index: number): SkippedKey | undefined {
    return this.#keys[index];
  }

  /** Returns one key per line. Only keys that contain a line break are escaped. */
  toText(): string {
    const lineOf = ({ key }: SkippedKey) => {
      const text = plainText(key);
      return /[\n\r]/.test(text) ? displayBytes(key) : text;
    };
    return this.#keys.map((one) => `${lineOf(one)}\n`).join('');
  }
}
