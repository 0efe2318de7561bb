import type { UndecodedObject } from '#contract/kubernetes/inventory.ts';
import { type DecodedObject, loadCodec } from '../kubernetes-codec/codec.ts';
import { describeEncryption } from '../kubernetes-codec/encryption.ts';
import { ValueDecoder } from '../values/value-decoder.ts';

export interface StoredObject {
  /** Null if nothing could be decoded. It is incomplete if there is a problem. */
  decoded: DecodedObject | null;
  problem: Omit<UndecodedObject, 'key'> | null;
}

export type ReadObject = (key: Uint8Array, value: Uint8Array) => StoredObject;

export interface Decrypter {
  /** Returns a value that is not encrypted as it is, and null if the key to decrypt it is missing. */
  decrypt(item: { key: Uint8Array; value: Uint8Array }): Uint8Array | null;
}

export type KeyHolder = Decrypter & Pick<ValueDecoder, 'settings'>;

/** Returns a function that decrypts and decodes a stored value. */
export async function objectReader(values: Decrypter): Promise<ReadObject> {
  const codec = await loadCodec();
  return (key, value) => {
    const plain = values.decrypt({ key, value });
    if (plain === null) {
      const { provider = '', keyName = '' } = describeEncryption(value) ?? {};
      return { decoded: null, problem: { reason: 'encrypted', detail: `${provider} ${keyName}` } };
    }
    const decoded = codec.decode(plain);
    if (decoded === null) return { decoded, problem: { reason: 'notKubernetes', detail: '' } };
    if (decoded.isComplete) return { decoded, problem: null };
    const { reason = 'damaged', path = '' } = decoded.problems[0] ?? {};
    const detail = reason === 'unknownKind' ? `${decoded.apiVersion} ${decoded.kind}` : path;
    return { decoded, problem: { reason, detail } };
  };
}

/** Returns a decrypter for the text of an EncryptionConfiguration. Throws InvalidArgument. */
export async function decrypterOf(configuration: string): Promise<Decrypter> {
  const values = new ValueDecoder(null);
  await values.loadDecryptionKeys(configuration);
  return values;
}
