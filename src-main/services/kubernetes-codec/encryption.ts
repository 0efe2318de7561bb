// Encryption at rest. A stored value is `k8s:enc:<provider>:<version>:<key name>:` followed by the ciphertext.
import { bufferOf } from './buffers.ts';

export interface KeyName {
  /** `aescbc`, `aesgcm`, `secretbox` or `kms`. */
  provider: string;
  /** For `kms`, the name of the plugin in the configuration. */
  keyName: string;
}

export interface Encryption extends KeyName {
  version: string;
}

/** A colon ends the key name, except in the timestamp that k3s and RKE2 append to it. */
const HEADER = /^k8s:enc:(\w+):(v\d+):([^:]*T\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)|[^:]*):/;
const MAX_HEADER_BYTES = 512;

/** Returns null if the value is not encrypted by Kubernetes. */
export function describeEncryption(value: Uint8Array): Encryption | null {
  if (value[3] !== 0x3a) return null;
  const header = bufferOf(value).toString('utf8', 0, MAX_HEADER_BYTES);
  const [, provider, version, keyName] = HEADER.exec(header) ?? [];
  return provider && version && keyName !== undefined ? { provider, version, keyName } : null;
}
