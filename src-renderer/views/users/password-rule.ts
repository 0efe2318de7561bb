import { utf8Encode } from '#lib/bytes.ts';

/** bcrypt uses only the first 72 bytes, and etcd rejects longer passwords. */
const MAX_BYTES = 72;

export function isPassword(text: string): boolean {
  return text !== '' && utf8Encode(text).length <= MAX_BYTES;
}
