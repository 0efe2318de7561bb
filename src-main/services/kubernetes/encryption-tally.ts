import type { EncryptionGroup } from '#contract/kubernetes/inventory.ts';
import { describeEncryption } from '../kubernetes-codec/encryption.ts';

/** The number of objects that are named for each encryption key. */
const MAX_NAMED = 5_000;
/** Only damaged headers can reach this limit. Further keys are counted together. */
const MAX_GROUPS = 50;
const OTHERS = { provider: '…', keyName: '' };
const CLEAR_TEXT = { provider: '', keyName: '' };

/** Counts objects by the provider and key name in their header, which needs no decryption, and Secrets in clear text. */
export class EncryptionTally {
  readonly #groups = new Map<string, EncryptionGroup>();

  add(key: Uint8Array, value: Uint8Array, isSecret: boolean): void {
    const header = describeEncryption(value);
    if (header === null && !isSecret) return;
    const { provider, keyName } = header ?? CLEAR_TEXT;
    this.addGroup({ provider, keyName, count: 1, secrets: Number(isSecret), keys: [key] });
  }

  addGroup(added: EncryptionGroup): void {
    const hasSpace =
      this.#groups.size < MAX_GROUPS || added.provider === '' || this.#groups.has(idOf(added));
    const { provider, keyName } = hasSpace ? added : OTHERS;
    const id = idOf({ provider, keyName });
    const group = this.#groups.get(id) ?? { provider, keyName, count: 0, secrets: 0, keys: [] };
    this.#groups.set(id, group);
    group.count += added.count;
    group.secrets += added.secrets;
    for (const key of added.keys.slice(0, MAX_NAMED - group.keys.length))
      group.keys.push(Uint8Array.from(key));
  }

  /** Clear text comes first. */
  report(): EncryptionGroup[] {
    return [...this.#groups.values()].sort((a, b) => idOf(a).localeCompare(idOf(b)));
  }
}

function idOf({ provider, keyName }: typeof OTHERS): string {
  return `${provider} ${keyName}`;
}
