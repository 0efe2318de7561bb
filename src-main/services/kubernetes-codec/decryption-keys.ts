import { createDecipheriv } from 'node:crypto';
import { xsalsa20poly1305 } from '@noble/ciphers/salsa.js';
import { isMap, isPair, isScalar, parseDocument } from 'yaml';
import { startsWith } from '#base/bytes.ts';
import { CodedError } from '#base/errors.ts';
import type { Message } from '#base/message.ts';
import { duplicateKeyAt } from '#base/yaml-keys.ts';
import { kubernetesCodecMessage as message } from '#messages/kubernetes-codec.ts';
import { bufferOf } from './buffers.ts';
import { describeEncryption, type KeyName } from './encryption.ts';
import { isObject, type Json } from './json.ts';
import { recognize } from './recognize.ts';

const MAX_CONFIGURATION_CHARS = 1024 * 1024;

interface Cipher {
  keyBytes: readonly number[];
  /** Throws if the secret is wrong, as far as the cipher can detect that. */
  open(secret: Buffer, data: Buffer, etcdKey: Uint8Array): Uint8Array;
}

const CIPHERS: ReadonlyMap<string, Cipher> = new Map(
  Object.entries({
    aescbc: {
      keyBytes: [16, 24, 32],
      open(secret, data) {
        const cipher = createDecipheriv(
          `aes-${secret.length * 8}-cbc`,
          secret,
          data.subarray(0, 16),
        );
        return Buffer.concat([cipher.update(data.subarray(16)), cipher.final()]);
      },
    },
    aesgcm: {
      keyBytes: [16, 24, 32],
      open(secret, data, etcdKey) {
        const name = `aes-${secret.length * 8}-gcm` as 'aes-256-gcm';
        const cipher = createDecipheriv(name, secret, data.subarray(0, 12), { authTagLength: 16 });
        cipher.setAAD(etcdKey).setAuthTag(data.subarray(-16));
        return Buffer.concat([cipher.update(data.subarray(12, -16)), cipher.final()]);
      },
    },
    secretbox: {
      keyBytes: [32],
      open: (secret, data) =>
        xsalsa20poly1305(secret, data.subarray(0, 24)).decrypt(data.subarray(24)),
    },
  } satisfies Record<string, Cipher>),
);

interface Key extends KeyName {
  secret: Buffer;
  cipher: Cipher;
}

/** The keys of an EncryptionConfiguration. They are private fields, so neither logging nor serializing exposes them. */
export class DecryptionKeys {
  readonly #keys: readonly Key[];

  private constructor(keys: readonly Key[]) {
    this.#keys = keys;
  }

  /** Parses YAML or JSON. Its errors never quote the text, which holds secrets. */
  static parse(text: string): DecryptionKeys {
    const keys = listOf(readConfiguration(text), 'resources')
      .flatMap((resource) => listOf(resource, 'providers'))
      .flatMap((providers) => (isObject(providers) ? Object.entries(providers) : []))
      .flatMap(([provider, settings]) => keysOf(provider, settings));
    if (keys.length === 0) throw invalid(message('noKeys'), message('noKeysHint'));
    return new DecryptionKeys(keys);
  }

  get names(): KeyName[] {
    const names = this.#keys.map(({ provider, keyName }) => ({ provider, keyName }));
    return [...new Map(names.map((name) => [`${name.provider}:${name.keyName}`, name])).values()];
  }

  /**
   * Returns the plaintext, or the value itself if it is not encrypted. `etcdKey` must be the key under which the API
   * server stored the value, because aesgcm authenticates it.
   */
  decrypt(etcdKey: Uint8Array, value: Uint8Array): Uint8Array {
    const encryption = describeEncryption(value);
    if (encryption === null) return value;
    const { provider, keyName } = encryption;
    if (!CIPHERS.has(provider)) {
      const hint = message('unsupportedProviderHint');
      throw new CodedError('Unsupported', message('unsupportedProvider', { provider }), { hint });
    }
    // Different resources may use different secrets under the same name.
    const candidates = this.#keys.filter((key) => startsWith(value, headerOf(key)));
    if (candidates.length === 0) {
      const hint = message('missingKeyHint');
      throw new CodedError('NotFound', message('missingKey', { provider, keyName }), { hint });
    }
    for (const key of candidates) {
      const plaintext = tryKey(key, etcdKey, value);
      if (plaintext !== null) return plaintext;
    }
    const hint = message(provider === 'aesgcm' ? 'wrongKeyOrMovedHint' : 'wrongKeyHint');
    throw invalid(message('wrongKey', { provider, keyName }), hint);
  }
}

function headerOf({ provider, keyName }: KeyName): Buffer {
  return Buffer.from(`k8s:enc:${provider}:v1:${keyName}:`);
}

function tryKey(key: Key, etcdKey: Uint8Array, value: Uint8Array): Uint8Array | null {
  try {
    const data = bufferOf(value).subarray(headerOf(key).length);
    const plaintext = key.cipher.open(key.secret, data, etcdKey);
    // CBC is not authenticated, and one wrong key in 256 yields valid padding.
    return key.provider === 'aescbc' && recognize(plaintext) === null ? null : plaintext;
  } catch {
    return null;
  }
}

function readConfiguration(text: string): Json {
  let configuration: Json = null;
  try {
    // The failsafe schema keeps a key named `1` or `true` a string.
    const options = { schema: 'failsafe', uniqueKeys: false, logLevel: 'silent' } as const;
    const document = text.length > MAX_CONFIGURATION_CHARS ? null : parseDocument(text, options);
    const isUnique = duplicateKeyAt(document?.contents, { isMap, isPair, isScalar }) === null;
    if (isUnique && document?.errors.length === 0) configuration = document.toJS();
  } catch {
    // Too many aliases or too deep a nesting. The error below covers both.
  }
  const kind = isObject(configuration) ? configuration.kind : null;
  if (kind === 'EncryptionConfiguration' || kind === 'EncryptionConfig') return configuration;
  throw invalid(message('notConfiguration'), message('notConfigurationHint'));
}

function keysOf(provider: string, settings: Json): Key[] {
  const cipher = CIPHERS.get(provider);
  if (cipher === undefined) return [];
  return listOf(settings, 'keys')
    .filter(isObject)
    .map(({ name, secret: encoded }) => {
      const keyName = typeof name === 'string' ? name : '';
      const secret = Buffer.from(typeof encoded === 'string' ? encoded : '', 'base64');
      if (cipher.keyBytes.includes(secret.length)) return { provider, keyName, secret, cipher };
      throw invalid(
        message('badSecret', { provider, keyName, bytes: secret.length }),
        message('badSecretHint', { sizes: cipher.keyBytes.join(' / ') }),
      );
    });
}

function listOf(parent: Json, name: string): Json[] {
  const list = isObject(parent) ? parent[name] : null;
  return Array.isArray(list) ? list : [];
}

function invalid(text: Message, hint: Message): CodedError<'InvalidArgument'> {
  return new CodedError('InvalidArgument', text, { hint });
}
