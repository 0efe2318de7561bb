import { readPayload } from '#common/values/wire.ts';
import type { EncryptionGroup } from '#contract/kubernetes/inventory.ts';
import { describeEncryption } from '../kubernetes-codec/encryption.ts';

type KeyIdentity = Pick<EncryptionGroup, 'provider' | 'keyName' | 'keyId'>;

/** The number of objects that are named for each encryption key. */
const MAX_NAMED = 5_000;
/** Further keys are counted together. */
export const MAX_GROUPS = 300;
const OTHERS: KeyIdentity = { provider: '…', keyName: '', keyId: null };
const CLEAR_TEXT: KeyIdentity = { provider: '', keyName: '' };
/** A KMS v2 header is followed by an EncryptedObject message, whose key ID is not encrypted. */
const KEY_ID_FIELD = 2;
/** The API server accepts no longer ID. */
const MAX_KEY_ID_BYTES = 1_024;

/** Counts objects by the key that their value names, which needs no decryption, and Secrets in clear text. */
export class EncryptionTally {
  readonly #groups = new Map<string, EncryptionGroup>();

  add(key: Uint8Array, value: Uint8Array, isSecret: boolean): void {
    const identity = readIdentity(value);
    if (identity === null && !isSecret) return;
    this.addGroup({
      ...(identity ?? CLEAR_TEXT),
      count: 1,
      secrets: Number(isSecret),
      keys: [key],
    });
  }

  addGroup({ count, secrets, keys, ...added }: EncryptionGroup): void {
    const hasSpace =
      this.#groups.size < MAX_GROUPS || added.provider === '' || this.#groups.has(idOf(added));
    const identity = hasSpace ? added : OTHERS;
    const group = this.#groups.getOrInsertComputed(idOf(identity), () => ({
      ...identity,
      count: 0,
      secrets: 0,
      keys: [],
    }));
    group.count += count;
    group.secrets += secrets;
    for (const key of keys.slice(0, MAX_NAMED - group.keys.length))
      group.keys.push(Uint8Array.from(key));
  }

  /** Clear text comes first. */
  report(): EncryptionGroup[] {
    return [...this.#groups.values()].sort((a, b) => idOf(a).localeCompare(idOf(b)));
  }
}

/** Returns null for a value that is not encrypted. */
function readIdentity(value: Uint8Array): KeyIdentity | null {
  const header = describeEncryption(value);
  if (header === null) return null;
  const { provider, version, keyName } = header;
  if (provider !== 'kms') return { provider, keyName };
  const message = value.subarray(Buffer.byteLength(`k8s:enc:kms:${version}:${keyName}:`));
  const id = Buffer.from(version === 'v2' ? readPayload(message, KEY_ID_FIELD) : []);
  const isValid = id.length > 0 && id.length <= MAX_KEY_ID_BYTES;
  return { provider, keyName, keyId: isValid ? id.toString() : null };
}

function idOf({ provider, keyName, keyId }: KeyIdentity): string {
  return `${provider} ${keyName}:${keyId ?? ''}`;
}
