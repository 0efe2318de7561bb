// @module-tag integration
// test/compat/kubernetes-codec.test.ts decrypts what a real API server encrypted.
import { createCipheriv } from 'node:crypto';
import { inspect } from 'node:util';
import { expect, it } from 'vitest';
import { DecryptionKeys } from './decryption-keys.ts';
import { describeEncryption } from './encryption.ts';
import { envelope, field } from './testing/protobuf.ts';

const ETCD_KEY = Buffer.from('/registry/secrets/shop/db');
const PLAIN = envelope('v1', 'Secret', field(1, field(1, 'db')));
const secretOf = (seed: number): Buffer => Buffer.from(String(seed).padStart(32, '-'));

function keysOf(provider: string, ...secrets: Buffer[]): DecryptionKeys {
  const resources = secrets.map((secret) => ({
    providers: [{ [provider]: { keys: [{ name: 'k1', secret: secret.toString('base64') }] } }],
  }));
  return DecryptionKeys.parse(JSON.stringify({ kind: 'EncryptionConfiguration', resources }));
}

function encryptCbc(secret: Buffer): Buffer {
  const iv = Buffer.alloc(16, 9);
  const cipher = createCipheriv('aes-256-cbc', secret, iv);
  const header = Buffer.from('k8s:enc:aescbc:v1:k1:');
  return Buffer.concat([header, iv, cipher.update(PLAIN), cipher.final()]);
}

it.each([
  ['k8s:enc:secretbox:v1:key 1:a:b', { provider: 'secretbox', version: 'v1', keyName: 'key 1' }],
  ['k8s:enc:kms:v2:vault:\n', { provider: 'kms', version: 'v2', keyName: 'vault' }],
  ['k8s:enc:', null],
])('describes %j', (text, expected) => {
  expect(describeEncryption(Buffer.from(text))).toEqual(expected);
});

it.each(['aescbckey-2026-03-09T09:46:54+01:00', 'aescbckey-2026-03-09T09:46:54Z'])(
  'reads the k3s key name %s',
  (keyName) => {
    expect(describeEncryption(Buffer.from(`k8s:enc:aescbc:v1:${keyName}:12:`))).toMatchObject({
      keyName,
    });
  },
);

it('tries every secret of the same name, and exposes none', () => {
  const keys = keysOf('aescbc', secretOf(1), secretOf(2));
  expect(keys.decrypt(ETCD_KEY, encryptCbc(secretOf(2)))).toEqual(PLAIN);
  expect(keys.names).toEqual([{ provider: 'aescbc', keyName: 'k1' }]);
  expect(inspect(keys, { showHidden: true })).not.toMatch(/2d 2d|secret/);
});

it('rejects a wrong aescbc key even if the padding happens to be valid', () => {
  const keys = keysOf('aescbc', secretOf(1_000));
  for (let seed = 0; seed < 1_000; seed++) {
    expect(() => keys.decrypt(ETCD_KEY, encryptCbc(secretOf(seed)))).toThrow('does not decrypt');
  }
});

it.each([
  ['k8s:enc:aesgcm:v1:k1:short', 'the aesgcm key "k1" does not decrypt this value'],
  ['k8s:enc:aesgcm:v1:k2:', 'has no aesgcm key named "k2"'],
  ['k8s:enc:kms:v2:vault:', 'cannot decrypt a value of the kms provider'],
])('explains why it cannot decrypt %j', (text, message) => {
  expect(() => keysOf('aesgcm', secretOf(1)).decrypt(ETCD_KEY, Buffer.from(text))).toThrow(message);
});

it('rejects a configuration that it cannot use, without quoting it', () => {
  expect(() => DecryptionKeys.parse('secret: [hunter2')).toThrow(/^the file is not a valid \w+$/);
  expect(() => keysOf('kms', secretOf(1))).toThrow('has no aescbc, aesgcm or secretbox key');
  expect(() => keysOf('secretbox', Buffer.alloc(16))).toThrow('has 16 bytes');
});
