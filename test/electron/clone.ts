/**
 * Serializes IPC values as text, which is all that DevTools can carry. The result matches the structured clone
 * algorithm (docs/api/ipc-renderer.md, "ipcRenderer.send(channel, ...args)").
 */

/** Values that JSON cannot represent become objects with this key. */
const KIND = '$';

type Packed = null | string | number | boolean | Packed[] | { [key: string]: Packed };

/** Throws a DataCloneError for values such as functions, symbols and promises. */
export function encode(value: unknown): string {
  return JSON.stringify(pack(structuredClone(value)));
}

export function decode(text: string): unknown {
  return unpack(JSON.parse(text) as Packed);
}

function pack(value: unknown): Packed {
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return value;
  if (typeof value === 'number' && Number.isFinite(value)) return value;
  if (typeof value !== 'object') return { [KIND]: typeof value, is: String(value) };
  if (Array.isArray(value)) return value.map(pack);
  if (value instanceof Uint8Array) {
    // Cloning a view copies its entire buffer.
    const { buffer, byteOffset, length } = value;
    return { [KIND]: 'bytes', is: toBase64(new Uint8Array(buffer)), byteOffset, length };
  }
  if (Object.getPrototypeOf(value) !== Object.prototype) {
    throw new TypeError(`test/electron does not carry a ${value.constructor.name} over IPC yet`);
  }
  const entries = Object.entries(value).map(([key, part]): [string, Packed] => [key, pack(part)]);
  return KIND in value ? { [KIND]: 'object', is: entries } : Object.fromEntries(entries);
}

function unpack(packed: Packed): unknown {
  if (typeof packed !== 'object' || packed === null) return packed;
  if (Array.isArray(packed)) return packed.map(unpack);
  if (KIND in packed) return unpackKind(packed);
  for (const key of Object.keys(packed)) packed[key] = unpack(packed[key] as Packed) as Packed;
  return packed;
}

function unpackKind(packed: { [key: string]: Packed }): unknown {
  const { is, byteOffset, length } = packed;
  switch (packed[KIND]) {
    case 'undefined':
      return undefined;
    case 'bigint':
      return BigInt(is as string);
    case 'number':
      return Number(is);
    case 'bytes':
      return new Uint8Array(fromBase64(is as string), byteOffset as number, length as number);
    default:
      return Object.fromEntries((is as [string, Packed][]).map(([key, of]) => [key, unpack(of)]));
  }
}

/** An argument count that every engine accepts in one call. */
const CHUNK = 32_768;

function toBase64(bytes: Uint8Array): string {
  if (typeof Buffer !== 'undefined') return Buffer.from(bytes.buffer).toString('base64');
  let text = '';
  for (let at = 0; at < bytes.length; at += CHUNK) {
    text += String.fromCharCode(...bytes.subarray(at, at + CHUNK));
  }
  return btoa(text);
}

function fromBase64(text: string): ArrayBuffer {
  return Uint8Array.from(atob(text), (letter) => letter.charCodeAt(0)).buffer;
}
