import type { ContractClient, StreamHandle } from '#api/client.ts';
import type { LeftKey } from '#contract/keys/operations.ts';
import { displayBytes, plainText } from '#lib/bytes.ts';

/** Streams the list of keys that an operation skipped. */
export class SkippedKeys {
  /** The number of keys received so far. */
  count = $state(0);
  error = $state.raw<unknown>(null);
  readonly #keys: LeftKey[] = [];
  readonly #stream: StreamHandle;

  constructor(client: ContractClient, clusterId: string, id: string) {
    const input = { clusterId, id };
    this.#stream = client.open('keys.leftAlone', input, {
      onItems: (pages) => {
        for (const page of pages) this.#keys.push(...page);
        this.count = this.#keys.length;
      },
      onEnd: (error) => {
        this.error = error;
      },
    });
  }

  at(index: number): LeftKey | undefined {
    return this.#keys[index];
  }

  /** Returns one key per line. Only keys that contain a line break are escaped. */
  toText(): string {
    const lineOf = ({ key }: LeftKey) => {
      const text = plainText(key);
      return /[\n\r]/.test(text) ? displayBytes(key) : text;
    };
    return this.#keys.map((one) => `${lineOf(one)}\n`).join('');
  }

  close(): void {
    this.#stream.close();
  }
}
