import { createCipheriv, randomBytes } from 'node:crypto';
import { envelope, field } from '../../kubernetes-codec/testing/protobuf.ts';

const KEY = Buffer.alloc(32, 7);

export const ENCRYPTION_CONFIGURATION = `apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
  - resources: [secrets]
    providers:
      - aescbc: { keys: [{ name: key1, secret: ${KEY.toString('base64')} }] }
`;

/** Returns the Secret shop/db as an API server stores it. */
export function secret(data: Record<string, string>): Buffer {
  const entries = Object.entries(data).map(([name, text]) =>
    field(2, field(1, name), field(2, text)),
  );
  return envelope(
    'v1',
    'Secret',
    field(1, field(1, 'db'), field(3, 'shop')),
    ...entries,
    field(3, 'Opaque'),
  );
}

/** Encrypts a value with the key of ENCRYPTION_CONFIGURATION. */
export function encrypt(value: Buffer): Buffer {
  const iv = randomBytes(16);
  const cipher = createCipheriv('aes-256-cbc', KEY, iv);
  return Buffer.concat([
    Buffer.from('k8s:enc:aescbc:v1:key1:'),
    iv,
    cipher.update(value),
    cipher.final(),
  ]);
}
