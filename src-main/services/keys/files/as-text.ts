import { isUtf8 } from 'node:buffer';

/** Returns the field for an export: `name` for UTF-8 text, otherwise `name` + "Base64". */
export function asText(name: string, bytes: Uint8Array): Record<string, string> {
  const encoding = isUtf8(bytes) ? 'utf8' : 'base64';
  return { [encoding === 'utf8' ? name : `${name}Base64`]: Buffer.from(bytes).toString(encoding) };
}
